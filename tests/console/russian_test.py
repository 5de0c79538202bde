"""A Russian reader finds no English label. This finds the texts that bypass the catalog."""

import itertools
import re

import pytest
from experiment_page import SLOW, button, picture, walk_to_end
from playwright.sync_api import expect
from real_console import lab_command, three_nodes
from recordings import Recording

from support.consoles import Requests

# Commands, names from the cluster, and the terminal's lines are marked as such.
TEXTS = """() => {
  const skipped = 'code, pre, kbd, noscript, option[lang], [translate=no], body [lang=en]';
  return [...document.querySelectorAll('body *')].filter((element) => !element.closest(skipped)).flatMap((element) => [
    ...[...element.childNodes].filter(({ nodeType }) => nodeType === Node.TEXT_NODE).map(({ data }) => data),
    ...['title', 'aria-label', 'placeholder'].map((name) => element.getAttribute(name) ?? ''),
  ]).concat(document.title);
}"""
# Names, and the terms that the Russian glossary keeps.
NAMES = re.compile(
    r"\./lab [\w -]+|Hello, Kafka|high watermark|\w+-(orders|receipts)[\w-]*|acks(=\w+)?|pre-vote|no-ops?|(un)?fence"
    r"|\b(heartbeat|kraftlab|Apache|Kafka|Python|Java|Go|ACL|ISR|ID|Fetch|all|packing|hello|__consumer_offsets|customers|shop)\b"
    r"|\b(Produce|JSON|Hex|null|classic|range|Stable|Empty|\w+Rebalance|consumer-\w[\w-]*)\b|[\w.]+(\.id|=[\w-]+)"
    r"|\b(try-[\w-]+|kcat|librdkafka)\b|^((ann|bob|joe|eve): \w+|commit|abort)$",
    re.I,
)


def assert_russian(page, name):
    picture(page, f"ru-{name}")
    assert sorted({text for text in page.evaluate(TEXTS) if re.search("[A-Za-z]{2}", NAMES.sub("", text))}) == []


@pytest.mark.parametrize("address", ["/", "/experiments", "/schemas"])
def test_the_header_fits_800_pixels(address, console):
    made = Recording()
    made.produce(["one"])
    console.answers["/api/live/history"] = made.message()
    console.answers["/api/console"] |= {"language": "ru", "read_only": address == "/schemas"}
    console.answers["/api/diagnoses"]["clients"] = [{"count": 25}]
    page = console.page
    page.set_viewport_size({"width": 800, "height": 700})
    console.open(address)
    expect(page.get_by_role("banner")).to_contain_text("25 клиентов")
    assert page.evaluate("document.documentElement.scrollWidth") == 800
    assert page.locator("header .about").evaluate("(about) => about.scrollWidth <= about.clientWidth")
    picture(page, f"ru-header-{address[1:]}")


@pytest.mark.timeout(600)
def test_the_pages_have_no_english_label(tmp_path, new_page):
    page = new_page(locale="en-US")
    with three_nodes(tmp_path) as console:
        page.goto(f"{console.address}/start")
        page.get_by_label("Language of the texts").select_option("ru")
        button(page, "Отправить").click()
        expect(page.get_by_role("listitem").filter(has_text="смещение 0")).to_be_visible()
        assert_russian(page, "start")
        page.get_by_role("link", name="Курс", exact=True).click()
        expect(page.get_by_role("heading", name="Запись и чтение")).to_be_visible()
        # The labs' titles come in another response than the labels.
        expect(page.get_by_role("main")).to_contain_text("Продюсер и консьюмер")
        assert_russian(page, "course")
        page.get_by_role("link", name="Все эксперименты").click()
        expect(page.get_by_role("link", name="Отказ лидера")).to_be_visible()
        assert_russian(page, "experiments")

        page.get_by_role("link", name="Как группа делит работу").click()
        for name in ("Начать эксперимент", "Пропустить вопрос"):
            button(page, name).click(**SLOW)
        expect(button(page, "Добавить консьюмер D")).to_be_visible(**SLOW)
        assert_russian(page, "groups")
        Requests(console.address).json("POST", "/api/experiment/kill", {"consumer": "B"})
        expect(page.get_by_role("main")).to_contain_text("Консьюмер B остановлен")
        assert_russian(page, "interrupted")
        group = Requests(console.address).json("GET", "/api/experiment")["groups"][0]["id"]
        for address, words in [("t", "hello"), ("t/hello", "Смещение"), ("groups", group), (f"groups/{group}", "Хост")]:
            page.goto(f"{console.address}/{address}")
            expect(page.get_by_role("main")).to_contain_text(words)
            assert_russian(page, address.replace("/", "-"))
        Requests(console.address).json("POST", "/api/experiment/finish", {})

        page.goto(f"{console.address}/cluster?experiment")
        expect(page.get_by_role("figure")).to_contain_text("фолловер")
        assert_russian(page, "leader-terms")
        page.goto(f"{console.address}/cluster")
        button(page, "Запустить покупателей").click()
        button(page, "Остановить покупателей").click()
        expect(page.get_by_role("region", name="Покупатели")).to_contain_text("прочитал каждый", **SLOW)
        lab_command(tmp_path, "cluster", "kill", 1)
        expect(page.get_by_role("region", name="Узел 1")).to_contain_text("не работает")
        assert_russian(page, "cluster")

        page.goto(f"{console.address}/quorum")
        expect(page.get_by_role("list", name="Что произошло")).to_contain_text("голосует за узел")
        assert_russian(page, "quorum")


@pytest.mark.timeout(600)
def test_the_experiments_on_a_log_have_no_english_label(tmp_path, new_page):
    page = new_page(locale="en-US", viewport={"width": 800, "height": 800})
    screens = itertools.count()
    with three_nodes(tmp_path) as console:
        page.goto(f"{console.address}/experiments")
        page.get_by_label("Language of the texts").select_option("ru")
        for name in ("partitions", "retention", "delivery"):
            page.goto(f"{console.address}/experiments/{name}")
            walk_to_end(page, lambda: assert_russian(page, f"log-{next(screens)}"))
            page.locator(".in-terminal summary").click()
            expect(page.locator(".in-terminal pre")).to_be_visible()
            assert_russian(page, f"{name}-task")
