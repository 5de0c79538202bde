"""Each example on the paths goes through the Copy button to the line that the editor marks for its step."""

import ast
import re
import shutil
import textwrap

import pytest
from experiment_page import button
from lab_page import open_file, region, text_in_editor
from playwright.sync_api import expect

from support import nodes
from support.clusters import wait_until
from support.course_console import CourseConsole
from support.course_paths import STEPS
from support.folders import ROOT
from support.grading import grade, skip_without
from support.snippet_programs import RUNTIME, succeeds
from support.snippets import EXAMPLES

LABS = ["01", "02", "04", "10", "13"]
SET_CURSOR = "({ CodeMirror: editor }, [line, column]) => { editor.focus(); editor.setCursor(line, column); }"
# What a learner changes in the pasted examples, and writes for the steps that have none.
ADAPTATIONS = {
    "01": [
        ('NewTopic("weather", num_partitions=3', 'NewTopic("cities", num_partitions=1'),
        ('futures["weather"]', 'futures["cities"]'),
        ('["sunny", "rainy"]', "names"),
        ('produce("weather"', 'produce("cities"'),
        ('["weather"]', '["more-cities"]'),
        ("< 2", "< 12"),
        ("return names", "return reports"),
        ("# TODO: where does", '"auto.offset.reset": "earliest",  #'),
        ("# TODO: write these cities, too.", "write(more_cities)"),
    ],
    "02": [
        ('"weather", "sunny"', '"orders", line.rstrip("\\n")'),
        ('["weather"]', '["payments"]'),
        ("print(message.value())", 'producer.produce("shipping", message.value()); producer.flush()'),
        ("# TODO: where does", '"auto.offset.reset": "earliest",  #'),
    ],
    "04": [
        ('"weather", "sunny", key="Oslo"', '"orders", order, key=customer'),
        ('        producer.produce("orders", order, on_delivery=report)\n', ""),
        ("fnv1a", "murmur2"),
        (
            'print(f"offset {message.offset()} of {message.partition()}")',
            'place = f"{message.partition()}/{message.offset()}"',
        ),
        ('"?"', "place"),
    ],
}


def cases(*languages, labs=LABS):
    found = {(one.lab, one.language) for one in EXAMPLES if one.lab in labs and one.language in languages}
    return sorted(found)


def copy_example(page):
    shown = region(page, "Step").locator(".copyable").last
    example = shown.locator("pre").text_content()
    button(shown, "Copy").click()
    wait_until(lambda: page.evaluate("navigator.clipboard.readText()") == example, "the copy")
    return example


def starters_with_examples():
    """Python and the shell stand for all languages in the short run, because the editor treats them alike."""
    on_paths = {step for steps in STEPS.values() for step in steps} & {one.lab for one in EXAMPLES}
    for lab in sorted(on_paths):
        [app] = ROOT.glob(f"labs/{lab}_*/app")
        for starter in sorted(run.parent.name for run in app.glob("*/run")) or [""]:
            if starter != "notebook":  # a notebook is edited in Jupyter
                marks = [] if starter in ("", "python", "sh") else [pytest.mark.long]
                yield pytest.param(lab, starter, marks=marks, id=f"{lab}-{starter}")


def positions_around(lines, marked):
    """The cursor's line and column, and the index of the line that the example must begin."""
    last = marked
    while "TODO" in lines[marked] and re.match(r"\s*(#|//)(?! TODO)", lines[last + 1]):
        last += 1
    under = lines[last + 1]
    return {
        "at": ((marked, 0), marked),
        "after": ((last, len(lines[last])), last + 1),
        "under": ((last + 1, 0 if under.strip() else len(under)), last + 1),
    }


def check_paste(text, starter, example, marked, begin):
    lines, original = text.split("\n"), starter.split("\n")
    end = begin + len(example.splitlines())
    indent = re.match(r"\s*", lines[begin])[0]
    assert "\n".join(lines[begin:end]) == textwrap.indent(example.rstrip(), indent), "it has lines of its own"
    assert "\n".join(lines[:begin] + lines[end:]).split() == starter.split(), "the rest is unchanged"
    if "TODO" in original[marked]:
        assert indent == re.match(r"\s*", original[marked])[0], "it is indented as its TODO"


@pytest.mark.parametrize("lab, starter", list(starters_with_examples()))
def test_an_example_gets_lines_of_its_own_at_after_and_under_its_todo(lab, starter, tmp_path, new_page):
    skip_without({"go": "go", "java": "java", "spring": "java"}.get(starter, ""))
    page = new_page(locale="en-US", permissions=["clipboard-read", "clipboard-write"])
    with CourseConsole(tmp_path) as course:
        course.order("start", lab, **{"in": starter})
        page.goto(f"{course.address}/lab/{lab}?token={course.token}")
        expect(page.locator(".CodeMirror")).to_be_visible()
        page.route("**/files", lambda route: route.abort())  # each step begins with the starter
        for at, step in enumerate(course.json("GET", f"/api/labs/{lab}")["checklist"]):
            if not step["example"]:
                continue
            (tmp_path / "progress.tsv").write_text(f"steps\t{lab}\t{'done ' * at}todo\n")
            todo = course.json("GET", f"/api/labs/{lab}?equipped=1")["todo"]
            assert todo, f"step {at + 1} has an example, but the editor marks no line for it"
            open_file(page, todo["file"].rpartition("/")[2])
            page.locator(".step-row button").nth(at).click()
            expect(region(page, "Step")).to_contain_text(f"Step {at + 1} of")
            example, text, marked = copy_example(page), text_in_editor(page), todo["line"] - 1
            for name, (cursor, begin) in positions_around(text.split("\n"), marked).items():
                page.locator(".CodeMirror").evaluate(SET_CURSOR, cursor)
                page.keyboard.press("Control+v")
                pasted = text_in_editor(page)
                print(f"step {at + 1}, {name} line {todo['line']} of {todo['file']}:\n{pasted}")
                check_paste(pasted, text, example, marked, begin)
                if todo["file"].endswith(".py"):
                    ast.parse(pasted)
                page.keyboard.press("Control+z")
                assert text_in_editor(page) == text


def with_pasted_examples(lab, language, state, new_page):
    """Returns the learner's folder."""
    page = new_page(locale="en-US", permissions=["clipboard-read", "clipboard-write"])
    page.add_init_script("localStorage.clear()")  # the page must not remember the previous step
    steps = [int(one.place.removeprefix("step")) for one in EXAMPLES if (one.lab, one.language) == (lab, language)]
    with CourseConsole(state) as course:
        course.order("start", lab, **{"in": language})
        for step in steps:
            states = " ".join(["done"] * (step - 1) + ["todo"])
            (state / "progress.tsv").write_text(f"steps\t{lab}\t{states}\n")
            page.goto(f"{course.address}/lab/{lab}?token={course.token}")
            expect(page.locator(".todo-line")).to_be_attached()
            button(page, "Step").click()
            expect(region(page, "Step")).to_contain_text(f"Step {step} of")
            before = text_in_editor(page)
            copy_example(page)
            page.locator(".CodeMirror").evaluate("(area) => area.CodeMirror.focus()")
            page.keyboard.press("Control+v")
            assert text_in_editor(page) != before
            page.keyboard.press("Control+s")
            [file] = state.glob(f"work/{lab}-*/{course.json('GET', f'/api/labs/{lab}')['todo']['file']}")
            wait_until(lambda file=file: file.read_text() == text_in_editor(page), "the save")
            expect(page.get_by_text("Saved", exact=True)).to_be_attached()
    [work] = (state / "work").glob(f"{lab}-*")
    return work


@pytest.mark.parametrize("lab, language", cases("python"))
def test_pasted_examples_in_python_pass_once_they_are_adapted(lab, language, tmp_path, new_page):
    program = with_pasted_examples(lab, language, tmp_path, new_page) / "main.py"
    text = program.read_text()
    for old, new in ADAPTATIONS[lab]:
        assert text.count(old) == 1, f"{old} in\n{text}"
        text = text.replace(old, new)
    program.write_text(text)
    _, verdict = grade(tmp_path, lab, program.parent)
    assert verdict["outcome"] == "PASS", f"{verdict['headline']}\n{text}"


@pytest.mark.long
@pytest.mark.parametrize("lab, language", cases("sh", "cpp", "go", "java", labs=[*LABS, "07", "12", "21", "30", "31"]))
def test_pasted_examples_compile(lab, language, tmp_path, new_page):
    skip_without(language if language in ("go", "java") else "")
    work = with_pasted_examples(lab, language, tmp_path, new_page)
    if language == "go":
        shutil.copytree(RUNTIME / "go", work, dirs_exist_ok=True)
    command = {
        "sh": ["sh", "-n", "run"],
        "cpp": ["c++", "-std=c++23", "-fsyntax-only", f"-I{RUNTIME / 'cpp'}", "main.cc"],
        "go": ["go", "list", "-export", "."],
        "java": ["javac", "-proc:none", "-cp", f"{nodes.libs()}/*", "Main.java"],
    }
    succeeds(*command[language], cwd=work)
