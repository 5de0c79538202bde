# shellcheck shell=bash
# shellcheck disable=SC2154  # ./lab sources this file, and sets its variables
# ./lab example: copies the sample services and their tests (labs/python/example) to the user's folder.

copy_example() {  # Usage: copy_example FOLDER
  if [[ -e $1 ]]; then
    say "$1 exists, and stays as it is. For a new copy, remove it first."
  else
    mkdir -p "$1"
    cp --no-preserve=mode "$root"/labs/python/example/*.py "$1/"
    cat >"$1/pytest.ini" <<END
# These lines load the pytest plugin of the kraftlab that made this copy. With kraftlab's wheel, you need neither.
[pytest]
pythonpath = ${root@Q}/labs/python
addopts = -p no:kraftlab -p kraftlab.pytest_plugin
END
    say "The sample services and their tests are in $1."
  fi
  printf '\n%s\n\n' "totals.py has two bugs, although its test passes. To find them, run:"
  printf '  cd %q\n' "$1"
  printf '  %s\n' "python3 -m venv .venv && . .venv/bin/activate && pip install pytest confluent-kafka" \
    "pytest --every-fault test_totals.py::test_totals"
}
