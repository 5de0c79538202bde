"""The commands of a document, as a script that runs them in their written sequence.

The sentence after a block is checked if it is "The last command prints `TEXT`." or
"Repeat the last command until it prints `TEXT`."
"""

import re
import shlex

CHECKS = r"""
set -e
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
prints() {
  local output
  output=$(eval "$2" 2>&1) || true
  echo "$2: $output"
  grep -qP "$1" <<<"$output"
}
repeat() {
  local deadline=$((SECONDS + 90))
  until prints "$@"; do ((SECONDS < deadline)) && sleep 0.5 || return 1; done
}
"""
BLOCK = re.compile(
    r"(?ms)^```sh\n(.*?)\n```(?:\n\n(The last command|Repeat the last command until it) prints `([^`]+)`)?"
)


def checked(commands, sentence, text):
    if not sentence:
        return f"{commands}\n"
    earlier, _, last = commands.replace("\\\n", "").rpartition("\n")
    check = "repeat" if sentence.startswith("Repeat") else "prints"
    pattern = re.escape(text) + (r"(?![\d,])" if text[-1].isdigit() else "")  # "Isr: 1" is not "Isr: 1,2"
    return f"{earlier}\n{check} {shlex.quote(pattern)} {shlex.quote(last)}\n"


def script_of(document, heading=None):
    text = document.read_text()
    if heading:
        text = text.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    commands = "".join(checked(*block) for block in BLOCK.findall(text))
    assert commands, f"{document} has no commands"
    return CHECKS + commands
