# shellcheck shell=bash disable=SC2154  # tests/run sets the folders, $only and $pattern
# ./lab test --long: what is too slow for CI. Each part has a function long_PART.

long_parts=(forms solutions bugs warnings sanitizers)

run_long() {
  local part
  for part in "${long_parts[@]}"; do
    if [[ -z $only || $only == "$part" ]]; then "long_$part"; fi
  done
}

# Everything that --all runs, with the tests that it skips and the long form of the others. The labs'
# solutions have a part of their own.
long_forms() {
  KRAFTLAB_LONG=1 KRAFTLAB_SIM_SEEDS=${KRAFTLAB_SIM_SEEDS:-1000} KRAFTLAB_FAILOVERS=${KRAFTLAB_FAILOVERS:-100} run_suites
}

# Each solution on several seeds.
long_solutions() {
  local -x KRAFTLAB_LONG=1 KRAFTLAB_RUNS=${KRAFTLAB_RUNS:-3}
  lab=all run_solutions
}

long_bugs() {
  heading "the hunt for deliberate bugs"
  record_command "the hunt for deliberate bugs" "$root/lab" sim --bugs
}

# A unit of many files hides a missing include, and has some warnings turned off. The build type None
# leaves the optimizer out, which would take hours; its warnings come from the usual build.
long_warnings() {
  heading "a build file by file, with all warnings"
  CXX=${CXX:-g++} record_command "a build file by file, with all warnings" \
    build_in "$state/long/warnings" all -DKRAFTLAB_JUMBO=OFF -DKRAFTLAB_WERROR=ON -DCMAKE_BUILD_TYPE=None
}

long_sanitizers() {
  local folder=$state/long/sanitizers findings=$reports/sanitizers
  build_or_stop all
  heading "the broker under AddressSanitizer and UBSan"
  if ! build_in "$folder" "kafka-server unit_node kraftlab-sim" -DKRAFTLAB_SANITIZE=ON -DKRAFTLAB_WERROR=OFF; then
    record failed "the build with sanitizers"
    return
  fi
  mkdir -p "$findings"
  # Reports go to files, because a test that kills its broker does not read the broker's output.
  # Some tests preload a library, which AddressSanitizer refuses by default.
  local -x ASAN_OPTIONS=log_path=$findings/address:verify_asan_link_order=0
  local -x UBSAN_OPTIONS=log_path=$findings/undefined:halt_on_error=1:print_stacktrace=1
  run_ctest sanitized-ctest "$folder" -R "^unit_node\\..*$pattern"
  record_command "simulated seeds with sanitizers" "$folder/kraftlab-sim" --seeds "${KRAFTLAB_SIM_SEEDS:-100}"
  if fetch_peers; then run_sanitized_clients "$folder"; fi
  record_command "the sanitizers' reports in $findings" has_no_findings "$findings"
}

# The usual tools and labs, with the sanitized broker. That broker is too slow for the timing tests.
run_sanitized_clients() {
  local -x KRAFTLAB_DIST=$1/distribution KRAFTLAB_CACHE=  # a recording would not test this broker
  unset KRAFTLAB_OPTIMIZED_DIST
  if tree_with_broker "$1"; then
    run_parallel_tests sanitized-pytest clients faults labs
  else
    record failed "the distribution with the sanitized broker could not be copied"
  fi
}

has_no_findings() {
  compgen -G "$1/*" >/dev/null || return 0
  head -n 30 "$1"/*
  return 1
}
