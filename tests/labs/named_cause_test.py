"""The terminal shows first the line of the output that names the cause, at the line that the learner has written."""

import re

from support.grading import kraftlab


def graded(state, lab, language, file, old, new):
    """Returns the lines of the verdict for the edited starter, and the number of the edited line."""
    assert kraftlab(state, "start", lab, "--in", language).returncode == 0
    [source] = (state / "work").glob(f"*/{file}")
    text = source.read_text()
    edited = re.search(old, text)
    source.write_text(text[: edited.start()] + new + text[edited.end() :])
    done = kraftlab(state, "grade", lab)
    assert done.returncode == 1, done
    verdict = done.stdout[re.search("(?m)^(FAIL|TODO) ", done.stdout).start() :]
    return [" ".join(part.split()) for part in re.split(r"\n(?=\S)", verdict)], text.count("\n", 0, edited.start()) + 1


def test_records_that_are_still_queued(tmp_path):
    produce = 'producer.produce("orders", line.strip())'
    lines, _ = graded(tmp_path, "02", "python", "main.py", r"pass  # TODO.*", produce)
    assert "missing in orders" in lines[0]
    assert re.match(r"error Producer terminating with \d+ messages", lines[1]), lines


def test_a_tools_error_in_the_condition_of_a_loop(tmp_path):
    loop = 'while reassign --verify | grep -q "in progress"; do sleep 1; done\nlab-node stop "$OLD_BROKER"'
    lines, _ = graded(tmp_path, "25", "sh", "run", r"# TODO 2.*", loop)
    assert "a tool got a wrong option" in lines[0]
    assert lines[1] == 'error Missing required argument "[reassignment-json-file]"', lines


def test_a_wrong_argument_for_a_helper_of_the_starter(tmp_path):
    wrong = 'write("retry", message.key(), 1, {})'
    lines, line = graded(tmp_path, "21", "python", "main.py", r"answer = bank.charge.*", wrong)
    assert re.match(rf"error main.py, line {line}: TypeError", lines[1]), lines
