"""The tree of `cmake --install`, from the programs that are built already, after it was moved."""

import json
import os
import re
import shutil
import subprocess
import sys
import urllib.request
from pathlib import Path

import pytest

from support import nodes
from support.consoles import Requests
from support.folders import BUILD, ROOT
from support.grading import why_no_sandbox

SOLUTION = "labs/01_first_message/author/reference_console/run"
CHECKOUT_COMMANDS = {"build", "release", "test", "twin", "lint", "sim", "bench"}
GLIBC = {"libc.so.6", "libdl.so.2", "libm.so.6"}


def files_in(folder):
    return {path: path.lstat().st_mtime_ns for path in folder.rglob("*")}


@pytest.fixture(scope="module")
def tree(tmp_path_factory):
    folder = tmp_path_factory.mktemp("installed")
    subprocess.run(["cmake", "--install", BUILD, "--prefix", folder / "first"], check=True)
    moved = (folder / "first").rename(folder / "it's moved")
    before = files_in(moved)
    yield moved
    assert files_in(moved) == before, "a command wrote into the installation"
    shutil.rmtree(moved)


class Learner:
    """A shell in an empty folder. The tree is on its PATH, and no tool of a build works."""

    def __init__(self, tree, folder):
        self.home, broken = folder / "home", folder / "broken"
        self.home.mkdir()
        broken.mkdir()
        for tool in ("c++", "g++", "cmake", "ninja"):
            (broken / tool).symlink_to("/bin/false")
        self.environment = {"PATH": f"{tree}/bin:{broken}:/usr/bin:/bin", "KRAFTLAB_CONSOLE_PORT": "0"}

    def __call__(self, script, status=0):
        done = subprocess.run(
            ["bash", "-ec", script],
            cwd=self.home,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        assert done.returncode == status, done.stdout
        return done.stdout


@pytest.fixture
def shell(tree, tmp_path):
    learner = Learner(tree, tmp_path)
    yield learner
    learner("kraftlab down")


def test_the_steps_that_up_prints_send_a_first_message(shell):
    up = shell(f"kraftlab up --port {nodes.free_block(2)}")
    assert "the labs begin with kraftlab start 01" in up
    assert up.count("Next:") == 1
    assert "(data: .lab/broker/data)" in up
    steps = [line for line in up.splitlines() if line.startswith("  ")]
    assert "Hello, Kafka\n" in shell("\n".join(steps))

    console = re.search(r"Console: (http://[^/\s]+)", up)[1]
    script = ""
    for place in ("wire", "start"):
        with urllib.request.urlopen(f"{console}/places/{place}.mjs") as answer:
            script += answer.read().decode()
    assert "'kraftlab up'" in script
    assert 'eval "$(kraftlab env)"' in script

    by_path = shell("""command=$(type -P kraftlab); PATH=/usr/bin:/bin "$command" console --read-only""")
    with urllib.request.urlopen(re.search(r"Console: (http://[^/\s]+)", by_path)[1] + "/places/start.mjs") as answer:
        assert r"it\x5c\x27s\x5c moved/bin/kraftlab env" in answer.read().decode()


def test_the_learners_shell_has_the_names_without_sh_and_is_told_the_installed_command(shell, tree):
    (shell.home / "main.py").write_text("# confluent_kafka")
    (shell.home / "python3").write_text("#!/bin/sh\nexit 1\n")
    (shell.home / "python3").chmod(0o755)
    said = shell("""eval "$(kraftlab env 2>/dev/null)"; kafka-topics --version
        PATH=$PWD:$PATH lab-python main.py || lab-node stop 2 || LAB_CACHE=$PWD lab-java --missing""")
    assert said.startswith("4.4.0") and "./lab" not in said
    assert "kraftlab install-python" in said and "kraftlab cluster stop 2" in said
    for script in (tree / "lib/kraftlab/labs/runtime/bin").iterdir():
        assert not re.search(r"(?m)^[^#\n]*(?<!:-)\./lab ", script.read_text()), script


def test_lab_01_is_passed_in_the_learners_folder(shell):
    said = shell("kraftlab start 01; kraftlab hint 01; cat work/*/README.md")
    said += shell("kraftlab grade 01", status=1)
    assert "kraftlab explain 01.1" in said
    assert "./lab" not in said
    note = re.search(r"`('[^`]*/notes/topic.md)`", said)[1]
    shell(f"test -r {note}")

    shutil.copy(ROOT / SOLUTION, shell.home / "work/01-first-message/run")
    assert "PASS  01" in shell("cd work/01-first-message; kraftlab grade 01")
    assert re.search(r"^01  passed", shell("kraftlab list"), re.MULTILINE)
    assert sorted(os.listdir(shell.home)) == [".lab", "work"]
    assert "kraftlab start 02" in shell("kraftlab list --lang ru")


@pytest.mark.long
def test_lab_01_is_passed_in_the_console(shell):
    address = re.search(r"Console: (\S+)/start", shell(f"kraftlab up --port {nodes.free_block(2)}"))[1]
    console = Requests(address)
    console.json("POST", "/api/labs/01/start", {})
    lab = console.json("GET", "/api/labs/01")
    assert lab["folder"] == str(shell.home / "work/01-first-message")
    assert "kraftlab grade 01" in lab["text"]["html"] and "./lab" not in lab["text"]["html"]
    note = next(text for text in lab["texts"] if text["address"] == "/notes/topic.md")
    assert f"<code>{note['shown']}</code>" in lab["text"]["html"]
    assert "<h1>Changelog</h1>" in console.json("GET", "/api/notes?text=CHANGELOG.md")["text"]["html"]

    def graded():
        console.json("POST", "/api/labs/01/grade", {})
        return next(state for state in console.listen("/api/grading") if state and not state["running"])

    python = shell.home / ".lab/venv/bin/python"  # made while the console runs
    python.parent.mkdir(parents=True)
    python.symlink_to(sys.executable)
    Path(lab["folder"], "run").write_text('#!/bin/sh\necho "$LAB_PYTHON"\n')
    assert str(python) in graded()["output"]["head"]
    shutil.copy(ROOT / SOLUTION, Path(lab["folder"], "run"))
    assert graded()["verdict"]["outcome"] == "PASS"
    assert re.search(r"^01  passed", shell("kraftlab list"), re.MULTILINE)


def test_messages_name_the_command_as_it_was_typed(shell, tree):
    assert shell("kraftlab hint 99", status=1) == "kraftlab: there is no lab '99'; kraftlab list shows them\n"
    assert shell("kraftlab up --port x", status=1).startswith("kraftlab: --port takes")
    assert shell("kraftlab --version") == shell(f"{ROOT}/lab --version")
    (shell.home / "k").symlink_to(tree / "bin/kraftlab")
    assert shell("./k status", status=3) == "The broker is not running. Start it: ./k up\n"


def test_run_gives_a_command_a_broker_and_leaves_nothing(shell):
    assert "orders\n" in shell("""kraftlab run --topic orders -- sh -c '
        kafka-topics.sh --bootstrap-server $BOOTSTRAP --list && kraftlab cluster leader orders 0'""")
    assert not os.listdir(shell.home)


def test_a_users_own_text_is_not_adapted(shell):
    text = "# ./lab up, notes/topic.md\nzookeeper.connect=zk:2181\nbroker.id=1\n"
    (shell.home / "server.properties").write_text(text)
    assert text.splitlines()[0] in shell("kraftlab modernize server.properties")
    assert "there is no lab './lab notes/topic.md'" in shell("kraftlab hint './lab notes/topic.md'", status=1)
    assert "./lab up" in json.loads(shell("kraftlab replay './lab up' --json 2>/dev/null", status=1))["error"]


def test_the_example_runs_with_the_installations_plugin_and_keeps_the_users_changes(shell):
    assert "pytest --every-fault test_totals.py::test_totals" in shell("kraftlab example")
    pytest_command = f"PATH=/usr/bin:/bin {sys.executable} -B -m pytest test_totals.py::test_totals"
    assert "1 passed" in shell(f"cd work/example; {pytest_command}")
    shell("echo mine >work/example/totals.py; kraftlab example")
    assert (shell.home / "work/example/totals.py").read_text() == "mine\n"


def test_help_manual_and_completion_have_the_commands_for_learners_and_teachers(shell, tree):
    commands = set(re.findall(r"^([a-z-]+) cmd_", (ROOT / "labs/cli/commands.txt").read_text(), re.MULTILINE))
    wanted = commands - CHECKOUT_COMMANDS
    first = shell("kraftlab --help")
    topics = re.findall(r"kraftlab help ([a-z]+)", first)
    assert topics == ["labs", "broker", "clusters", "tests", "teaching"]
    assert "in a clone" in shell("kraftlab help contributing", status=1)
    for screen in (first, shell("kraftlab help --lang ru")):
        assert max(map(len, screen.splitlines())) <= 80 and "собрать" not in screen
    helps = shell("; ".join(f"kraftlab help {topic}" for topic in topics))
    manual = (tree / "share/man/man1/kraftlab.1").read_text().replace("\\-", "-")
    assert set(re.findall(r"kraftlab ([a-z-]+)", helps)) == wanted - {"help"}
    assert [name for name in wanted - {"help"} if f"kraftlab {name}" not in manual] == []
    assert "build" not in helps + shell("kraftlab")
    assert "./lab" not in shell("; ".join(f"kraftlab {name} --help" for name in wanted))
    assert "in a clone" in shell("kraftlab release", status=1)

    def completed(*words):
        return shell(f"""source "{tree}/share/bash-completion/completions/kraftlab" kraftlab
            COMP_WORDS=(kraftlab {" ".join(words)}) COMP_CWORD={len(words)}
            set +e; $(complete -p kraftlab | cut -d' ' -f3); echo "${{COMPREPLY[@]}}" """).split()

    assert set(completed("''")) == wanted
    assert completed("start", "first-m") == ["first-message"]


def test_the_programs_need_only_glibc_and_prefer_the_systems_openssl(tree):
    programs = tree / "lib/kraftlab/build"
    loaded = subprocess.check_output(["ldd", programs / "kraftlab", programs / "kafka/libs/kafka-server"], text=True)
    outside = {line.split()[0] for line in loaded.splitlines() if " => " in line and str(tree) not in line}
    fallback = {library.name for library in (programs / "kafka/libs/fallback").iterdir()}
    assert "libssl.so.3" in outside and "libstdc++.so.6" not in outside and outside - fallback <= GLIBC


def test_no_work_is_kept_in_the_installation(shell, tree):
    assert "belongs to the installation" in shell(f'cd "{tree}/lib/kraftlab/notes"; kraftlab start 01', status=1)


def test_a_teacher_makes_a_class_whose_command_is_lab_again(shell):
    shell("kraftlab class new course --labs 01")
    assert "./lab grade 01" in shell("cd course; ./lab start 01")


def test_a_sandboxed_program_cannot_read_the_installed_solutions(shell, tree):
    if why := why_no_sandbox():
        pytest.skip(why)
    # The sandbox shows the state's Python environment, where a wheel would have put the tree.
    shell(f'mkdir .lab mine; cp -al "{tree}" .lab/venv || cp -a "{tree}" .lab/venv')
    root = shell.home / ".lab/venv/lib/kraftlab"
    program = shell.home / "mine/run"
    guard = f"test -r {root}/lab && test ! -e {root}/{SOLUTION} || exit 1"
    program.write_text(f"#!/bin/sh\n{guard}\n{(ROOT / SOLUTION).read_text()}")
    program.chmod(0o755)
    assert "PASS  01" in shell(".lab/venv/bin/kraftlab grade 01 --sandbox --solution mine")


def test_the_commands_of_a_drills_review_repair_it(shell):
    started = shell(f"kraftlab drill start porto --port {nodes.free_block(6)}")
    review = shell("kraftlab drill review --give-up --json")
    assert "./lab" not in started + review + shell("kraftlab drill hint; kraftlab drill --help")
    [repair] = [section for section in json.loads(review)["sections"] if section["id"] == "repair"]
    shell("\n".join(['eval "$(kraftlab env)"', *repair["commands"], "until kraftlab drill check; do :; done"]))
