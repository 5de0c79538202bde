"""Learners can use the current version of each language, and an older tool is reported as the machine's problem."""

import os
import subprocess
import sys

import pytest

from support.folders import ROOT
from support.grading import kraftlab, skip_without

HELPERS = ROOT / "labs/runtime/bin"
CPP = """#include <expected>
#include <print>
int main() { std::println("{}", std::expected<int, char>(2).value()); }
"""
GO = """package main

import (
	"fmt"
	"slices"
)

func main() {
	largest := 0
	for number := range slices.Values([]int{1, 2}) {
		largest = max(largest, number)
	}
	fmt.Println(largest)
}
"""
# What an older tool prints, in a shell script, and the name of the version that is required.
OLD_TOOLS = {
    "cpp": ({"g++": "echo 12", "g++-16": "exit 127"}, "GCC 16"),
    "go": ({"go": "echo go1.26.4"}, "Go 1.27"),
    "python": ({"python": f'exec {sys.executable} -c "import sys; sys.version_info = (3, 14); $2"'}, "Python 3.15"),
}


def output_of(command, folder, **variables):
    variables |= {"PATH": f"{HELPERS}:{os.environ['PATH']}", "LAB_CACHE": str(folder / ".cache")}
    return subprocess.check_output(["sh", "-ec", command], cwd=folder, env=os.environ | variables, text=True)


def put_on_path(tools, folder, monkeypatch):
    folder.mkdir()
    for name, script in tools.items():
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o755)
    monkeypatch.setenv("PATH", f"{folder}:{os.environ['PATH']}")
    monkeypatch.delenv("CXX", raising=False)


def test_a_solution_may_use_cpp23_where_the_default_compiler_is_older(tmp_path, monkeypatch):
    current = subprocess.check_output([ROOT / "labs/runtime/cpp/find_compiler", "gcc"], text=True).strip()
    put_on_path({"g++": "exit 1", "g++-16": f'exec {current} "$@"'}, tmp_path / "bin", monkeypatch)
    (tmp_path / "main.cc").write_text(CPP)
    assert output_of('"$(lab-cpp main.cc)"', tmp_path) == "2\n"


def test_one_module_with_current_go_serves_all_labs(tmp_path):
    skip_without("go")
    assert list(ROOT.glob("labs/**/go.mod")) == [ROOT / "labs/runtime/go/go.mod"]
    (tmp_path / "main.go").write_text(GO)
    assert output_of('"$(lab-go main.go)"', tmp_path) == "2\n"


def test_go_compiles_in_a_checkout_that_git_cannot_read(tmp_path):
    skip_without("go")
    (tmp_path / ".git").mkdir()
    (tmp_path / "main.go").write_text(GO)
    assert output_of('"$(lab-go main.go)"', tmp_path, GOFLAGS="-buildvcs=auto") == "2\n"  # Go's default


def test_a_module_keeps_its_name_with_the_shared_versions(tmp_path):
    skip_without("go")
    (tmp_path / "go.mod").write_text("module example.org/shop\n\ngo 1.18\n")
    (tmp_path / "main.go").write_text('package main\nimport _ "example.org/shop/stock"\nfunc main() {}\n')
    (tmp_path / "stock").mkdir()
    (tmp_path / "stock/stock.go").write_text(GO.replace("package main", "package stock").replace("main()", "init()"))
    assert output_of('"$(lab-go main.go)"', tmp_path, LAB_GO_SHARED="1") == "2\n"


@pytest.mark.parametrize("language", OLD_TOOLS)
def test_an_older_tool_is_missing(language, tmp_path, monkeypatch):
    skip_without("go" if language == "go" else "")
    tools, required = OLD_TOOLS[language]
    (tmp_path / "run").write_text(f"#!/bin/sh\nlab-{language} main\n")
    assert output_of(f"lab-missing --language {language}", tmp_path) == ""
    put_on_path(tools, tmp_path / "bin", monkeypatch)
    if language == "python":
        monkeypatch.setattr(sys, "executable", str(tmp_path / "bin/python"))  # kraftlab() makes it LAB_PYTHON
    said = output_of("lab-missing --libraries", tmp_path, LAB_PYTHON=sys.executable)
    assert said.startswith(f"missing {required}: ")
    remedy = said.partition(": ")[2]
    assert f"optional {required} or later" in (report := kraftlab(tmp_path, "doctor").stdout) and remedy in report
