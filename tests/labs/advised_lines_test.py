"""The advice for a first program names the line to change, and never asks for what the program does already."""

import re

import pytest

from support.folders import ROOT
from support.grading import grade, skip_without
from support.solutions import make_step

FIRST, SECOND = ROOT / "labs/01_first_message", ROOT / "labs/02_first_program"
EARLIEST = '"auto.offset.reset": "earliest",'


def advice_after(folder, step, state, *edits):
    """Grades the Python starter after a step and these edits. The source's lines replace the places in the advice."""
    program = make_step(folder, step, state / "solution") / "main.py"
    text = program.read_text()
    for old, new in edits:
        assert old in text
        text = new.join(text.rsplit(old, 1))
    program.write_text(text)
    return advice_for(folder, program, state)


def advice_for(folder, program, state):
    _, verdict = grade(state, folder.name[:2], program.parent)
    advice = next(finding["advice"] for finding in verdict["findings"] if finding["outcome"] == "FAIL")
    lines = program.read_text().split("\n")
    return re.sub(rf"{program.name}:(\d+)", lambda place: f"<{lines[int(place[1]) - 1].strip()}>", advice)


def test_a_missing_flush_differs_from_sending_nothing(tmp_path):
    assert advice_after(SECOND, 0, tmp_path / "starter").startswith("call produce() for every value")
    advice = advice_after(SECOND, 0, tmp_path, ("pass  # TODO: ", ""))
    assert re.match(r"your program ended with \d+ records still queued. Call producer.flush\(\) at the end", advice)
    assert '<producer.produce("orders"' in advice


@pytest.mark.long
@pytest.mark.parametrize(
    "language, name, old, new, flush",
    [
        ("java", "Main.java", "// TODO: producer.send", "producer.send", "producer.flush()"),
        ("go", "main.go", "Value: ...", "Value: []byte(lines.Text())", "client.Flush(ctx)"),
    ],
)
def test_a_missing_flush_is_found_without_the_log_of_librdkafka(language, name, old, new, flush, tmp_path):
    skip_without(language)
    program = (SECOND / "app" / language).copy(tmp_path / "solution", preserve_metadata=True) / name
    program.write_text(program.read_text().replace(old, new).replace("// TODO: client.Produce", "client.Produce"))
    if language == "java":  # the client's thread would go on sending while the rest of the program runs
        program.write_text(program.read_text().replace("  readPayments();", "  Runtime.getRuntime().halt(0);"))
    assert re.match(
        rf'the write at <.*"orders".*> only puts .* Call {re.escape(flush)}', advice_for(SECOND, program, tmp_path)
    )


def test_an_empty_list_is_not_blamed_on_produce_or_flush(tmp_path):
    advice = advice_after(FIRST, 4, tmp_path, ("return names", "return []"))
    assert advice.startswith('the write at <producer.produce("cities", name)> never got this value'), advice


def test_a_start_at_the_end_gets_the_setting_in_python_with_its_place(tmp_path):
    advice = advice_after(SECOND, 2, tmp_path, (EARLIEST, ""))
    assert advice.startswith(f"""add {EARLIEST[:-1]} to the consumer's settings at <"group.id": "shop",>"""), advice


def test_the_setting_in_the_producer_is_not_asked_for_again(tmp_path):
    advice = advice_after(SECOND, 2, tmp_path, (EARLIEST, ""), ("Producer({", f"Producer({{{EARLIEST} "))
    assert re.match(r'the setting at <producer = .*> did not .* own settings at <"group.id": "shop",>', advice), advice
