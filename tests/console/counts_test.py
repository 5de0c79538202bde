"""A number that is only a bound is not shown as a count."""

from cluster_answers import cluster, node
from fake_console import FakeConsole
from playwright.sync_api import expect
from recordings import Recording


def test_a_fetch_shows_its_bytes_because_only_its_first_batch_is_recorded(console: FakeConsole) -> None:
    made = Recording()
    asked = {"partition": 0, "fetch_offset": 0}
    got = {"partition_index": 0, "high_watermark": 9, "records": 700, "batches": [{"base_offset": 0, "count": 2}]}
    made.exchange(
        "Fetch",
        {"topics": [{"topic": "payments", "partitions": [asked]}]},
        {"responses": [{"topic": "payments", "partitions": [got]}]},
        object="payments[0]",
    )
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    expect(console.page.locator(".fact-list > span")).to_have_text(["from offset 0", "bytes 700", "high watermark 9"])


def test_the_longest_list_of_runs_says_that_it_is_cut(console: FakeConsole) -> None:
    run = {"lab": "01", "outcome": "PASS", "time_ms": 1_790_000_000_000, "seed": 7}
    console.answers["/api/runs"] = {"labs": [], "runs": [run | {"id": f"01-{number}"} for number in range(200)]}
    console.open("/runs")
    expect(console.page.locator("h1 small")).to_have_text("the latest 200")


def test_a_separate_controller_is_counted_and_described_as_a_node(console: FakeConsole) -> None:
    quorum = {"leader": 3, "epoch": 1, "observers": [], "voters": [{"id": 3, "host": "controller", "port": 9093}]}
    console.answers["/api/cluster"] = cluster(node(1), node(2), commands=False, links=[], quorum=quorum)
    console.open("/cluster")
    expect(console.page.get_by_role("heading", level=1)).to_contain_text("3 nodes")
    expect(console.page.get_by_role("region", name="Node 3")).to_contain_text("✓ running · controller:9093")


def test_the_summary_of_the_diagnoses_shows_code_without_backticks(console: FakeConsole) -> None:
    console.answers["/api/diagnoses"] |= {"summary": "The summaries leave out 1 client: `shop`."}
    console.open("/diagnoses")
    expect(console.page.get_by_role("main").locator("code")).to_have_text("shop")
