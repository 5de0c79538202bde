"""The two-broker commands of the documents, typed into zsh. Kafdrop's image needs the network, so it is left out.

The text before a block says what is checked: "prints `TEXT`", "Repeat", "second terminal", "until the producer exits".
"""

import re
import shlex
import subprocess

import pytest

from support.clusters import wait_until
from support.engine import IMAGE
from support.fixed_ports import fixed_ports
from support.folders import ROOT

EXERCISE = (ROOT / "compose/two-brokers/README.md").read_text()
pytestmark = pytest.mark.timeout(900, func_only=True)


def section(text, heading):
    return text.split(f"\n## {heading}")[1].split("\n## ")[0]


class Learner:
    def __init__(self, engine, output):
        self.engine, self.output = engine, output
        self.folder = engine.context / "compose/two-brokers"
        self.second_terminal = None

    def type(self, block, folder=None):
        block = block.replace("docker compose", shlex.join(self.engine.compose_command))
        done = self.engine.run(["zsh", "-fie"], True, stdin=block, cwd=folder or self.folder, start_new_session=True)
        return done.stdout + done.stderr

    def leave_running(self, block, expected):
        with self.output.open("w") as output:
            self.second_terminal = subprocess.Popen(
                ["zsh", "-fc", block], stdout=output, stderr=output, env=self.engine.environment
            )
        wait_until(lambda: expected in self.output.read_text() or self.second_terminal.poll() is not None, expected, 90)
        assert self.second_terminal.poll() is None, "the producer did not wait"

    def step(self, text, block, folder):
        expected = "".join(re.findall(r"prints? `(.*?)`", text))
        if "until the producer exits" in text:
            assert self.second_terminal.wait(120) == 0 and "ERROR" not in self.output.read_text()
        if "**second terminal**" in text:
            self.leave_running(block, expected)
        elif "Repeat" in text:
            wait_until(lambda: expected in self.type(block, folder), expected, 120, interval=1)
        else:
            output = self.type(block, folder)
            assert re.search(rf"{re.escape(expected)}\b", output) if expected else "Exception" not in output, output

    def follow(self, document, folder=None):
        steps = re.findall(r"(?s)(.*?)```sh\n(.*?)```", document)
        assert steps
        for text, block in steps:
            self.step(text, block, folder)


@pytest.fixture
def learner(engine, tmp_path):
    made = Learner(engine, tmp_path / "second-terminal")
    (made.folder / "docker-compose.override.yml").write_text("services: {kafdrop: {profiles: [left-out]}}\n")
    with fixed_ports():
        yield made
        made.follow(section(EXERCISE, "Stop"))
    if made.second_terminal:
        made.second_terminal.wait(60)


@pytest.mark.parametrize("engine", [None, pytest.param("current", marks=pytest.mark.long)], indirect=True)
def test_the_readme_without_an_image_and_then_the_exercise(engine, learner):
    engine.docker("rmi", "--no-prune", IMAGE)
    learner.follow(section((ROOT / "README.md").read_text(), "Run two brokers with Kafdrop"), engine.context)
    for heading in ("Start", "Round 1", "Round 2", "Round 3", "Round 1"):
        learner.follow(section(EXERCISE, heading))
    first, second = (re.findall(r"(?m)^docker .*", section(EXERCISE, f"Round {number}")) for number in (1, 2))
    assert [line.replace("fast", "safe").replace("acks=1", "acks=all") for line in first] == second
    with pytest.raises(AssertionError, match="the producer did not wait"):
        learner.follow(section(EXERCISE, "Round 2").replace("acks=all", "acks=1"))


@pytest.mark.long
@pytest.mark.parametrize("engine", ["current"], indirect=True)  # Compose 1 ignores pull_policy
def test_up_runs_changed_sources(engine, learner):
    for text in ("before", "after"):
        (engine.context / "build/kafka/config/changed").write_text(text)
        learner.follow(section(EXERCISE, "Start"))
        for container in ("controller", "kafka1", "kafka2", "console"):
            assert engine.docker("exec", container, "cat", "config/changed").stdout == text
