"""The two-broker commands of the documents work as written. Kafdrop's image is not ours, so it is left out."""

import shlex

import pytest

from support.fixed_ports import fixed_ports
from support.folders import ROOT
from support.written_commands import script_of

FOLDER = ROOT / "compose/two-brokers"


@pytest.mark.timeout(300, func_only=True)
@pytest.mark.parametrize(
    "folder, heading",
    [(FOLDER, None), (ROOT, "Run two brokers with Kafdrop, and kill one")],
    ids=["exercise", "readme"],
)
def test_the_written_commands(engine, folder, heading):
    script = script_of(folder / "README.md", heading).replace("./lab down", "")  # that broker is the developer's
    script = script.replace("compose up -d", "compose up -d --no-build console")
    script = script.replace("docker compose", shlex.join(engine.compose_command))
    with fixed_ports():
        try:
            engine.run(["bash", "-c", script], True, cwd=folder)
        finally:
            engine.compose(FOLDER, "down", "-v")
