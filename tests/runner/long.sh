# shellcheck shell=bash disable=SC2154  # tests/run sets the folders, $only, $pattern and $folder
# ./lab test --long: what is too slow for CI. Each part has a function long_PART.

long_parts=(forms solutions fuzzers seeds bugs warnings compiler sanitizers apache)

run_long() {
  local part
  for part in "${long_parts[@]}"; do
    if [[ -z $only || $only == "$part" ]]; then "long_$part"; fi
  done
}

# Everything that --all runs, with the tests that it skips and the long form of the others. The labs'
# solutions have a part of their own.
long_forms() {
  KRAFTLAB_LONG=1 KRAFTLAB_FAILOVERS=${KRAFTLAB_FAILOVERS:-100} run_suites
}

# The long tests that concern $folder.
run_long_for_folder() {
  local -x KRAFTLAB_LONG=1 KRAFTLAB_FAILOVERS=${KRAFTLAB_FAILOVERS:-100}
  build_or_stop all
  check_sources_of_folder
  if [[ $folder/ =~ ^(broker|protocol|tests/(sim|clients|faults))/ ]]; then test_release_build; fi
  if fetch_peers; then run_python_suites; fi
}

# Each solution on several seeds.
long_solutions() {
  local -x KRAFTLAB_LONG=1 KRAFTLAB_RUNS=${KRAFTLAB_RUNS:-3}
  lab=all run_solutions
}

# Five minutes for each of the six.
long_fuzzers() {
  KRAFTLAB_FUZZ_SECONDS=${KRAFTLAB_FUZZ_SECONDS:-1800} run_fuzzers
}

long_seeds() {
  build_optimized kraftlab-sim
  simulate_new_seeds "$optimized" 1000
  simulate_new_seeds "$optimized" 30000 --quorum
}

# simulate_new_seeds BUILD COUNT [OPTION]. The clock gives the first seed, so no earlier run has had these.
simulate_new_seeds() {
  local count=${KRAFTLAB_SIM_SEEDS:-$2} first=${KRAFTLAB_SEED:-$(date +%s%3N)}
  [[ $count =~ ^[1-9][0-9]*$ ]] || stop "KRAFTLAB_SIM_SEEDS must be a number of seeds"
  local name="$count simulated seeds, from $first${3:+, with $3}"
  heading "$name"
  record_command "$name" "$1/kraftlab-sim" --from "$first" --seeds "$count" --jobs "$(nproc)" "${@:3}"
}

long_bugs() {
  heading "the hunt for deliberate bugs"
  record_command "the hunt for deliberate bugs" "$root/lab" sim --bugs
}

long_warnings() {
  heading "a build file by file, with all warnings"
  record_command "a build file by file, with all warnings" build_file_by_file all
}

# This build is optimized, because a seed takes a minute on the quick one.
long_sanitizers() {
  # shellcheck disable=SC2034  # with_sanitizers reads the options
  local sanitized=$optimized-sanitized sanitized_options=(-DKRAFTLAB_QUICK_BUILD=OFF)
  build_or_stop all
  if fetch_peers; then with_sanitizers "kafka-server unit_node kraftlab-sim" run_all_sanitized; fi
}

# That broker needs more memory than the hostile table allows. The limit of the console's memory depends on the
# broker's build, but this tree has the console of the usual build.
run_all_sanitized() {
  run_ctest sanitized-ctest "$sanitized" -R "^unit_node\\..*$pattern"
  simulate_new_seeds "$sanitized" 100
  heading "the suites in Python, on the sanitized broker"
  run_parallel_tests sanitized-pytest clients faults labs --ignore=faults/hostile_table_test.py \
    --deselect=labs/console_test.py::test_an_idle_console_is_small
}

long_apache() {
  build_or_stop distribution
  run_apache_tests ${pattern:+-k "$pattern"}
}
