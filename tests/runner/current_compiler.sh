# shellcheck shell=bash disable=SC2154  # tests/run sets the folders
# The way to lab 01 with conda-forge's newest GCC, fmt and Boost. A new version of a library often stops
# including a header that the sources relied on. Nothing is installed into the system.

grade_first_lab_with_current_compiler() {
  local files=$root/tests/current_compiler own=$state/long/compiler
  local prefix=$own/environment
  install_python_packages "$files/requirements.txt" "$own/venv" &&
    "$own/venv/bin/python" "$files/make_environment.py" "$prefix" || return
  # The packages' headers keep the time at which they were made, so ninja would not notice an update.
  rm -rf "$own/build" "$own/state"
  CXX=$prefix/bin/g++ CMAKE_PREFIX_PATH=$prefix KRAFTLAB_BUILD=$own/build KRAFTLAB_STATE=$own/state \
    "$root/lab" grade 01 --solution "$root/labs/01_first_message/author/reference_console"
}

long_compiler() {
  local name="lab 01, built with the newest GCC, fmt and Boost"
  heading "$name"
  record_command "$name" grade_first_lab_with_current_compiler
}
