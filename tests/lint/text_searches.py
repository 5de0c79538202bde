"""Finds searches for words in the product's C++ and JavaScript, and compares them with text_searches.toml.

A decision that searches one of the product's own sentences breaks when somebody rewords that sentence.
A search is a call such as contains() or includes() with a literal, or a regular expression.
It counts if its literal has a word beside a space. This is a heuristic: it does not follow variables,
except for a constant of the same file.
"""

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

LIST = "tests/lint/text_searches.toml"
FOLDERS = ("broker", "protocol", "labs")
LEARNERS_CODE = re.compile(r"labs/[^/]+/(app|author)/")
CPP_SUFFIXES = (".cc", ".cpp", ".h", ".hpp")
JAVASCRIPT_SUFFIXES = (".js", ".mjs", ".cjs")

COMMENT = r"//[^\n]*|/\*[\s\S]*?\*/"
STRING = r'"(?:[^"\\\n]|\\.)*"'
CPP_TOKEN = re.compile(
    rf"""{COMMENT}|'(?:[^'\\\n]|\\\w*.?)'|R"(?P<tag>\w*)\([\s\S]*?\)(?P=tag)"|{STRING}(?:\s*{STRING})*"""
)
# A slash starts a regular expression where a value must follow. After a value, it divides.
REGEX = r"(?:[(,=:?!&|\[>]|\breturn)\s*(?P<regex>/(?![/*])(?:\[(?:[^\]\\\n]|\\.)*\]|[^/\\\[\n]|\\.)+/)"
JAVASCRIPT_TOKEN = re.compile(rf"""{COMMENT}|{STRING}|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\[\s\S])*`|{REGEX}""")

METHODS = (
    "contains|starts_with|ends_with|find|rfind|includes|startsWith|endsWith|indexOf|lastIndexOf"
    "|search|match|matchAll|replace|replaceAll|split"
)
# The text before a literal that is searched for.
SEARCH = re.compile(
    rf"(?:(?:\.|->)(?:{METHODS})\(|\b(?:RegExp|regex|RE2)(?: \w+)?[({{]"
    rf"|\b(?:strstr|wait_for_text|RE2::\w+)\([^,;]+,|\bhas_any\([^,;]+,\s*\{{(?:\s*{STRING},)*)"
    r"\s*(?:(?:fmt::format|std::string|std::string_view)\(\s*)?\Z"
)
# The text of a fault is only for showing, so a search for a single word in it counts, too.
FAULT_SEARCH = re.compile(rf"\bfault(?:\.|->)text\(\)\.(?:{METHODS})\(\s*({STRING})")
CONSTANT = re.compile(r"\bconst(?:expr)?\b[^;=(){}]*?(\w+)\s*=\s*\Z")
NOT_WORDS = re.compile(r"\\p\{\w+\}|\\.|\[[^\]]*\]|\$?\{[^}]*\}")  # escapes, character classes and placeholders
WORD_BESIDE_SPACE = re.compile(r"[A-Za-z]{2}[:,.)]? | [(<]?[A-Za-z]{2}")
CONTEXT = 200  # characters before a literal, which must hold the call


@dataclass(frozen=True, order=True)
class Search:
    file: str
    literal: str


def content_of(token: str) -> str:
    """Returns a literal as the source spells it, without its quotes. Adjacent C++ strings are joined."""
    if token.startswith('R"'):
        return token[token.index("(") + 1 : token.rindex(")")]
    if token.startswith('"'):
        return "".join(part[1:-1] for part in re.findall(STRING, token))
    return token[1:-1]


def is_searched_for(code: str, at: int) -> bool:
    """Whether the literal at this position is an argument of a search, directly or as a constant."""
    before = code[max(at - CONTEXT, 0) : at]
    if SEARCH.search(before):
        return True
    constant = CONSTANT.search(before)
    if not constant:
        return False
    is_local = code[code.rfind("\n", 0, at - len(before) + constant.start()) + 1] == " "
    scope = code[at:].partition("\n}")[0] if is_local else code  # a brace at the margin ends a function
    return bool(re.search(rf"(?:\.|->)(?:{METHODS})\(\s*{constant[1]}\s*[,)]", scope))


def searched_literals(code: str, is_javascript: bool) -> Iterator[str]:
    yield from map(content_of, FAULT_SEARCH.findall(code))
    for token in (JAVASCRIPT_TOKEN if is_javascript else CPP_TOKEN).finditer(code):
        if " " not in token[0] or token[0].startswith(("//", "/*")):
            continue
        regex = token["regex"] if is_javascript else None
        literal = content_of(regex or token[0])
        has_words = WORD_BESIDE_SPACE.search(NOT_WORDS.sub("_", literal))
        if has_words and (regex or is_searched_for(code, token.start())):
            yield literal


def searches_in(root: Path) -> set[Search]:
    found: set[Search] = set()
    for file in (file for folder in FOLDERS for file in (root / folder).rglob("*")):
        name = file.relative_to(root).as_posix()
        if file.suffix in CPP_SUFFIXES + JAVASCRIPT_SUFFIXES and not LEARNERS_CODE.match(name):
            literals = searched_literals(file.read_text(errors="replace"), file.suffix in JAVASCRIPT_SUFFIXES)
            found.update(Search(name, literal) for literal in literals)
    return found


def findings(root: Path) -> list[str]:
    """Returns a line for each search that is not listed, and for each entry that is out of date."""
    found = searches_in(root)
    listed: set[Search] = set()
    problems = []
    for kind, entries in tomllib.loads((root / LIST).read_text()).items():
        for entry in entries:
            file = root / entry["file"]
            if kind not in ("foreign", "format", "own") or not entry.get("reason"):
                problems.append(f"{LIST}: {entry['file']} needs a reason, under [[foreign]], [[format]] or [[own]]")
            for search in (Search(entry["file"], literal) for literal in entry["literals"]):
                listed.add(search)
                is_present = entry.get("undetected") and file.exists() and search.literal in file.read_text()
                if search not in found and not is_present:
                    problems.append(f"{LIST}: {search.file} no longer searches for '{search.literal}': delete it")
    return problems + [
        f"{search.file} searches for '{search.literal}': decide by a code or a field, or give the reason in {LIST}"
        for search in sorted(found - listed)
    ]
