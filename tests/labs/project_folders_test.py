"""A learner's program may be a project with folders, as Maven, Gradle and npm lay it out."""

import re
import subprocess

import pytest

from support.clusters import wait_until
from support.folders import BUILD
from support.grading import kraftlab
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
