"""./lab env prepares a shell, and the directions of ./lab fit the terminal that shows them."""

import re
import subprocess
import sys

import pytest

from support import nodes
from support.folders import ROOT
from support.grading import skip_without
from support.lab_script import Lab
from support.notes import SHELL_SETUP


@pytest.fixture(params=["bash", "zsh"])
def unbuilt(request, tmp_path):
    """Runs a script in a checkout that has no build yet."""
    if request.param == "zsh":
        skip_without("zsh")
    (tmp_path / "lab").symlink_to(ROOT / "lab")
    folder = tmp_path / "it's $mine и"
    variables = {"PATH": "/usr/bin:/bin", "KRAFTLAB_BUILD": f"{folder}/build", "KRAFTLAB_STATE": f"{folder}/state"}

    def run(script):
        command = [request.param, "-c", script]
        return subprocess.run(command, cwd=tmp_path, env=variables, text=True, capture_output=True, check=False)

    yield run, folder
    assert (tmp_path / "lab").readlink() == ROOT / "lab" and not (folder / "build").exists()


def test_the_notes_setup_needs_no_build_and_can_be_repeated(unbuilt):
    run, folder = unbuilt
    done = run(SHELL_SETUP * 2 + 'printf "%s\\n" "$PWD" "$BOOTSTRAP $BROKER3" "${PATH%%:*}"; ./lab status')
    assert done.stdout.splitlines() == [
        f"{folder}/state/notes",
        "127.0.0.1:9092 127.0.0.1:9094",
        f"{folder}/build/kafka/bin",
        "The broker is not running. Start it: ./lab up",
    ]
    assert "No broker is running" in done.stderr


@pytest.mark.parametrize("argument, error", [("--nodes", "unknown argument '--nodes'"), ("--notes", "notes/data")])
def test_after_an_error_eval_fails_and_changes_nothing(unbuilt, argument, error):
    run, folder = unbuilt
    (folder / "state/notes/data").mkdir(parents=True)
    done = run(f'eval "$(./lab env {argument})" || echo "$PWD $PATH"')
    assert done.stdout == f"{folder.parent} /usr/bin:/bin\n" and error in done.stderr


def test_the_workbenchs_host_gets_no_command_of_the_container(request, tmp_path):
    lab, port = Lab(tmp_path), str(nodes.free_block(4))
    request.addfinalizer(lambda: lab("down"))
    lab.options["env"]["KRAFTLAB_HOST_COMMAND"] = "docker compose run lab"
    for words in (["up", "--port", port], ["switch", "two-brokers"]):
        said = lab(*words).stdout
        assert f"127.0.0.1:{port}" in said and "kcat: docker compose run lab\n" in said and "Console: http" in said
        assert f"Only that shell can reach 127.0.0.1:{port}" in said
        assert not re.search(r"export |\./lab \w|kafka-\S+\.sh", said), said
    assert lab("cluster", "3", "--port", port).returncode == 1
    assert "open it: docker compose run lab" in lab("env").stderr


def test_the_workbenchs_host_learns_where_the_logins_are(request, tmp_path):
    lab = Lab(tmp_path)
    request.addfinalizer(lambda: lab("down"))
    lab.options["env"]["KRAFTLAB_HOST_COMMAND"] = "docker compose run lab"
    said = lab("up", "--secure", "--port", str(nodes.free_block(4))).stdout
    assert f"client files in {lab.state}/broker/secure," in said and "$LOGINS" not in said, said
    assert (lab.state / "broker/secure/admin.conf").exists()


def test_install_python_asks_only_for_what_the_users_interpreter_lacks(tmp_path):
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", tmp_path / "own"], check=True)
    [packages] = tmp_path.glob("own/lib/*/site-packages")
    lab = Lab(tmp_path)
    lab.options["env"]["LAB_PYTHON"] = str(tmp_path / "own/bin/python")
    for module in ("confluent_kafka/schema_registry/avro", "psycopg"):
        done = lab("install-python")
        assert done.returncode != 0 and f"{tmp_path}/own/bin/python -m pip install" in done.stderr
        (packages / module).mkdir(parents=True)
    done = lab("install-python")
    assert done.returncode == 0 and "already installed" in done.stdout, done.stdout + done.stderr
