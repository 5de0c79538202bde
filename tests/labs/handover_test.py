"""The restart, the handover and the tables of a declarative lab: their format, and what no stored run shows."""

import json
import lzma
import shutil
from pathlib import Path

import pytest

from support.folders import ROOT
from support.grading import grade, kraftlab, skip_without
from support.lab_script import Lab

LAB = ROOT / "labs/31_handover"


def edit(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


@pytest.mark.parametrize(
    "file, old, new, message",
    [
        ("lab.toml", "instances = 2", "", "task.instances must be 2 if a stage has the fault handover"),
        ("lab.toml", "orders = 4", "orders = 1", "task.inputs must have a topic with several partitions"),
        ("lab.toml", "idle_limit_s = 40", "idle_limit_s = 5", "task.idle_limit_s must be at least 20"),
        ("lab.toml", "customers = 4", "orders = 4", "task.tables.orders must not be an input or an output"),
        ("lab.toml", "tables = { customers = 4 }", "", "stages[2].faults[0] needs a table"),
        ("lab.toml", '["restart"]', '["slow-table"]', "stages[0].faults[0] must move to a later stage"),
        ("lab.toml", '["handover"]', '["handover", "crash"]', "stages[1].faults must have no other fault"),
        ("lab.toml", '["slow-table"]', '["rebalance"]', "must not have both handover and rebalance"),
        ("generate", '"tables": table, ', "", "tables must have a record for the table customers"),
        ("generate", '"key": customer, "value": tier', '"value": tier', "tables[0].key is missing"),
        ("generate", '"topic": "customers"', '"topic": "tiers"', "tables[0].topic must be one of: customers"),
        ("generate", "range(100)", "range(1000)", "tables is over 32 KiB"),
        ("generate", "regulars * 3", "regulars[1:] * 3", "stages[1] needs an input with an output for partition 0"),
        ("generate", '"orders", "key": customer', '"orders"', "stages[0] must have only inputs with a key"),
    ],
)
def test_a_mistake_in_a_handover_or_a_table_is_reported(file, old, new, message, tmp_path):
    lab = Lab(tmp_path)
    folder = shutil.copytree(LAB, lab.state / "my-labs/50_moves")
    edit(folder / "lab.toml", '"31', '"50')
    edit(folder / "lab.toml", 'name = "handover"', 'name = "moves"')
    edit(folder / file, old, new)
    done = lab("author", "check", "50")
    said = " ".join(done.stderr.split())
    assert done.returncode == 1 and f"50_moves/{file}" in said and message in said, done


@pytest.mark.long
def test_each_instance_has_its_own_state_folder_and_the_table_is_compacted(tmp_path):
    program = shutil.copytree(LAB / "author/reference_python", tmp_path / "program")
    report = 'echo "$INSTANCE found: $(ls "$STATE_DIR")."; touch "$STATE_DIR/mine"\n'
    report += 'kafka-topics.sh --bootstrap-server "$BOOTSTRAP" --describe --topic customers\n'
    edit(program / "run", "exec ", report + "exec ")
    _, verdict = grade(tmp_path, "31", program)
    output = (tmp_path / "runs" / verdict["run"] / "program.log").read_text()
    assert verdict["outcome"] == "PASS", verdict
    assert (output.count("1 found: ."), output.count("2 found: .")) == (3, 1) and "cleanup.policy=compact" in output


@pytest.mark.long
def test_a_trial_gets_the_input_of_all_stages_without_a_handover(tmp_path):
    program = shutil.copytree(LAB / "app/python", tmp_path / "program")
    edit(
        program / "main.py", "    count(order)\n", '    count(order)\n    print("counted by", os.environ["INSTANCE"])\n'
    )
    done = kraftlab(tmp_path, "try", "31", "--solution", program)
    assert (done.stdout + done.stderr).count("counted by 1") == 25, done


def test_an_instance_with_only_partitions_of_the_table_is_told_to_read_it_outside_the_group(tmp_path):
    """A run of wrong_one_consumer with group.protocol=consumer, whose default assignor gave each instance one topic."""
    stored = Path(__file__).with_name("one_topic_for_each_instance.xz")
    (tmp_path / "evidence").write_bytes(lzma.decompress(stored.read_bytes()))
    said = " ".join(kraftlab(tmp_path, "replay", tmp_path / "evidence").stdout.split())
    assert "INCONCLUSIVE" in said and "gave instance 2 only partitions of the table customers" in said, said
    assert "a problem in the grader" not in said


@pytest.mark.long
def test_an_instance_without_partitions_makes_the_run_inconclusive(tmp_path, compiled):
    skip_without("java")
    (tmp_path / "compiled").symlink_to(compiled)
    program = shutil.copytree(LAB / "author/unusual_streams", tmp_path / "program")
    edit(
        program / "Main.java", "  return settings;", '  settings.put("acceptable.recovery.lag", 0);\n  return settings;'
    )
    _, verdict = grade(tmp_path, "31", program, timeout=400)
    assert verdict["outcome"] == "INCONCLUSIVE" and "acceptable.recovery.lag" in json.dumps(verdict), verdict
