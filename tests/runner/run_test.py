"""tests/run, on a small project of its own: real ctest and pytest, and scripts in place of the build."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

TESTS = Path(__file__).resolve().parents[1]
FAILS_ONCE = """
def test_flaky():
    first = not Path("tried").exists()
    Path("tried").touch()
    assert not first
"""
SEEDS = "add_test(simulation.Simulation.NoRuleIsBroken true)\n"


class Project:
    def __init__(self, root):
        self.root = root
        shutil.copytree(TESTS / "runner", root / "tests/runner", ignore=shutil.ignore_patterns("*.py", "__pycache__"))
        shutil.copytree(TESTS / "support", root / "tests/support")
        for name in ("run", "pytest.ini", "conftest.py"):
            shutil.copy(TESTS / name, root / "tests")
        self.script("lab", 'echo "$*" >>lab-calls; echo 1')
        self.script("bin/prometheus", "")
        self.script("bin/krb5kdc", "")
        self.script("tests/fuzz/run", "")
        self.script("tests/apache/run", """echo "$*" >>apache-calls; echo '<testsuite/>' >"$2" """)
        self.script("bin/mvn", 'for last; do :; done; touch "${last#*=}/kafka.jar" "${last#*=}/classes.jsa"')
        # One process: starting four workers takes longer than all the rest.
        self.script(".lab/venv/bin/python", f'exec {sys.executable} "$@" -n 0')
        for name in ("tests/conformance/pom.xml", "tests/clients/requirements.txt", ".lab/venv/requirements.txt"):
            self.write(name, "")
        self.write("tests/zookeeper/pom.xml", "")
        self.write("tests/clients/pom.xml", "")
        self.write("tests/labs/solutions_test.py", "")
        self.write("build/kafka/libs/kafka-server", "usual")
        self.write("build-release/kafka/libs/kafka-server", "optimized")
        self.write("build-sanitized/kafka/libs/kafka-server", "sanitized")
        for name in re.findall(r"\w+/\w+_test.py", (TESTS / "runner/sanitizers.sh").read_text()):
            self.write(f"tests/{name}", "")
        self.write("build-release/CTestTestfile.cmake", SEEDS)
        self.script("build-release/kraftlab-sim", 'echo "$*" >>sim-calls')
        self.write("tests/conformance/java/Some.java", "")
        self.unit_test("true")
        self.python_tests("def test_fine(): pass")
        self.write("broker/a.cc", "")
        self.write(".lab/long/warnings/compile_commands.json", f'[{{"file": "{root}/broker/a.cc"}}]')
        self.write(
            ".lab/long/warnings/build.ninja", f"rule c\n command = g++ -c $in\nbuild a.o: c {root}/broker/a.cc\n"
        )

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def script(self, name, text):
        self.write(name, f"#!/bin/sh\n{text}\n")
        (self.root / name).chmod(0o755)

    def unit_test(self, text, folder="build"):
        self.script(f"{folder}/unit", text)
        self.write(f"{folder}/CTestTestfile.cmake", f"add_test(unit_node.Test {self.root}/{folder}/unit)\n{SEEDS}")

    def python_tests(self, text):
        self.write("tests/clients/some_test.py", f"import os, pytest\nfrom pathlib import Path\n{text}\n")

    def with_solutions(self):
        self.write("labs/08_idempotence/lab.toml", "")
        self.write("labs/packaging/packages.txt", "kcat lab-18\n")
        marks = "@pytest.mark.long\n@pytest.mark.parametrize('lab', ['08', '09'])"
        self.write("tests/labs/solutions_test.py", f"import pytest\n{marks}\ndef test_solution(lab): pass\n")

    def run(self, *arguments, **variables):
        """The exit status, and the summary."""
        environment = {"PATH": f"{self.root}/bin:{os.environ['PATH']}", "KRAFTLAB_RETRY_SECONDS": "0", **variables}
        environment["KRAFTLAB_CACHE"] = str(self.root / "cache")
        done = subprocess.run(
            [self.root / "tests/run", *arguments], cwd=self.root, env=environment, text=True, capture_output=True
        )
        print(done.stdout, done.stderr)
        return done.returncode, done.stdout.partition("== summary")[2]


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


def test_a_unit_test_that_fails_once_fails_the_run(project):
    project.unit_test("[ -e tried ] || { touch tried; exit 1; }")
    status, summary = project.run()
    assert status == 1 and re.search(r"FAILED: unit_node\.Test(: Failed)?\n", summary)
    assert project.run()[0] == 0


def test_a_python_test_that_fails_once_fails_the_run(project):
    project.python_tests(FAILS_ONCE)
    status, summary = project.run("--all")
    assert status == 1 and "FAILED: clients.some_test::test_flaky: assert not True\n" in summary
    assert summary.endswith("\n4 passed, 1 failed, 0 skipped\n")


def test_a_limit_is_generous_in_ci_and_strict_in_the_long_run(project):
    project.python_tests("def test_gap(limit): assert 3 < limit(2)")
    status, summary = project.run("-k", "test_gap")
    assert status == 0 and summary.endswith("\n1 passed, 0 failed, 1 skipped\n")
    status, summary = project.run("--long", "-k", "test_gap")
    assert status == 1 and "FAILED: clients.some_test::test_gap[strict]" in summary
    assert summary.endswith("\n1 passed, 1 failed, 0 skipped\n")


@pytest.mark.long
def test_a_serial_test_runs_last_and_only_once(project):
    project.python_tests(f"@pytest.mark.serial{FAILS_ONCE}\ndef test_other(): assert not Path('tried').exists()")
    status, summary = project.run("--long", "-k", "some_test")
    assert status == 1 and "FAILED: clients.some_test::test_flaky" in summary
    assert summary.endswith("\n1 passed, 1 failed, 0 skipped\n")


def test_ci_runs_the_simulations_scenarios_and_the_long_run_its_searches(project):
    names = ["simulation.Simulation.Scenario", "simulation.SimulationSearch.Many", "settings.ExtremeSettings.All"]
    for folder in ("build", "build-release"):
        project.write(f"{folder}/CTestTestfile.cmake", "".join(f"add_test({name} false)\n" for name in names))
    for options, run in ([], []), (["--all"], names[:1]), (["--long", "--only", "forms"], names):
        assert set(re.findall(r"FAILED: (s\w+\.\w+\.\w+)", project.run(*options)[1])) == set(run)


@pytest.mark.long
def test_a_folder_selects_the_long_tests_that_concern_it(project):
    tests = "import pytest\ndef test_quick(): assert False\n@pytest.mark.long\ndef test_slow(): assert False\n"
    for name in ("tests/console/page_test.py", "tests/fixture/search_test.py", "labs/console/page/app.mjs"):
        project.write(name, tests)
    status, summary = project.run("--long", "--for", "labs/console/page/")
    assert status == 1 and re.findall(r"FAILED: (\S+):", summary) == ["console.page_test::test_slow"]
    assert project.run("--long", "--for", "labs/nowhere") == project.run("--for", "labs/console") == (2, "")


@pytest.mark.skipif(shutil.disk_usage("/dev/shm").free < 8 << 30, reason="this machine has no large tmpfs")
def test_the_data_is_on_a_tmpfs_and_only_that_of_failed_tests_is_kept(project):
    project.python_tests(
        "@pytest.mark.parametrize('passes', [True, False])\ndef test_data(passes, tmp_path, disk_path):\n"
        "    (tmp_path / f'{passes}.log').touch()\n"
        "    Path('../folders').write_text(f'{tmp_path} {disk_path}')\n"
        "    assert passes"
    )
    project.run("-k", "test_data")
    in_memory, on_disk = map(Path, (project.root / "folders").read_text().split())
    assert in_memory.is_relative_to("/dev/shm") and not on_disk.is_relative_to("/dev/shm")
    assert not Path(*in_memory.parts[:4]).exists() and not on_disk.exists()
    assert {file.name for file in project.root.glob(".lab/test-reports/pytest-data/**/*.log")} == {"False.log"}


@pytest.mark.long
def test_the_package_check_takes_exactly_one_release(project):
    project.write("tests/installing/new_system_test.py", "def test_packages(): pass")
    for kind in ("tar.gz", "deb", "whl"):
        assert project.run("--packages", "release") == (2, "")
        project.write(f"release/kraftlab-1.{kind}", "")
    assert project.run("--packages", "release")[0] == 0
    project.write("release/kraftlab-2.deb", "")
    assert project.run("--packages", "release") == (2, "")


@pytest.mark.long
def test_a_finding_of_the_fuzzers_fails_the_run(project):
    project.script("tests/fuzz/run", "exit 1")
    for options in (["--all"], ["--all", "-k", "fuzzing"]):
        status, summary = project.run(*options)
        assert status == 1 and "FAILED: fuzzing\n" in summary


def test_a_suite_that_ends_without_a_report_fails(project):
    project.python_tests("def test_exit(): os._exit(0)")
    status, summary = project.run("--all")
    assert status == 1 and "wrote no report" in summary


@pytest.mark.long
def test_without_apache_kafka_ci_fails_after_a_retry_and_others_count_each_skip(project):
    project.script("bin/mvn", "echo try >>tries; exit 1")
    project.python_tests("@pytest.mark.parametrize('n', [1, 2])\ndef test_same(n, kafka_libs): pass")
    status, summary = project.run("--all", CI="true")
    assert status == 1 and "FAILED: Apache Kafka's jars could not be fetched" in summary
    assert (project.root / "tries").read_text() == "try\ntry\n"
    status, summary = project.run("--all", "--yes")
    assert status == 0 and "SKIPPED 2: Apache Kafka's jars" in summary and summary.endswith(" 2 skipped\n")


def test_without_the_python_clients_ci_fails_and_others_count_each_skip(project):
    project.write("tests/clients/requirements.txt", "another version")
    project.script("bin/python3", "")
    project.script(".lab/venv/bin/pip", "exit 1")
    project.python_tests("def test_one(): pass\ndef test_two(): pass")
    status, summary = project.run("--all", CI="true")
    assert status == 1 and "FAILED: the Python clients could not be fetched" in summary
    status, summary = project.run("--all")
    assert status == 0 and "some_test.py::test_two\n" in summary and summary.endswith(" 2 skipped\n")


@pytest.mark.long
def test_a_long_test_is_counted_and_runs_with_long(project):
    project.python_tests("@pytest.mark.long\ndef test_slow(): assert False")
    status, summary = project.run("--all")
    assert status == 0 and "SKIPPED 1: too slow for CI: ./lab test --long runs them\n" in summary
    assert "test_slow" not in summary
    status, summary = project.run("--long", "--only", "forms")
    assert status == 1 and "FAILED: clients.some_test::test_slow" in summary


@pytest.mark.long
def test_a_name_must_select_a_test_of_some_suite(project):
    assert project.run("--all", "-k", "fine")[1].endswith("\n1 passed, 0 failed, 0 skipped\n")
    assert project.run("-k", "fine")[1].endswith("\n1 passed, 0 failed, 0 skipped\n")
    status, summary = project.run("-k", "nowhere")
    assert status == 1 and "no test ran" in summary


@pytest.mark.long
def test_a_name_selects_a_test_in_a_subfolder(project):
    project.write("tests/clients/deep/deep_test.py", "def test_below(): pass")
    status, summary = project.run("-k", "below")
    assert status == 0 and re.search(r"(?m)^ +\d+ +\d+  clients.deep.deep_test$", summary)
    assert re.search(r"(?m)^ +\d+ +\d+  the suites in Python$", summary)


@pytest.mark.long
def test_a_source_of_the_folder_that_does_not_compile_alone_fails_the_run(project):
    project.write("broker/a.cc", "std::string text;")
    status, summary = project.run("--long", "--for", "broker")
    assert status == 1 and "FAILED: the sources in broker, each alone with GCC\n" in summary


def test_ci_fails_for_a_skip_that_is_not_listed(project):
    project.python_tests(
        "def test_tool(): pytest.skip('no Docker')\ndef test_listed(): pytest.skip('this machine has no IPv6')"
    )
    status, summary = project.run("-k", "some_test", CI="true")
    assert status == 1 and "test_tool: CI does not allow this skip: no Docker\n" in summary
    assert summary.endswith(" 1 failed, 1 skipped\n")


@pytest.mark.long
def test_a_sanitizers_report_fails_each_run_although_its_test_passes(project):
    project.write(
        "tests/faults/failover_test.py",
        "import os, re\ndef test_passes():\n"
        "    if open(os.environ['KRAFTLAB_DIST'] + '/libs/kafka-server').read() == 'sanitized':\n"
        "        open(re.search('log_path=([^:]*)', os.environ['ASAN_OPTIONS'])[1], 'w').close()\n",
    )
    for _ in range(2):
        status, summary = project.run("--all")
        assert status == 1 and "FAILED: the sanitizers' reports" in summary


@pytest.mark.long
def test_a_test_has_the_same_seed_except_in_the_long_run(project):
    project.python_tests("def test_seed(): print(os.environ['KRAFTLAB_GRADE_SEED'], file=open('../seeds', 'a'))")
    for variables in ({}, {}, {"KRAFTLAB_LONG": "1"}):
        project.run("-k", "test_seed", **variables)
    first, second, new = (project.root / "seeds").read_text().split()
    assert first == second != new


def test_a_compilers_warning_fails_ci(project):
    project.write(".lab/build.log", "a.cc:1:2: warning: unused variable\n")
    assert project.run()[0] == 0
    assert "FAILED: the compiler's warnings" in project.run(CI="true")[1]


def test_a_name_builds_only_the_programs_of_its_tests(project):
    project.write("tests/unit/core/group/a_test.cc", "TEST_F(Groups, Rebalance) {}\nTEST(Log, Append) {}\n")
    project.write("tests/unit/core/group/transcripts/a_member_leaves.txt", "")
    project.write("tests/unit/labs/b_test.cc", "TEST(Model, Append) {}\n")
    project.write("tests/sim/simulation_test.cc", "TEST(Simulation, Seeds) {}\n")
    for name, built in [
        ("Groups.Rebalance", {"unit_core"}),
        ("member_leaves", {"unit_core"}),
        ("Append", {"unit_core", "unit_labs"}),
        ("Seeds", {"simulation_test"}),
    ]:
        project.run("-k", name)
        assert set((project.root / "lab-calls").read_text().splitlines()[-1].split()) == {"_build", *built}


@pytest.mark.long
def test_a_lab_grades_all_of_its_solutions_and_installs_no_more_than_they_need(project):
    project.with_solutions()
    assert project.run("--lab", "8")[1].endswith("\n1 passed, 0 failed, 0 skipped\n")
    assert "_install solutions lab-08\n" in (project.root / "lab-calls").read_text()
    assert project.run("--lab", "all")[1].endswith("\n2 passed, 0 failed, 0 skipped\n")
    assert project.run("--lab", "99")[0] == 2


@pytest.mark.long
def test_a_lab_grades_its_serial_solutions_only_once(project):
    project.with_solutions()
    file = project.root / "tests/labs/solutions_test.py"
    fails_once = "\n    with open('tried', 'a') as mark: assert mark.write('x') and mark.tell() > 1"
    file.write_text(file.read_text().replace("long", "serial").replace(" pass", fails_once))
    assert project.run("--lab", "08")[1].endswith("\n0 passed, 1 failed, 0 skipped\n")


def test_recording_takes_names_and_then_rewrites_the_verdicts(project):
    project.with_solutions()
    project.write("tests/labs/record_runs.py", "import sys\nassert sys.argv[1:4] == ['08', 'step_1', 'wrong_x']")
    project.write("build/CTestTestfile.cmake", "add_test(stored_runs.Labs/08 printenv KRAFTLAB_REWRITE)")
    assert project.run("--record", "8", "step_1", "wrong_x", "-y")[1].endswith("\n2 passed, 0 failed, 0 skipped\n")
    assert project.run("--record", "8", "other")[0] == 1


def test_recording_the_diagnoses_takes_names_of_scenarios(project):
    project.with_solutions()
    project.write("tests/labs/diagnoses/record.py", "import sys\nassert sys.argv[1] == 'slow_poll'")
    assert project.run("--record", "diagnoses", "slow_poll")[1].endswith("\n1 passed, 0 failed, 0 skipped\n")


@pytest.mark.long
def test_the_long_run_has_every_part_and_a_sanitizers_report_fails_it(project):
    sanitized = "build-release-sanitized"
    project.write(f"{sanitized}/kafka/libs/kafka-server", "sanitized")
    project.unit_test("true", sanitized)
    project.script(f"{sanitized}/kraftlab-sim", 'log=${ASAN_OPTIONS#log_path=}; echo overflow >"${log%%:*}.1"')
    project.python_tests(
        "def test_broker():\n"
        "    broker = Path(os.environ['KRAFTLAB_DIST'], 'libs/kafka-server').read_text()\n"
        "    usual = 'usual' if Path(__file__).parent.name == 'labs' else 'optimized'\n"
        "    assert broker == ('sanitized' if 'ASAN_OPTIONS' in os.environ else usual)"
    )
    for folder in ("faults", "labs"):
        project.write(f"tests/{folder}/{folder}_test.py", (project.root / "tests/clients/some_test.py").read_text())
    project.with_solutions()
    project.script(".lab/long/compiler/venv/bin/python", "")
    for folder in ("tests/current_compiler", ".lab/long/compiler/venv"):
        project.write(f"{folder}/requirements.txt", "")
    status, summary = project.run("--long", KRAFTLAB_SIM_SEEDS="2")
    assert status == 1 and "FAILED: the sanitizers' reports" in summary
    assert summary.endswith("\n19 passed, 1 failed, 2 skipped\n")
    calls = (project.root / "lab-calls").read_text()
    for call in ("sim --bugs", "-DKRAFTLAB_JUMBO=OFF -DKRAFTLAB_WERROR=ON", "grade 01"):
        assert call in calls
    assert "-DKRAFTLAB_SANITIZE=ON -DKRAFTLAB_QUICK_BUILD=OFF" in calls


def test_each_long_run_simulates_other_seeds(project):
    for _ in range(2):
        assert project.run("--long", "--only", "seeds", KRAFTLAB_SIM_SEEDS="10")[0] == 0
    calls = set((project.root / "sim-calls").read_text().splitlines())
    assert sorted(call.endswith(" --quorum") for call in calls) == [False, False, True, True]


@pytest.mark.parametrize("count", ["0", "many"])
def test_a_search_without_seeds_fails(project, count):
    status, summary = project.run("--long", "--only", "seeds", KRAFTLAB_SIM_SEEDS=count)
    assert status == 1 and "FAILED: KRAFTLAB_SIM_SEEDS must be a number of seeds" in summary


def test_a_failed_search_names_its_seeds(project):
    project.script("build-release/kraftlab-sim", 'echo "$*" >>sim-calls; exit 1')
    status, summary = project.run("--long", "--only", "seeds", KRAFTLAB_SEED="7", KRAFTLAB_SIM_SEEDS="20")
    assert status == 1 and "FAILED: 20 simulated seeds, from 7\n" in summary
    assert (project.root / "sim-calls").read_text().startswith("--from 7 --seeds 20 --jobs ")


def test_the_long_run_gives_each_fuzzer_five_minutes(project):
    project.script("tests/fuzz/run", 'echo "$KRAFTLAB_FUZZ_SECONDS" >seconds')
    assert project.run("--long", "--only", "fuzzers")[0] == 0
    assert int((project.root / "seconds").read_text()) == 300 * len(list(TESTS.glob("fuzz/*_fuzz.cc")))


def test_ci_runs_some_of_apache_kafkas_tests_and_the_long_run_all_or_one_class(project):
    for options in (["--all"], ["--long", "--only", "apache"], ["--long", "--only", "apache", "-k", "SomeTest"]):
        project.run(*options)
    calls = (project.root / "apache-calls").read_text().splitlines()
    assert [call.split()[4:] for call in calls] == [["--ci"], [], ["-k", "SomeTest"]]


@pytest.mark.parametrize(("status", "ci", "expected"), [(1, "", 1), (77, "", 0), (77, "true", 1)])
def test_only_outside_ci_may_apache_kafkas_tests_be_unable_to_run(project, status, ci, expected):
    project.script("tests/apache/run", f"exit {status}")
    assert project.run("--long", "--only", "apache", CI=ci)[0] == expected


def test_the_weekly_workflow_has_every_part():
    [parts] = re.findall(r"long_parts=\((.*)\)", (TESTS / "runner/long.sh").read_text())
    assert f"part: [{', '.join(parts.split())}]" in (TESTS.parent / ".github/workflows/weekly.yml").read_text()


def test_every_python_package_has_a_version():
    for file in TESTS.glob("*/requirements.txt"):
        assert [line for line in file.read_text().splitlines() if "==" not in line and line[:1] != "#"] == []
