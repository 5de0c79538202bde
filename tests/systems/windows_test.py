"""lab.cmd and bin\\windows\\*.bat. Wine's cmd runs them up to a stand-in for wsl.exe or docker.exe.

What the stand-in was asked to run is then run here, with a stand-in for wslpath. Z: is the root of this machine.
"""

import json
import os
import shutil
import subprocess
import sys

import pytest

from support.folders import DIST, ROOT

WINDOWS = "broker/tools/bin/windows"
COMPILER = "x86_64-w64-mingw32-gcc"
ECHO = f"""#!/bin/sh
exec {sys.executable} -c 'import json, os, sys; print(json.dumps([os.getcwd(), *sys.argv[1:]]))' "$@"
"""
WSLPATH = """#!/usr/bin/env bash
[[ $2 == Z:* ]] && path=${2#Z:} && printf '%s\\n' "${path//\\\\//}"
"""


def on_windows(path):
    return "Z:" + str(path).replace("/", "\\")


def script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


@pytest.fixture
def checkout(tmp_path):
    """Its ./lab and its kafka-topics.sh print their folder and their arguments."""
    root = tmp_path / "my labs (1) & more!"
    shutil.copytree(ROOT / WINDOWS, root / WINDOWS)
    shutil.copytree(DIST / "bin/windows", root / "build/kafka/bin/windows")
    shutil.copy(ROOT / "lab.cmd", root)
    for name in ("lab", "build/kafka/bin/kafka-topics.sh", "compose/workbench.yml", "work/a.properties"):
        script(root / name, ECHO)
    return root


def on_linux(tmp_path, folder, *words, **variables):
    script(tmp_path / "linux/wslpath", WSLPATH)
    variables = dict(os.environ, PATH=f"{tmp_path}/linux:{os.environ['PATH']}", **variables)
    return subprocess.run(words, cwd=folder, env=variables, text=True, capture_output=True)


@pytest.mark.parametrize("way", ["--wsl", "--docker"])
def test_only_paths_of_windows_are_translated(way, checkout, tmp_path):
    paths = {
        ".\\a.properties": "./a.properties",
        "--command-config=..\\work\\a.properties": "--command-config=../work/a.properties",
        on_windows(checkout / "work/new.csv"): str(checkout / "work/new.csv"),
    }
    others = ["orders\\..*", ".\\d", "\\t", "\\", "a:\\b", "", "$HOME `id` *", "line\n"]
    folders = [on_windows(checkout) + "\\."] * (way == "--docker") + [on_windows(checkout / "work") + "\\."]
    words = [way, *folders, "Kafka-Topics", *paths, *others]
    half = checkout / "build/kafka/bin/windows/from-windows"
    done = on_linux(tmp_path, "/", "bash", half, *words, KRAFTLAB_BUILD=str(checkout / "build"))
    assert json.loads(done.stdout) == [str(checkout / "work"), *paths.values(), *others], done.stderr


def test_after_a_build_in_docker_the_checkout_has_the_bat_files(checkout, tmp_path):
    shutil.rmtree(checkout / "build")
    folder = on_windows(checkout) + "\\."
    done = on_linux(
        tmp_path, "/", "bash", checkout / WINDOWS / "from-windows", "--docker", folder, "C:\\.", "lab", "up"
    )
    assert json.loads(done.stdout) == [str(checkout), "up"] and "does not see C:" in done.stderr
    tools = {file.stem for file in (DIST / "bin").glob("*.sh")}
    assert {file.stem for file in (checkout / "build/kafka/bin/windows").glob("*.bat")} == tools
    assert (checkout / "build/kafka/config/server.properties").exists()


@pytest.fixture(scope="module")
def wine(tmp_path_factory):
    """The variables of a Wine whose PATH has the stand-ins."""
    if not (shutil.which("wine") and shutil.which(COMPILER)):
        pytest.skip("apt-get install wine wine64 gcc-mingw-w64-x86-64-win32")
    folder = tmp_path_factory.mktemp("wine")
    subprocess.run([COMPILER, "-municode", ROOT / "tests/systems/stand_in.c", "-o", folder / "wsl.exe"], check=True)
    shutil.copy(folder / "wsl.exe", folder / "docker.exe")
    variables = dict(os.environ, WINEPREFIX=str(folder / "prefix"), WINEPATH=on_windows(folder), WINEDEBUG="-all")
    variables.update(WINEDLLOVERRIDES="mscoree,mshtml=", LC_ALL="C.UTF-8")  # it would offer to download these
    (folder / "prefix").mkdir()
    quiet = {"env": variables, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    subprocess.run(["wineserver", "-p"], check=True, **quiet)
    subprocess.run(["wine", "wineboot"], check=True, **quiet)
    yield variables
    subprocess.run(["wineserver", "-k"], check=True, **quiet)  # that of this prefix
    shutil.rmtree(folder / "prefix")


def typed(wine, tmp_path, folder, line, **variables):
    """Returns how the line ended, and the calls of the stand-ins."""
    (tmp_path / "typed.cmd").write_text(f"@{line}\r\n", newline="", encoding="cp437")
    calls = tmp_path / "calls"
    calls.write_text("")
    variables = dict(wine, CALLS=on_windows(calls), **variables)
    words = ["wine", "cmd", "/c", on_windows(tmp_path / "typed.cmd")]
    done = subprocess.run(words, cwd=folder, env=variables, input="piped", text=True, capture_output=True)
    return done, [call.split("\0")[:-1] for call in calls.read_text().split("end\n")[:-1]]


def in_wsl(tmp_path, call):
    assert [call[0], call[1], call[3]] == ["wsl.exe", "--cd", "--exec"]
    return on_linux(tmp_path, call[2].removeprefix("Z:").replace("\\", "/"), *call[4:])


# Without a percent sign: Wine 8 drops it from the arguments of every batch file.
TYPED = r'a=b,c;d "two words" "" "x&y|z<>" "(^)" wow!PATH! "{\"k\":1}" $HOME * it' + "'s /? C:\\ ünï"
MEANT = [
    "a=b,c;d",
    "two words",
    "",
    "x&y|z<>",
    "(^)",
    "wow!PATH!",
    '{"k":1}',
    "$HOME",
    "*",
    "it's",
    "/?",
    "C:\\",
    "ünï",
]


@pytest.mark.long
@pytest.mark.parametrize("command", ["..\\lab.cmd", "..\\build\\kafka\\bin\\windows\\kafka-topics.bat"])
def test_arguments_input_and_status_pass_through_wsl(command, wine, checkout, tmp_path):
    done, calls = typed(wine, tmp_path, checkout / "work", f"{command} {TYPED}")
    assert (done.returncode, done.stdout) == (42, "piped"), done.stderr
    assert json.loads(in_wsl(tmp_path, calls[-1]).stdout) == [str(checkout / "work"), *MEANT]


@pytest.mark.long
def test_the_quorum_is_described_as_a_tutorial_types_it(wine, node, tmp_path):
    line = f".\\bin\\windows\\kafka-metadata-quorum.bat --bootstrap-controller localhost:{node.controller_port}"
    _, calls = typed(wine, tmp_path, DIST, line + " describe --status")
    assert "LeaderId:" in in_wsl(tmp_path, calls[-1]).stdout


@pytest.mark.long
def test_without_wsl_the_workbench_is_started_and_gets_the_arguments(wine, checkout, tmp_path):
    done, calls = typed(wine, tmp_path, checkout / "work", f"..\\lab.cmd {TYPED}", FAILS="true")
    assert (done.returncode, done.stdout) == (42, "piped"), done.stderr
    compose = ["docker.exe", "compose", "-f", on_windows(checkout / "compose/workbench.yml")]
    assert calls[-2] == [*compose, "up", "-d", "workbench"]
    assert calls[-1][:9] == [*compose, "exec", "-T", "workbench", "bash", f"/kraftlab/{WINDOWS}/from-windows"]
    inside = on_linux(tmp_path, "/", "bash", checkout / WINDOWS / "from-windows", *calls[-1][9:])
    assert json.loads(inside.stdout) == [str(checkout / "work"), *MEANT]


@pytest.mark.long
def test_without_wsl_and_docker_it_says_what_to_install(wine, checkout, tmp_path):
    done, _ = typed(wine, tmp_path, checkout, "lab.cmd up", WINEPATH="C:\\windows")
    assert done.returncode == 1 and "wsl --install" in done.stderr
