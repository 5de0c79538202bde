"""The blue buttons of each path, with stored passes in place of the work. whole_path_test.py does the work too."""

import re

import pytest
from experiment_page import picture
from lab_page import click_blue_button
from playwright.sync_api import expect

from support.course_console import CourseConsole
from support.course_paths import STEPS, TITLES, store_progress

CHOSEN_DRILLS = {"first-drill": "drill-oslo", "second-drill": "drill-cairo"}


@pytest.mark.parametrize("path", STEPS)
def test_the_blue_buttons_lead_through_each_step_to_the_last_page(path, tmp_path, new_page):
    steps, events, trouble = STEPS[path], [path], []
    store_progress(tmp_path, events)
    with CourseConsole(tmp_path) as course:
        page = new_page(locale="en-US")
        page.on("pageerror", lambda error: trouble.append(str(error)))
        page.goto(f"{course.address}/course?token={course.token}")
        picture(page, f"course-{path}")
        click_blue_button(page, re.compile("^Start: "))
        for at, step in enumerate(steps, 1):
            position = page.get_by_role("banner").get_by_role("link", name=f"{at} of {len(steps)}")
            expect(position).to_be_visible()
            if step in CHOSEN_DRILLS:
                click_blue_button(page, re.compile("^Take the drill "))
                expect(page).to_have_url(f"{course.address}/{CHOSEN_DRILLS[step].replace('-', '/')}")
                expect(page.get_by_role("main")).to_contain_text("You are on call")
            elif step.isdigit():
                click_blue_button(page, "Start the lab")
                expect(page.locator(".CodeMirror")).to_be_visible()
            events.append(CHOSEN_DRILLS.get(step, step))
            store_progress(tmp_path, events)
            if step.endswith("-experiment"):  # its own blue button appears only at its end, which needs a broker
                position.click()
                expect(page.get_by_role("main")).to_contain_text(f"{at} of {len(steps)} done")
            else:
                page.reload()
            click_blue_button(page, re.compile("^(Next|Continue): " if at < len(steps) else "^See what you can do now"))
        expect(page.get_by_role("heading", level=1)).to_have_text(f"You have finished “{TITLES[path]}”")
        skills = page.get_by_role("list", name="What you can do now").get_by_role("listitem")
        expect(skills).to_have_count(len(set(steps) - {"first-drill"}))
        others = page.get_by_role("region", name="Other paths").get_by_role("link")
        expect(others).to_have_count(len(STEPS) - 1)
        picture(page, f"end-{path}")
    assert trouble == []
