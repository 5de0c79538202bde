"""The routes by which the console's page edits a learner's files: who may, where, and over what."""

import json
import os
import shutil
import socket

import pytest

from support.course_console import CourseConsole

FILES = "/api/labs/01/files"


@pytest.fixture
def course(tmp_path):
    with CourseConsole(tmp_path) as console:
        console.order("start")
        yield console


def ask(course, method, body=None, status=200):
    answer = course.ask(method, FILES, body, Authorization=f"Bearer {course.token}")
    assert answer.status == status, answer.body
    return json.loads(answer.body)


def files(course):
    return {file["name"]: file for file in ask(course, "GET")["files"]}


def save(course, name, text, status=200, version=None):
    version = files(course).get(name, {}).get("version", "") if version is None else version
    return ask(course, "POST", {"name": name, "text": text, "version": version}, status)


def test_without_the_token_no_file_is_read_or_written(course):
    before = files(course)
    change = {"name": "run", "text": "changed", "version": before["run"]["version"]}
    for proof in ("", "Bearer ", "Bearer guess", f"Bearer {course.token[:-1]}", course.token):
        assert course.ask("GET", FILES, Authorization=proof).status == 401
        assert course.ask("POST", FILES, change, Authorization=proof).status == 401
    assert course.ask("POST", FILES, change, Authorization=f"Bearer {course.token}", Origin="http://x").status == 403
    assert files(course) == before
    assert (course.state / "console/token").stat().st_mode & 0o077 == 0
    assert course.token.encode() not in course.ask("GET", "/api/console").body


def test_an_earlier_token_counts_only_for_the_same_state_and_key(tmp_path):
    def status_in(state, token, *options):
        with CourseConsole(state, *options) as course:
            assert course.token != token
            return course.ask("GET", FILES, Authorization=f"Bearer {token}").status

    with CourseConsole(tmp_path) as course:
        course.order("start")
        earlier = course.token
    assert (tmp_path / "console/key").stat().st_mode & 0o077 == 0
    assert status_in(tmp_path, earlier) == 200
    assert status_in(tmp_path, earlier[::-1]) == 401
    assert status_in(tmp_path, earlier, "--address", "0.0.0.0") == 401
    assert status_in(tmp_path / "other", earlier) == 401
    (tmp_path / "console/key").unlink()
    assert status_in(tmp_path, earlier) == 401


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can make a socket of another user")
def test_another_user_cannot_edit_with_an_earlier_token(tmp_path):
    def status_for_nobody(course, token):
        with socket.socket() as connection:
            os.fchown(connection.fileno(), 65534, -1)  # the kernel names this user as the socket's owner
            connection.connect(("127.0.0.1", course.port))
            head = f"GET {FILES} HTTP/1.1\r\nHost: {course.host}\r\nAuthorization: Bearer {token}\r\n\r\n"
            connection.sendall(head.encode())
            with connection.makefile("rb") as response:
                return int(response.readline().split()[1])

    with CourseConsole(tmp_path) as course:
        course.order("start")
        earlier = course.token
    with CourseConsole(tmp_path) as course:
        assert status_for_nobody(course, earlier) == 401
        assert status_for_nobody(course, course.token) == 200  # as through a port that another user forwards


@pytest.mark.parametrize("option, status", [("--read-only", 403), ("--no-token", 401)])
def test_a_console_that_only_shows_or_has_no_token_edits_nothing(option, status, tmp_path):
    with CourseConsole(tmp_path, option) as course:
        save(course, "run", "changed", status, version="")


def test_a_save_keeps_the_mode_and_every_byte(course):
    text = "\ufeff#!/bin/sh\r\necho 'Привет <b>'\r\n"
    version = save(course, "run", text)["version"]
    assert (course.folder / "run").read_bytes() == text.encode() and os.access(course.folder / "run", os.X_OK)
    assert files(course) == {"run": {"name": "run", "text": text, "version": version}}
    assert sorted(file.name for file in course.folder.iterdir()) == ["README.md", "run"]


def test_what_another_editor_saved_or_deleted_is_not_overwritten(course):
    version = files(course)["run"]["version"]
    (course.folder / "run").write_text("theirs")
    for began_from in (version, ""):
        save(course, "run", "mine", 409, began_from)
    assert (course.folder / "run").read_text() == "theirs"
    (course.folder / "run").unlink()
    save(course, "run", "mine", 409, version)


def test_nothing_outside_the_folder_is_read_or_written(course):
    outside = course.state / "outside"
    outside.write_text("private")
    (course.folder / "link").symlink_to(outside)
    (course.folder / "dangling").symlink_to(course.state / "new")
    (course.folder / "up").symlink_to(course.state)
    os.mkfifo(course.folder / "pipe")
    assert "private" not in json.dumps(files(course))
    for name in ("link", "dangling", "pipe", "up", "up/outside", "../../outside", str(outside), "..", "", "a\0b"):
        save(course, name, "changed", 403)
    os.link(outside, course.folder / "hard")
    save(course, "hard", "changed")
    assert outside.read_text() == "private" and not (course.state / "new").exists()


def test_sources_in_subfolders_are_edited_and_build_outputs_are_left_out(course):
    sources = ["src/main/java/build/App.java", "shop/orders.py"]
    for name in [*sources, "target/a.txt", "node_modules/a/a.js", ".git/config", "env/pyvenv.cfg", "stages/01.md"]:
        save(course, name, "old")
    assert sorted(files(course)) == sorted(["run", *sources])
    save(course, sources[0], "new")
    assert (course.folder / sources[0]).read_text() == "new"
    version = files(course)["shop/orders.py"]["version"]
    shutil.rmtree(course.folder / "shop")
    save(course, "shop/orders.py", "mine", 409, version)


def test_no_path_leaves_the_folder_from_a_subfolder(course):
    (course.state / "outside").write_text("private")
    (course.folder / "src").mkdir()
    (course.folder / "src/up").symlink_to(course.state)
    (course.folder / "src/link").symlink_to(course.state / "outside")
    assert "private" not in json.dumps(files(course))
    for name in ("src/link", "src/up/outside", "src/up/new/a", "src/../../a", "src//a", "src/", "src", "run/a"):
        save(course, name, "changed", 403)
    assert (course.state / "outside").read_text() == "private" and not (course.state / "new").exists()


def test_past_a_limit_the_reason_is_named(course):
    (course.folder / "large").write_text("x" * (256 * 1024 + 1))
    (course.folder / "latin1").write_bytes(b"caf\xe9")
    listed = files(course)
    assert "256 KiB" in listed["large"]["why_not"] and "UTF-8" in listed["latin1"]["why_not"]
    assert "256 KiB" in save(course, "run", "x" * (256 * 1024 + 1), 413)["error"]
    save(course, "latin1", "changed", 403)
    save(course, "run", "x" * 256 * 1024)
    for number in range(40):
        (course.folder / f"more{number}").touch()
    assert ask(course, "GET")["omitted"] == 3


def test_a_file_is_renamed_or_deleted_only_in_the_version_that_the_page_has(course):
    def delete(name, version, **headers):
        headers = {"Authorization": f"Bearer {course.token}"} | headers
        return course.ask("DELETE", f"{FILES}?name={name}&version={version}", **headers).status

    old = save(course, "mine.txt", "old")["version"]
    new = save(course, "mine.txt", "new")["version"]
    before = files(course)
    for name, version, status in (("other.txt", old, 409), ("run", new, 409), ("../out.txt", new, 403)):
        ask(course, "POST", {"name": "mine.txt", "version": version, "new_name": name}, status)
    assert [delete("mine.txt", old), delete("mine.txt", ""), delete("absent.txt", "")] == [409, 409, 404]
    assert delete("mine.txt", new, Authorization="") == 401
    assert files(course) == before

    ask(course, "POST", {"name": "mine.txt", "version": new, "new_name": "notes/mine.txt"})
    assert files(course)["notes/mine.txt"]["text"] == "new"
    assert delete("notes/mine.txt", new) == 200
    assert files(course).keys() == before.keys() - {"mine.txt"}
