"""The pages of topics: messages by ranges of offsets, and what a value may be."""

import base64
import re

from playwright.sync_api import expect

from topics import Topic

MARKUP = "<script>document.title='broken'</script>"


def row_of(page, offset):
    return page.get_by_role("row").filter(
        has=page.get_by_role("button", name=str(offset), exact=True))


def test_back_shows_the_same_messages_however_much_was_written(console):
    records = [(None, f"message {number}") for number in range(120)]
    Topic("orders", [records]).serve(console)
    console.open("/t/orders")
    page = console.page
    expect(row_of(page, 119)).to_contain_text("message 119")
    page.get_by_role("link", name="older").click()
    expect(row_of(page, 69)).to_be_visible()
    expect(page).to_have_url(re.compile("/t/orders#to=0:70$"))
    records += [(None, f"message {number}") for number in range(120, 160)]
    page.get_by_role("link", name="newer").click()
    expect(row_of(page, 119)).to_be_visible()
    expect(row_of(page, 120)).to_have_count(0)
    page.go_back()
    expect(row_of(page, 69)).to_be_visible()
    expect(row_of(page, 70)).to_have_count(0)


def test_a_link_with_a_range_of_offsets_shows_that_range(console):
    Topic("orders", [[(None, f"message {number}") for number in range(120)]]).serve(console)
    console.open("/t/orders#0:20-22")
    expect(console.page.locator("td.wide")).to_have_text(["message 21", "message 20"])


def test_offsets_of_a_compacted_topic_are_not_called_records(console):
    topic = Topic("addresses", [[("ann", "Bern")] * 4])
    compacted = topic.details()
    compacted["partitions"][0] |= {"end": 8, "stable": 8}
    topic.serve(console)
    console.answers["/api/topics/addresses"] = compacted
    console.answers["/api/topics"] = {"topics": [
        {"name": "addresses", "internal": False, "partitions": 1, "replication_factor": 1, "records": 8, "size_bytes": 1}]}
    console.open("/t")
    page = console.page
    expect(page.get_by_role("columnheader")).to_have_text(["Topic", "Partitions", "Replicas", "Offsets", "Size"])
    page.get_by_role("link", name="addresses").click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("1 partition · 8 offsets")


def test_null_is_not_empty_and_bytes_are_shown_as_wanted(console):
    eight = {"base64": base64.b64encode((-7).to_bytes(8, "big", signed=True)).decode(), "size": 8}
    Topic("orders", [[("k", None), ("k", ""), ("k", eight), ("k", '{"a":{"b":1}}')]]).serve(console)
    console.open("/t/orders")
    page = console.page
    expect(row_of(page, 0)).to_contain_text("null")
    expect(row_of(page, 1)).to_contain_text("empty")
    expect(row_of(page, 2)).to_contain_text("ff ff ff ff ff ff ff f9")
    page.get_by_role("button", name="Integer").click()
    expect(row_of(page, 2)).to_contain_text("-7")
    page.get_by_role("button", name="JSON").click()
    expect(row_of(page, 3)).to_contain_text('{ "a": { "b": 1 } }')
    expect(page).to_have_url(re.compile("view=json"))


def test_json_that_is_nested_too_deeply_is_shown_as_text(console):
    Topic("orders", [[]]).serve(console)
    console.open("/t/orders")
    kinds = console.page.evaluate("""async () => {
      const { shown } = await import('/model/preview.mjs');
      return [1000, 1001, 200000].map((n) => shown({ text: '['.repeat(n) + ']'.repeat(n) }, 'json').kind);
    }""")
    assert kinds == ["json", "text", "text"]


def test_whole_value_is_loaded_when_a_message_is_opened(console):
    cut = {"text": "x" * 1024, "size": 3000, "cut": True}
    Topic("orders", [[("k", cut)]]).serve(console)
    console.answers["/api/topics/orders/records/0/0/value"] = b"x" * 2990 + b"the end..."
    console.open("/t/orders")
    console.page.get_by_role("button", name="0", exact=True).click()
    expect(console.page.get_by_text("the end...")).to_be_visible()
    expect(console.page.get_by_role("link", name="Download 3.0 KB")).to_be_visible()


def test_offset_in_the_address_opens_its_message(console):
    Topic("orders", [[(None, f"message {number}", {"headers": [
        {"key": "trace", "value": {"text": f"t{number}", "size": 2}}]}) for number in range(200)]]
    ).serve(console)
    console.open("/t/orders/0/142")
    expect(row_of(console.page, 142)).to_have_class(re.compile("chosen"))
    expect(console.page.get_by_text("t142")).to_be_visible()
    expect(row_of(console.page, 143)).to_have_count(0)


def test_search_by_text_or_json_path(console):
    Topic("orders", [[(None, "apple"), (None, "pear"), (None, "apple pie")]]).serve(console)
    console.open("/t/orders")
    page = console.page
    expect(row_of(page, 2)).to_be_visible()
    page.keyboard.press("/")
    page.keyboard.type("apple")
    page.keyboard.press("Enter")
    expect(page.get_by_text("2 matches in 3 messages")).to_be_visible()
    expect(page).to_have_url(re.compile(r"find=apple"))
    page.get_by_role("searchbox").fill("$.customer.id = 7")
    with page.expect_response(lambda response: "path=%24.customer.id&equals=7" in response.url):
        page.keyboard.press("Enter")
    expect(page).to_have_url(re.compile("find=%24.customer.id"))
    expect(page.get_by_text("matches in").first).to_be_visible()


def test_message_that_comes_appears_at_the_top(console):
    records = [(None, "first")]
    Topic("orders", [records]).serve(console)
    console.open("/t/orders")
    expect(row_of(console.page, 0)).to_be_visible()
    records.append((None, "second"))
    expect(row_of(console.page, 1)).to_contain_text("second")


def test_search_box_keeps_its_text_when_a_message_comes(console):
    records = [(None, "first")]
    Topic("orders", [records]).serve(console)
    console.open("/t/orders")
    expect(row_of(console.page, 0)).to_be_visible()
    console.page.get_by_role("searchbox").fill("app")
    records.append((None, "second"))
    expect(row_of(console.page, 1)).to_contain_text("second")
    expect(console.page.get_by_role("searchbox")).to_have_value("app")


def test_markup_stays_text(console):
    Topic("orders", [[(MARKUP, MARKUP, {"headers": [
        {"key": MARKUP, "value": {"text": MARKUP, "size": 40}}]})]]).serve(console)
    console.answers["/api/topics"] = {"topics": [
        {"name": MARKUP, "partitions": 1, "replication_factor": 1, "records": 1, "size_bytes": 1,
         "internal": False}]}
    console.open("/t/orders/0/0")
    expect(console.page.get_by_text(MARKUP)).to_have_count(8)  # key and value in the picture, in short and whole; a header
    console.open("/t")
    expect(console.page.get_by_role("link", name=MARKUP)).to_be_visible()
    assert "broken" not in console.page.title()


def test_three_thousand_topics_are_a_short_table(console):
    console.answers["/api/topics"] = {"topics": [
        {"name": f"topic-{number:04}", "partitions": 1, "replication_factor": 1, "records": 0,
         "size_bytes": 0, "internal": False} for number in range(3000)]}
    console.open("/t")
    page = console.page
    expect(page.get_by_role("link", name="topic-0000")).to_be_visible()
    assert page.get_by_role("row").count() < 100
    page.keyboard.press("/")
    page.keyboard.type("-2999")
    expect(page.get_by_role("link", name="topic-2999")).to_be_visible()
    expect(page).to_have_url(re.compile("/t[?]name=-2999$"))


def test_read_only_console_offers_no_writes(console):
    Topic("orders", [[(None, "first")]]).serve(console)
    console.answers["/api/console"]["read_only"] = True
    console.open("/t/orders")
    expect(console.page.get_by_text("read-only")).to_be_visible()
    expect(console.page.get_by_role("button", name="Send a message")).to_have_count(0)
    expect(console.page.get_by_role("button", name="Delete the topic")).to_have_count(0)


def test_message_is_sent_with_null_as_a_choice_of_its_own(console):
    Topic("orders", [[(None, "first")]]).serve(console)
    records = console.answers["/api/topics/orders/records"]
    console.open("/t/orders")
    page = console.page
    page.get_by_role("button", name="Send a message").click()
    page.get_by_role("textbox", name="Value").fill("new")
    page.get_by_role("textbox", name="Headers").fill("trace: 7")
    console.answers["/api/topics/orders/records"] = lambda query: (
        records(query) if query else {"partition": 0, "offset": 0})
    page.get_by_role("button", name="Send", exact=True).click()
    expect(page).to_have_url(re.compile("/t/orders/0/0$"))
    sent = next(body for method, _, body in console.asked if method == "POST")
    assert '"key":null' in sent and '"value":"new"' in sent and '"headers":[{"key":"trace","value":"7"}]' in sent


def test_the_page_follows_the_recording_only_when_it_has_its_data(console):
    Topic("orders", [[(None, "message 0")]]).serve(console)
    console.page.add_init_script("""
      const answered = [];
      const { fetch } = window;
      window.fetch = (path, options) => fetch(path, options).finally(() => answered.push(path.split('?')[0]));
      window.answeredFirst = new Promise((done) => {
        window.WebSocket = class { constructor() { done([...answered]); } close() {} };
      });""")
    console.open("/t/orders")
    assert {"/api/topics/orders/records", "/api/topics/orders/log"} <= set(console.page.evaluate("answeredFirst"))
