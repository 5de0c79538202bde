"""summary.py LAB...: prints the job's summary, with the result of each lab and the total.

STEPS has the workflow's context `steps` as JSON. A lab gets its points if its step has succeeded.
"""

import html
import json
import os
import sys
from pathlib import Path

POINTS = 10  # for each lab


def result_of(lab: str, step_outcome: str) -> tuple[str, str]:
    """The result, and its reason."""
    if step_outcome == "success":
        return "PASS", ""
    if step_outcome != "failure":
        return "NOT RUN", "the job ended before this lab was graded"
    if not any(Path("work").glob(f"{lab}-*")):
        return "NOT STARTED", ""
    if runs := sorted(Path(".lab/runs").glob(f"{lab}-*/verdict.json")):
        verdict = json.loads(runs[-1].read_text(encoding="utf-8"))
        if verdict["outcome"] != "PASS":
            return verdict["outcome"], verdict["headline"]
    return "NO VERDICT", "the log of this lab's step says why"


def as_text(text: str) -> str:
    """A reason can quote the learner's program. Markdown is not read inside an HTML table that has no blank line."""
    return f"<code>{html.escape(' '.join(text.split()))}</code>" if text else ""


def main(labs: list[str]) -> None:
    steps = json.loads(os.environ["STEPS"])
    results = {lab: result_of(lab, steps.get(f"lab{lab}", {}).get("outcome", "skipped")) for lab in labs}
    points = {lab: POINTS if result == "PASS" else 0 for lab, (result, _) in results.items()}
    print(f"## Total: {sum(points.values())} of {POINTS * len(labs)} points\n")
    print("<table>\n<tr><th>Lab</th><th>Result</th><th>Points</th><th>Reason</th></tr>")
    for lab, (result, reason) in results.items():
        print(f"<tr><td>{lab}</td><td>{result}</td><td>{points[lab]}</td><td>{as_text(reason)}</td></tr>")
    print("</table>")


if __name__ == "__main__":
    main(sys.argv[1:])
