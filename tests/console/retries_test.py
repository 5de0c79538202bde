"""The page repeats a request because of the error's code, whatever the message says."""

import pytest
from fake_console import FakeConsole

ASK = """async () => {
  const [{ patiently }, { get }] = await Promise.all([import('/live_log.mjs'), import('/api.mjs')]);
  return patiently(() => get('/api/probe')).catch((error) => error.message);
}"""


@pytest.mark.parametrize(
    ("refusal", "result"),
    [
        ({"error": "any words", "code": "LEADER_NOT_AVAILABLE"}, "second response"),
        ({"error": "topic NOT_LEADER is invalid", "code": "INVALID_TOPIC_EXCEPTION"}, "topic NOT_LEADER is invalid"),
        ({"error": "there is no leader"}, "there is no leader"),
    ],
)
def test_only_the_code_decides_on_a_retry(new_page, refusal, result):
    console = FakeConsole(new_page())
    responses = [{"status": 503, "json": refusal}, {"json": "second response"}]
    console.page.route("**/api/probe", lambda route: route.fulfill(**responses.pop(0)))
    console.open("/schemas")
    assert console.page.evaluate(ASK) == result
