"""Every form of the console's page, and how a person fills it in. forms_test.py visits each of them."""

from dataclasses import dataclass, field

from cluster_answers import cluster, node
from drill_page_test import DRILLS, RUNNING


@dataclass(frozen=True)
class Form:
    module: str  # The module below labs/console/page that draws it.
    address: str
    keys: dict[str, str]  # For each field's selector, what the person types. Enter is pressed in the last field.
    refresh: str  # A pattern of the request that the page repeats.
    opens: tuple[str, ...] = ()  # The buttons that lead to the form.
    button: str = ""  # A filter and a field that saves itself have no button.
    request: str = ""  # A pattern of the method and the address that the form sends.
    is_form: bool = True  # Whether it is a <form> element, which Enter submits.
    answers: dict[str, object] = field(default_factory=dict)  # They replace the real console's responses.


TIME = "01022026\t031500A"
TOPIC, SETTINGS, GROUP = "/t/orders", "/t/orders/config", "/groups/billing"
IN_A_CLUSTER: dict[str, object] = {"/api/cluster": cluster(node(1), node(2), node(3), node(4), node(5))}
IN_A_DRILL: dict[str, object] = {
    "/api/drills": DRILLS,
    "/api/drill": RUNNING,
    "/api/drill/services/shipping/settings": {"settings": [{"name": "acks", "value": "all"}], "needs_restart": False},
}
ON_LAB_PAGE = "/api/diagnoses"

FORMS = {
    "first-message": Form(
        "places/start", "/start", {"[name=text]": "my words"}, r"/topics\?names", (), "Send", "POST .*/api/topics"
    ),
    "create-topic": Form(
        "places/topics",
        "/t",
        {"[name=partitions]": "6", "[name=replicas]": "2", "[name=name]": "parcels"},
        "/api/topics$",
        ("Create a topic",),
        "Create",
        "POST .*/api/topics",
    ),
    "find-topic": Form("places/topics", "/t", {"[type=search]": "orde"}, "/api/topics$", is_form=False),
    "send": Form(
        "parts/send_form",
        TOPIC,
        {"[name=partition]": "1", "[name=value]": "two\nlines", "[name=headers]": "a: b", "[name=key]": "ann"},
        "/log",
        ("Send a message",),
        "Send",
        "POST .*/records",
    ),
    "offset": Form("places/topic", TOPIC, {"[name=offset]": "1"}, "/log", (), "Go", "GET .*/records.*to=2"),
    "time": Form("places/topic", TOPIC, {"[name=time]": TIME}, "/log", (), "Go", "GET .*/records.*at_ms"),
    "search": Form("places/topic", TOPIC, {"[name=find]": "tea"}, "/log", (), "Find", "GET .*/records.*contains"),
    "setting": Form(
        "places/topic_config",
        SETTINGS,
        {"[name=wanted]": "86400000"},
        "/config",
        ("Edit segment.ms",),
        "Save",
        "POST .*/config",
    ),
    "add-partitions": Form(
        "places/topic_config",
        SETTINGS,
        {"[name=wanted]": "12"},
        "/config",
        ("Add partitions",),
        "Add",
        "POST .*/partitions",
    ),
    "find-setting": Form("places/topic_config", SETTINGS, {"[type=search]": "segm"}, "/config", is_form=False),
    "set-offset": Form("places/groups", GROUP, {"[name=offset]": "2"}, "/api/groups/", (), "Set", "POST .*/offsets"),
    "reset-group": Form(
        "parts/group_reset",
        GROUP,
        {"[name=to]": "to a t", "[name=time]": TIME},
        "/api/groups/",
        (),
        "Preview",
        "GET .*/reset",
    ),
    "find-partition": Form("places/cluster", "/cluster", {"[type=search]": "orde"}, "/api/customers", is_form=False),
    "cut-link": Form(
        "cluster/orders",
        "/cluster",
        {"[name=link]": "2"},
        "/api/customers",
        (),
        "Cut",
        "POST .*/cluster/cut",
        answers=IN_A_CLUSTER,
    ),
    "customers": Form(
        "cluster/customers",
        "/cluster",
        {"label:has-text('acks') select": "0"},
        "/api/customers",
        (),
        "Start customers",
        "POST .*/customers/start",
        is_form=False,
    ),
    "group-experiment": Form(
        "places/experiment",
        "/experiment",
        {"label:has-text('Partitions') select": "5"},
        "/api/experiment",
        (),
        "Start your own run",
        "POST .*/experiment/start",
        is_form=False,
    ),
    "log-experiment": Form(
        "places/log_experiment",
        "/experiments/partitions",
        {"label:has-text('Key') input": "eve", "label:has-text('Value') input": "figs"},
        r"/topics\?names",
        ("Create a topic for your own ideas",),
        "Send",
        "POST .*/records",
    ),
    "service-settings": Form(
        "drills/services",
        "/drill",
        {"[name=acks]": "1"},
        r"/api/drill\?",
        ("Settings",),
        "Save",
        "POST .*/settings",
        answers=IN_A_DRILL,
    ),
    "start-lab": Form(
        "course/panels",
        "/lab/02",
        {"[name=starter]:checked": " "},
        ON_LAB_PAGE,
        ("Change it",),
        "Start the lab",
        "POST .*/start",
    ),
    "answers": Form(
        "course/answers_form",
        "/lab/15",
        {".question fieldset > input": "none of them"},
        ON_LAB_PAGE,
        ("Go to step 1",),
        is_form=False,
    ),
    "editor": Form("course/code_area", "/lab/15", {".CodeMirror textarea": "# a comment"}, ON_LAB_PAGE, is_form=False),
}

# These controls act at once, and hold nothing that a person could lose.
WITHOUT_TYPING = {
    "help": "a dialog's Close button",
    "parts/language_menu": "the choice of the language, which each test uses",
    "places/course": "the choice of the programming language",
    "places/runs": "the choice of a file",
    "course/lab_bar": "the box that grades on each save",
    "course/run_picture": "the slider of a picture",
}

# One <form> in these modules draws several of the forms above.
FORM_ELEMENTS = {"places/topic": 1, "places/topic_config": 1, "help": 1}
