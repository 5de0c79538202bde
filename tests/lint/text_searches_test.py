"""No decision searches the product's own sentences, except for those that text_searches.toml lists."""

import pytest

from lint.text_searches import LIST, findings
from support.folders import ROOT

CPP = "labs/console/a.cc"
JAVASCRIPT = "labs/console/page/a.mjs"
SEARCH = 'bool lost = message.contains("no leader");'
ENTRY = f'[[foreign]]\nfile = "{CPP}"\nliterals = ["no leader"]\nreason = "The output of kcat."\n'


def findings_in(root, files, listed=""):
    for name, text in (files | {LIST: listed}).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    return findings(root)


def test_the_product_has_exactly_the_listed_searches():
    problems = findings(ROOT)
    assert not problems, "\n".join(problems)


@pytest.mark.parametrize(
    ("file", "code", "literal"),
    [
        (CPP, SEARCH, "no leader"),
        ("broker/a.h", 'error->starts_with("the field ");', "the field "),
        ("protocol/a.cc", 'text.ends_with(\n    "has no "\n    "leader");', "has no leader"),
        (CPP, 'text.find(fmt::format("node {} died", id));', "node {} died"),
        (CPP, 'constexpr std::string_view words = "no leader";\nbool lost = text.contains(words);', "no leader"),
        (CPP, 'const RE2 lost(R"(no leader \\d+)");', "no leader \\d+"),
        (CPP, 'std::regex_search(text, std::regex("no leader"));', "no leader"),
        (CPP, 'has_any(line, {"lost", "no leader"});', "no leader"),
        (CPP, 'exchange.fault.text().contains("lose");', "lose"),
        (CPP, f"char quote = '\"'; int n = 10'000; auto url = \"http://a\"; {SEARCH}", "no leader"),
        (JAVASCRIPT, "message.includes('no leader');", "no leader"),
        (JAVASCRIPT, "message.startsWith(`node ${id} died`);", "node ${id} died"),
        (JAVASCRIPT, "const retriable = /NOT_LEADER|no leader/;", "NOT_LEADER|no leader"),
        (JAVASCRIPT, "const half = total / 2, lost = new RegExp('no leader');", "no leader"),
    ],
)
def test_a_planted_search_fails(tmp_path, file, code, literal):
    (finding,) = findings_in(tmp_path, {file: code})
    assert finding.startswith(f"{file} searches for '{literal}'")


@pytest.mark.parametrize(
    ("file", "code"),
    [
        (CPP, f"// {SEARCH}"),
        (CPP, 'name.ends_with(".json"); line.find(", "); fail("no leader");'),
        (JAVASCRIPT, "const mean = sum(a) / count + rest / 2; show('no leader'); /^[a-z ]+$/.test(name);"),
        ("labs/01_first_message/app/cpp/main.cc", SEARCH),
        ("labs/01_first_message/author/reference/main.cc", SEARCH),
        ("tests/a_test.cc", SEARCH),
    ],
)
def test_other_code_passes(tmp_path, file, code):
    assert findings_in(tmp_path, {file: code}) == []


def test_an_entry_allows_its_literal_only_in_its_file(tmp_path):
    (finding,) = findings_in(tmp_path, {CPP: SEARCH, "broker/a.cc": SEARCH}, ENTRY)
    assert finding.startswith("broker/a.cc searches for")


def test_an_entry_fails_when_its_search_is_gone(tmp_path):
    (finding,) = findings_in(tmp_path, {CPP: 'fail("no leader");'}, ENTRY)
    assert "no longer searches for 'no leader'" in finding


def test_an_undetected_entry_fails_when_its_literal_is_gone(tmp_path):
    listed = ENTRY + "undetected = true\n"
    assert findings_in(tmp_path, {CPP: 'says(line, "no leader");'}, listed) == []
    (finding,) = findings_in(tmp_path, {CPP: ""}, listed)
    assert "no longer searches for 'no leader'" in finding


def test_an_entry_needs_a_reason(tmp_path):
    (finding,) = findings_in(tmp_path, {CPP: SEARCH}, ENTRY.replace("The output of kcat.", ""))
    assert "needs a reason" in finding
