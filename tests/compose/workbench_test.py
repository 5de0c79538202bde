"""The workbench: all that ./lab needs in one image. Building that image installs a compiler, three
languages and their clients, so the whole is for KRAFTLAB_LONG=1; what it must hold is compared with
what ./lab itself installs in every run."""

import os
import pathlib
import re
import runpy
import shutil
import signal
import subprocess
import sys

import pytest
import yaml

from support.clusters import wait_until
from support.consoles import Requests
from support.engine import VERSION
from support.fixed_ports import fixed_ports
from support.folders import BUILD, DIST, ROOT

WORKBENCH = ROOT / "compose/workbench"


def test_it_has_what_the_build_needs():
    [query] = re.findall(r"\$\(awk '(.*)' /tmp/packages.txt\)", (WORKBENCH / "Dockerfile").read_text())
    packages = ROOT / "labs/packaging/packages.txt"
    installed = subprocess.run(["awk", query, packages], text=True, capture_output=True, check=True).stdout.split()
    wanted = re.findall(r"(?m)^([^#\s]+) +(?:build|checkout) ", packages.read_text())
    assert {"cmake", "librdkafka-dev"} <= set(wanted) < set(installed) and "chromium-headless-shell" not in installed
    assert {"postgresql", "libpq-dev", "socat"} <= set(installed)


def test_its_image_is_built_once_for_each_release():
    services = yaml.safe_load((ROOT / "compose/workbench.yml").read_text())["services"].values()
    assert {(each["image"], each["pull_policy"]) for each in services} == {(f"kraftlab-workbench:{VERSION}", "never")}


def test_it_publishes_the_relayed_ports_on_loopback_only():
    session = runpy.run_path(WORKBENCH / "session.py")
    published = {}
    for entry in yaml.safe_load((ROOT / "compose/workbench.yml").read_text())["services"]["workbench"]["ports"]:
        address, *ranges = entry.split(":")
        assert address == "127.0.0.1"
        published |= zip(*(range(int(each.split("-")[0]), int(each.split("-")[-1]) + 1) for each in ranges))
    assert published == {port: port + session["RELAY_OFFSET"] for port in session["PORTS"]}


def test_a_second_terminal_runs_its_command_in_the_first_session(tmp_path):
    """Two folders stand for two containers."""
    for name in ("first", "second"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "lab").write_text(f'#!/bin/sh\necho {name} "$1"\nread line\necho $line >&2\nexit 7\n')
        (tmp_path / name / "lab").chmod(0o755)

    def terminal(folder, *arguments):
        variables = os.environ | {"HOME": "..", "KRAFTLAB_STATE": str(tmp_path)}
        return subprocess.Popen([sys.executable, WORKBENCH / "session.py", *arguments], cwd=tmp_path / folder, text=True,
                                env=variables, **dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE))

    with terminal("first") as shell:
        print("echo ready", file=shell.stdin, flush=True)
        assert "ready\n" in iter(shell.stdout.readline, "")
        with terminal("second", "two words") as command:
            assert command.communicate("typed\n") == ("first two words\n", "typed\n") and command.returncode == 7
        with terminal("second", "watch") as command:
            assert command.stdout.readline() == "first watch\n"
            command.terminate()
            assert command.wait(60) == 128 + signal.SIGTERM
        with terminal("second", "--stay", "up") as refused:
            assert "is using this checkout" in refused.communicate()[1]
    with terminal("second", "alone") as command:
        assert command.communicate("\n")[0] == "second alone\n"


@pytest.fixture
def checkout(tmp_path):
    """An ordinary user's clone, and programs that are built already."""
    made, built = tmp_path / "checkout", tmp_path / "keep/build"
    subprocess.run(["git", "clone", "-q", ROOT, made], check=True)
    shutil.copytree(ROOT / "compose", made / "compose", dirs_exist_ok=True)
    for own in pathlib.Path("/usr/local/share/ca-certificates").glob("*.crt"):
        shutil.copy(own, made / "compose/workbench/certificates")
    file = made / "compose/workbench.yml"
    file.write_text(file.read_text().replace("- keep:", f"- {built.parent}:"))
    if os.geteuid() == 0:
        subprocess.run(["chown", "-R", "1234:1234", made], check=True)
    shutil.copytree(DIST, built / "kafka", symlinks=True)
    for program in ("kraftlab", "kraftlab-proxy", "kraftlab-links", "kraftlab-shop"):
        shutil.copy(BUILD / program, built)
    for what in ("distribution", "kraftlab"):
        (built / f".built-{what}").touch()
    return made


@pytest.fixture
def compose(engine, checkout):
    def run(*arguments, stdin=""):
        return engine.run([*engine.compose_command, "-p", "workbench-test", "-f", "compose/workbench.yml", *arguments],
                          False, timeout=1200, stdin=stdin, cwd=checkout)

    built = run("build")
    assert built.returncode == 0, built.stderr
    with fixed_ports():
        yield run
        run("down")


@pytest.mark.timeout(1800)
@pytest.mark.long
def test_a_lab_is_graded_in_it(compose, checkout):
    def lab(*arguments):
        return compose("run", "--rm", "-T", "lab", *arguments)

    doctor = lab("doctor")
    assert doctor.returncode == 0 and "building" not in doctor.stdout, doctor.stdout + doctor.stderr
    assert lab("start", "02", "--in", "cpp").returncode == 0
    assert (checkout / "work/02-first-program/main.cc").exists()
    assert lab("grade", "02").returncode == 1
    for number, make in [("02", "cpp"), ("02", "kafka_python"), ("02", "notebook"), ("16", "python"), ("22", "python")]:
        [solution] = ROOT.glob(f"labs/{number}_*/author/reference_{make}")
        done = lab("grade", number, "--solution", solution.relative_to(ROOT))
        assert done.returncode == 0, done.stdout + done.stderr
    done = lab("grade", "19", "--solution", "labs/19_queue/author/reference_go")
    assert "INCONCLUSIVE" in done.stdout and "Go 1.25" in done.stdout, done.stdout


@pytest.mark.timeout(1800)
@pytest.mark.long
def test_the_host_reaches_its_console_and_its_brokers(compose):
    assert compose("up", "-d").returncode == 0
    printed = wait_until(lambda: re.search(r"(http://\S+)\?token=(\w+)", compose("logs").stdout), "an address", interval=1)
    for layout in ("single", "two-brokers", "three-nodes"):
        assert compose("run", "--rm", "-T", "lab", "switch", layout).returncode == 0
        kcat = ["kcat", "-b", "127.0.0.1:9092", "-t", layout]
        subprocess.run([*kcat, "-P"], input=b"hello\n", check=True, timeout=60)
        assert subprocess.check_output([*kcat, "-C", "-c1"], timeout=60) == b"hello\n"
    assert Requests(printed[1]).ask("POST", "/api/labs/02/start", {"in": "cpp"}).status == 200
    files = ("GET", "/api/labs/02/files")
    assert Requests(printed[1]).ask(*files).status == 401
    assert Requests(printed[1]).ask(*files, Authorization=f"Bearer {printed[2]}").status == 200
