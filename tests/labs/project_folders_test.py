"""A learner's program may be a project with folders, as Maven, Gradle and npm lay it out."""

import json
import re
import subprocess

import pytest

from support.clusters import wait_until
from support.folders import BUILD, ROOT
from support.grading import grade, kraftlab
from support.learner import environment_of

SOURCE = "src/main/java/shop/App.java"


def project(state, files):
    assert kraftlab(state, "start", "02", "--in", "python").returncode == 0
    [work] = state.glob("work/02-*")
    (work / "main.py").unlink()
    for name, text in files.items():
        (work / name).parent.mkdir(parents=True, exist_ok=True)
        (work / name).write_text(text)
    return work


@pytest.mark.parametrize(
    ("files", "language", "says"),
    [
        ({"run": "java -cp spring-kafka-4.jar shop.App", "pom.xml": ""}, "java", "settings.put"),
        ({"run": "./gradlew run", "build.gradle.kts": ""}, "java", "settings.put"),
        ({"run": "lab-python -m shop", "shop/__main__.py": "AIOKafkaConsumer()"}, "python", "# aiokafka"),
        ({"run": "node a.js", "a.js": "require('kafka-node')", "package.json": "{}"}, "python", "so it shows Python"),
    ],
)
def test_the_hints_fit_the_project(files, language, says, tmp_path):
    project(tmp_path, files)
    hints = "".join(kraftlab(tmp_path, "hint", "02").stdout for _ in range(3))
    assert set(re.findall(r"(?m)^```(\w+)", hints)) == {language} and says in hints, hints
    assert ("shows Python" in hints) == ("package.json" in files)


@pytest.mark.parametrize(
    ("files", "ending", "place"),
    [
        (
            {
                "run": "#!/bin/sh\nexec python3 main.py\n",
                "main.py": "from shop import main\nmain.total()\n",
                "shop/main.py": "\n\ndef total(): return prise\n",
            },
            "crashed",
            ("shop/main.py", 3),
        ),
        (
            {
                "run": '#!/bin/sh\nprogram=$(lab-cpp src/main.cc) || exit\nexec "$program"\n',
                "src/main.cc": '#include "util/total.h"\nint main() { return total(); }\n',
                "src/util/total.h": "\ninline int total() { return prise; }\n",
            },
            "did-not-compile",
            ("src/util/total.h", 2),
        ),
    ],
)
def test_an_error_in_a_subfolder_is_located(files, ending, place, tmp_path):
    _, verdict = grade(tmp_path, "02", project(tmp_path, files))
    assert (verdict["ending"], (verdict["first_error"]["file"], verdict["first_error"]["line"])) == (ending, place)


def test_a_fixed_address_in_a_subfolder_is_named_unless_a_test_has_it(tmp_path):
    address = 'address = "localhost:9092"\n'
    project(tmp_path, {"run": "#!/bin/sh\n", "tests/a.py": address, "shop/kafka/settings.py": address})
    done = kraftlab(tmp_path, "grade", "02")
    assert "shop/kafka/settings.py:1: localhost:9092" in done.stdout + done.stderr, done


def test_the_editor_opens_at_a_todo_in_a_subfolder(tmp_path):
    project(tmp_path, {"run": "#!/bin/sh\n", SOURCE: "\n// TODO 1"})
    page = kraftlab(tmp_path, "_page", json.dumps({"what": "lab", "lab": "02"}))
    assert json.loads(page.stdout)["todo"] == {"file": SOURCE, "line": 2}


def test_cpp_sources_in_subfolders_are_compiled_when_the_program_needs_them(tmp_path):
    def status_with(files):
        for name, text in files.items():
            (tmp_path / "work" / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / "work" / name).write_text(text + "\n")
        command = ["env", f"LAB_CACHE={tmp_path}/cache", ROOT / "labs/runtime/bin/lab-cpp", "main.cc"]
        done = subprocess.run(command, cwd=tmp_path / "work", capture_output=True, text=True, check=False)
        assert (done.returncode, done.stderr) == (0, "")
        return subprocess.run([done.stdout.strip()], check=False).returncode

    junk = dict.fromkeys(["build/a.cc", "tests/a.cc", ".git/a.cc", "old/total.cc"], "#error junk")
    needed = {"util/total.h": "int total();", "util/a b/total.cc": '#include "util/total.h"\nint total() { return 3; }'}
    main = {"main.cc": "int total();\nint main() { return total(); }", "old/main.cc": "int main() {}"}
    assert status_with(junk | needed | main) == 3
    assert status_with({"util/a b/total.cc": "int total() { return 4; }"}) == 4
    assert status_with({"main.cc": "int main() { return 5; }", "util/unused.cc": "#error junk"}) == 5


def test_watch_grades_after_a_save_in_a_subfolder(tmp_path):
    work = project(tmp_path, {"run": "#!/bin/sh\n", SOURCE: ""})
    said = tmp_path / "said"
    command = [BUILD / "kraftlab", "watch", "02"]
    with (
        said.open("w") as out,
        subprocess.Popen(command, env=environment_of(tmp_path), stdin=subprocess.DEVNULL, stdout=out) as watch,
    ):
        try:
            wait_until(lambda: said.read_text().count("Watching") == 1, "the first grade", timeout=120)
            (work / SOURCE).write_text("// saved")
            wait_until(lambda: said.read_text().count("Watching") == 2, "the second grade", timeout=120)
        finally:
            watch.terminate()


def test_an_export_and_a_reset_keep_the_files_in_subfolders(tmp_path):
    work = project(tmp_path, {"run": "#!/bin/sh\nexec sh src/main.sh\n", "src/main.sh": "exit 7"})
    assert kraftlab(tmp_path, "export", "--to", tmp_path / "class/anna").returncode == 0
    assert (tmp_path / "class/anna" / work.name / "src/main.sh").read_text() == "exit 7"
    assert kraftlab(tmp_path, "reset", "02", "--yes").returncode == 0
    assert not (work / "src").exists()
    assert [file.read_text() for file in tmp_path.glob("**/before-reset/*/src/main.sh")] == ["exit 7"]
