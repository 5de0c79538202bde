"""The workbench: all that ./lab needs in one image. The tests that build that image, and compile kraftlab in it, are for
KRAFTLAB_LONG=1. What it must hold is compared with what ./lab itself installs in every run."""

import os
import re
import shutil
import signal
import subprocess
import sys

import pytest
import yaml

from support.clusters import wait_until
from support.consoles import Requests
from support.engine import VERSION, add_certificates
from support.fixed_ports import fixed_ports
from support.folders import ROOT
from support.lab_script import Lab

WORKBENCH = ROOT / "compose/workbench"


def test_it_has_what_the_build_needs():
    [query] = re.findall(r"\$\(awk '(.*)' /opt/toolchain/packages.txt\)", (WORKBENCH / "Dockerfile").read_text())
    packages = ROOT / "labs/packaging/packages.txt"
    installed = subprocess.run(["awk", query, packages], text=True, capture_output=True, check=True).stdout.split()
    wanted = re.findall(r"(?m)^([^#\s]+) +(?:build|checkout) ", packages.read_text())
    assert {"cmake", "librdkafka-dev"} <= set(wanted) < set(installed) and "chromium-headless-shell" not in installed
    assert {"postgresql", "libpq-dev", "socat"} <= set(installed)


def test_its_image_is_built_once_for_each_release():
    services = yaml.safe_load((ROOT / "compose/workbench.yml").read_text())["services"].values()
    assert {(each["image"], each["pull_policy"]) for each in services} == {(f"kraftlab-workbench:{VERSION}", "never")}


def test_it_publishes_the_relayed_ports_on_loopback_only():
    [(ports, offset)] = re.findall(r'ports="(.*)"\noffset=(\d+)', (WORKBENCH / "relay").read_text())
    published = {}
    for entry in yaml.safe_load((ROOT / "compose/workbench.yml").read_text())["services"]["workbench"]["ports"]:
        address, *ranges = entry.split(":")
        assert address == "127.0.0.1"
        published |= zip(*(range(int(each.split("-")[0]), int(each.split("-")[-1]) + 1) for each in ranges))
    assert published == {port: port + int(offset) for port in map(int, ports.split())}


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can start the relay as another user")
def test_a_relayed_connection_to_the_console_needs_the_token(tmp_path):
    lab = Lab(tmp_path)
    script = """ip link set lo up
        token=$(./lab up | sed -n 's/.*?token=\\([0-9a-f]*\\).*/\\1/p')
        compose/workbench/relay 0
        until ss -Hlt sport 61088 | grep -q .; do sleep 0.05; done
        status() { curl -so /dev/null -w '%{http_code} ' "$@"; }
        status 127.0.0.1:8088/api/topics
        status 127.0.0.1:61088/api/topics
        status 127.0.0.1:61088/api/topics -H "Authorization: Bearer $token"
    """
    lab.options["env"] |= {"KRAFTLAB_CONSOLE_PORT": "8088", "TMPDIR": str(tmp_path)}
    apart = ["unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"]
    statuses = subprocess.check_output([*apart, "bash", "-ec", script], cwd=ROOT, **lab.options)
    assert statuses.split() == ["200", "401", "200"]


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


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    """An ordinary user's clone, whose image and volume are not those of this machine's own workbench."""
    made = tmp_path_factory.mktemp("workbench") / "checkout"
    subprocess.run(["git", "clone", "-q", ROOT, made], check=True)
    shutil.copytree(ROOT / "compose", made / "compose", dirs_exist_ok=True)
    add_certificates(made)
    file = made / "compose/workbench.yml"
    file.write_text(file.read_text().replace("kraftlab-workbench", "kraftlab-workbench-test"))
    if os.geteuid() == 0:
        subprocess.run(["chown", "-R", "1234:1234", made], check=True)
    return made


@pytest.fixture(scope="module")
def compose(engine, checkout):
    """Runs Compose for a workbench that has compiled kraftlab."""

    def run(*arguments, stdin=""):
        return engine.run([*engine.compose_command, "-p", "workbench-test", "-f", "compose/workbench.yml", *arguments],
                          False, timeout=3600, stdin=stdin, cwd=checkout)

    for arguments in (["build"], ["run", "--rm", "-T", "lab", "build"]):
        done = run(*arguments)
        assert done.returncode == 0, done.stdout + done.stderr
    with fixed_ports():
        yield run
        run("down", "-v")


@pytest.mark.timeout(1800, func_only=True)
@pytest.mark.long
def test_it_has_the_required_tools(compose):
    versions = {
        "g++ -dumpversion": "16.",
        "clang++-22 -dumpversion": "22.",
        "python3 --version": "Python 3.15.",
        "javac --version": "javac 25.",
    }
    for command, version in versions.items():
        assert compose("run", "--rm", "-T", "--entrypoint", command, "lab").stdout.startswith(version)


@pytest.mark.timeout(1800, func_only=True)
@pytest.mark.long
def test_a_lab_is_graded_in_it(compose, checkout):
    def lab(*arguments):
        return compose("run", "--rm", "-T", "lab", *arguments)

    doctor = lab("doctor")
    assert doctor.returncode == 0 and "building" not in doctor.stdout, doctor.stdout + doctor.stderr
    assert lab("start", "02", "--in", "cpp").returncode == 0
    assert (checkout / "work/02-first-program/main.cc").exists()
    assert lab("grade", "02").returncode == 1
    others = ("01_*/author/reference_console", "16_*/author/reference_python", "19_*/author/reference_go",
              "22_*/author/reference_python")
    for pattern in ("02_*/author/reference_*", *others):
        solutions = sorted(checkout.glob(f"labs/{pattern}"))
        assert solutions
        for solution in solutions:
            done = lab("grade", pattern[:2], "--solution", solution.relative_to(checkout))
            assert done.returncode == 0, f"{solution}\n{done.stdout}{done.stderr}"


@pytest.mark.timeout(1800, func_only=True)
@pytest.mark.long
def test_the_host_reaches_its_brokers_and_with_the_token_its_console(compose):
    assert compose("up", "-d").returncode == 0
    printed = wait_until(lambda: re.search(r"(http://\S+)\?token=(\w+)", compose("logs").stdout), "an address", interval=1)
    for layout in ("single", "two-brokers", "three-nodes"):
        assert compose("run", "--rm", "-T", "lab", "switch", layout).returncode == 0
        kcat = ["kcat", "-b", "127.0.0.1:9092", "-t", layout]
        subprocess.run([*kcat, "-P"], input=b"hello\n", check=True, timeout=60)
        assert subprocess.check_output([*kcat, "-C", "-c1"], timeout=60) == b"hello\n"
    console = Requests(printed[1])
    for request in [("GET", "/api/topics"), ("POST", "/api/labs/02/start", {"in": "cpp"}), ("GET", "/api/labs/02/files")]:
        assert console.ask(*request).status == 401
        assert console.ask(*request, Authorization=f"Bearer {printed[2]}").status == 200
