"""The commands of a document, as a script that runs them in their written sequence.

Two comments after a command are checked: "# prints: TEXT" and "# repeat until: TEXT".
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


def as_check(match):
    command, kind, text = match.groups()
    pattern = re.escape(text) + (r"(?![\d,])" if text[-1].isdigit() else "")  # "Isr: 1" is not "Isr: 1,2"
    return f"{kind.split()[0]} {shlex.quote(pattern)} {shlex.quote(command)}"


def script_of(document, heading=None):
    text = document.read_text()
    if heading:
        text = text.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    commands = "".join(re.findall(r"(?ms)^```sh\n(.*?)^```", text))
    assert commands, f"{document} has no commands"
    return CHECKS + re.sub(r"(?m)^(.*?) +# (prints|repeat until): (.*)$", as_check, commands)
