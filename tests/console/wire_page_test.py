"""The home page: it follows what a broker's clients say, and stands still while somebody reads."""

import re

from playwright.sync_api import expect

from recordings import Recording, shared_partitions


def talk_of(console):
    return console.page.get_by_role("region", name="Conversation")


def test_newcomer_sends_a_first_message_and_sees_it(console):
    console.store_hello(first_offset=0)
    console.open("/")
    page = console.page
    page.get_by_text("The same in a terminal").click()
    expect(page.get_by_text("echo 'Hello, Kafka'")).to_be_visible()
    page.get_by_label("Your message").fill("Hello, console")
    page.get_by_role("button", name="Send").click()
    expect(page.get_by_role("list", name="Records").get_by_role("listitem")).to_have_text(["offset 0Hello, console"])
    made = Recording(topic="hello")
    made.produce(["Hello, console"])
    console.send(**made.message())
    console.answers["/api/live/history"] = made.message()
    page.get_by_role("link", name="See what the server saw").click()
    expect(talk_of(console)).to_contain_text("Produce hello[0] · 1 record")
    expect(page.get_by_role("region", name="State at the cursor")).to_contain_text("Hello, console")


def test_a_long_reason_is_shown_whole(console):
    reason = "Node 2's log is behind: it ends in epoch 1, and node 3's in epoch 2. A pre-vote changes no epoch."
    made = Recording()
    made.produce(["one"])
    made.mark("Node 3 refuses node 2 a pre-vote in epoch 2", "vote", more=reason)
    console.open("/")
    expect(console.page.get_by_text("● live")).to_be_visible()
    console.send(**made.message())
    expect(talk_of(console).get_by_text(reason)).to_be_visible()
    console.page.wait_for_function("""() => {
        const reason = document.querySelector('.beat .more');
        const bottom = (element) => element.getBoundingClientRect().bottom;
        return reason.scrollWidth <= reason.clientWidth && bottom(reason) <= bottom(reason.closest('.beat'));
    }""")


def test_answer_that_comes_later_completes_its_request(console):
    made = Recording()
    made.produce(["one"])
    request, event = made.entries
    answer = {"kind": "more", "frame": request["frame"], "response": request.pop("response"),
              "response_time_us": request.pop("response_time_us")}
    console.open("/")
    expect(console.page.get_by_text("● live")).to_be_visible()
    console.send(entries=[request],
                 rows=[made.rows[0] | {"id": 0, "beat": 0, "answer": "no answer", "is_unanswered": True}])
    expect(talk_of(console)).to_contain_text("no answer")
    console.send(entries=[answer, event], rows=made.rows)
    expect(console.page.locator(".row .got")).to_have_text(["stored at 0"])


def test_a_request_that_comes_during_a_drawing_is_shown_although_none_follows(console):
    made = Recording()
    made.produce(["one"])
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    page = console.page
    expect(talk_of(console)).to_contain_text("stored at 0")
    page.evaluate("""() => {
        window.held = [];
        window.usual = requestAnimationFrame;
        requestAnimationFrame = (draw) => held.push(draw);
    }""")
    for value in ("two", "three"):
        made.wait(400)
        since = made.now
        made.produce([value])
        console.send(**made.message(since))
        page.wait_for_timeout(700)
    page.evaluate("() => { requestAnimationFrame = usual; held.forEach((draw) => draw()); }")
    expect(talk_of(console)).to_contain_text("stored at 2")


def test_page_stands_still_after_a_step_back_and_says_what_came(console):
    made = Recording()
    for number in range(3):
        made.produce([f"payment {number}"])
        made.wait(400)
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    page = console.page
    expect(page.get_by_text("● live")).to_be_visible()
    expect(page.locator(".beat.here")).to_contain_text("stored at 2")
    page.keyboard.press("ArrowLeft")
    expect(page.get_by_text("‖ held")).to_be_visible()
    held = made.entries[2]["time_us"]  # the second request
    expect(page).to_have_url(re.compile(f"/#t{held}$"))
    known = made.now
    made.produce(["later"])
    console.send(**made.message(known))
    page.get_by_role("button", name="2 new events: go to the end").click()
    expect(page.locator(".beat.here")).to_contain_text("stored at 3")
    expect(page).to_have_url(re.compile("/$"))


def test_link_to_a_moment_opens_there(console):
    made = Recording()
    for number in range(3):
        made.produce([f"payment {number}"])
        made.wait(400)
    console.answers["/api/live/history"] = made.message()
    console.open(f"/#t{made.entries[2]['time_us']}")
    expect(console.page.locator(".beat.here")).to_contain_text("stored at 1")
    expect(console.page.get_by_text("‖ held")).to_be_visible()


def test_record_links_to_the_request_that_wrote_it(console):
    made = Recording(topic="orders")
    made.produce(["a", "b"])
    made.wait(400)
    made.produce(["c"])
    console.answers["/api/live/history"] = made.message()
    console.open("/#w=orders/0/1")
    expect(console.page.locator(".beat.here")).to_contain_text("stored at 0–1")
    console.answers["/api/runs"] = {"labs": [], "runs": []}
    with console.page.expect_response("**/api/runs"):
        console.open("/runs")
    console.open("/#w=orders/0/99")
    expect(console.page.get_by_role("alert")).to_contain_text(
        "The recording does not have the request that wrote offset 99 of orders")


def test_routine_requests_do_not_displace_the_others(console):
    made = Recording()
    made.produce(["one"])
    for _ in range(3000):
        made.wait(1)
        made.exchange("ApiVersions", {}, {}, "health-check")
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    expect(console.page.get_by_text("events not shown")).to_be_visible()
    expect(talk_of(console)).to_contain_text("stored at 0")


def test_events_that_the_server_left_out_are_counted(console):
    made = Recording()
    made.produce(["one"])
    console.open("/")
    expect(console.page.get_by_text("● live")).to_be_visible()
    console.send(**made.message(), skipped=1234)
    expect(console.page.get_by_text("1,234 events not shown")).to_be_visible()


def test_events_left_out_before_the_history_came_are_counted(console):
    history = console.answers["/api/live/history"]

    def late(_):
        console.send(entries=[], skipped=1234)
        return history

    console.answers["/api/live/history"] = late
    console.open("/")
    expect(console.page.get_by_text("1,234 events not shown")).to_be_visible()


def test_row_that_grows_replaces_itself(console):
    made = Recording()
    made.produce(["one"])
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    expect(talk_of(console)).to_contain_text("stored at 0")
    made.produce(["two"])
    console.send(entries=made.entries[2:], rows=[made.rows[0] | {"frames": [1, 2], "answer": "stored at 0–1"}])
    expect(console.page.locator(".row")).to_have_text([re.compile("Produce ×2 .*stored at 0–1")])


def test_partitions_of_a_consumer_group_move_one_by_one(console):
    console.answers["/api/live/history"] = shared_partitions().message()
    console.open("/")
    expect(talk_of(console)).to_contain_text("readers: epoch 2")
    expect(talk_of(console)).to_contain_text("till gives up orders[2]")
    expect(talk_of(console)).to_contain_text("shop gets orders[2]")
    state = console.page.get_by_role("region", name="State at the cursor")
    expect(state).to_contain_text("orders 0, 1")
    console.page.keyboard.press("ArrowLeft")
    expect(state).to_contain_text("gives up orders 2")
    expect(state).to_contain_text("still at epoch 1")


def test_rebalance_of_a_classic_group_stops_every_member(console):
    made = Recording(topic="orders")
    made.heartbeat("till")  # tells whose id it is
    made.group(1, {"till": (-1, [0, 1], [])}, joined="till", kind="classic")
    made.wait(1000)
    made.exchange("JoinGroup", {"group_id": "readers", "member_id": "id-of-till",
                                "protocols": [{"name": "range", "metadata": ""}]}, None, "till")
    made.wait(1000)
    made.produce(["one"])
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    expect(console.page.get_by_role("region", name="State at the cursor")).to_contain_text("no partitions")


def test_broker_with_the_id_0_is_drawn(console):
    made = Recording()
    for node in range(2):
        made.produce(["one"])
        for entry in made.entries[-2:]:
            entry["node"] = node
        made.wait(400)
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    expect(talk_of(console)).to_contain_text("nodes 0 1")


def test_console_without_a_recording_says_how_to_get_one(console):
    console.answers["/api/console"]["live"] = False
    console.answers["/api/live/history"] = None
    console.missing.add("/api/live/history")
    console.open("/")
    expect(console.page.get_by_text("./lab tap HOST:PORT")).to_be_visible()


def test_a_deleted_topic_is_drawn_only_before_its_deletion(console):
    made = Recording(topic="former")
    made.produce(["old"])
    made.wait(400)
    made.topic, made.end = "present", 0
    made.produce(["new"])
    made.wait(400)
    refused = {"name": "present", "error_code": 29}
    made.exchange("DeleteTopics", {}, {"responses": [{"name": "former", "error_code": 0}, refused]}, verb="Delete")
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    topics = console.page.locator(".state h2", has_text="partition")
    expect(topics).to_contain_text(["present"])
    expect(topics).to_have_count(1)
    console.page.keyboard.press("ArrowLeft")
    expect(topics).to_contain_text(["former", "present"])


def test_the_newest_clients_have_the_lanes_and_keep_their_letters(console):
    made = Recording()
    for number in range(10):
        made.produce(["old"], client_id=f"client-{number}")
        made.wait(400)
    console.answers["/api/live/history"] = made.message()
    console.open("/")
    lanes = console.page.locator(".strip text.strong title")
    kept = [f"{letter} client-{number}" for number, letter in enumerate("BCDEFG", 4)]
    expect(lanes).to_have_text(["A client-3", *kept, "+ 3 other clients"])
    since = made.now
    made.produce(["new"], client_id="mine")
    console.send(**made.message(since))
    expect(lanes).to_have_text(["A mine", *kept, "+ 4 other clients"])


def test_a_learner_who_has_begun_the_path_finds_its_next_step(console):
    made = Recording()
    made.produce(["one"])
    console.answers["/api/live/history"] = made.message()
    console.answers["/api/path"]["steps"] = [
        {"kind": "lab", "id": lab, "title": f"Lab {lab}", "part": "", "address": f"/lab/{lab}", "done": lab == "01"}
        for lab in ("01", "02")
    ]
    console.answers["/api/path"]["ahead"] = [console.answers["/api/path"]["steps"][1] | {"on_path": True}]
    console.open("/")
    expect(console.page.get_by_role("link", name="Continue: Lab 02")).to_have_attribute("href", "/lab/02")
