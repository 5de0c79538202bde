# shellcheck shell=bash disable=SC2154  # tests/run sets the folders and $pattern
# The broker under AddressSanitizer and UBSan.

sanitized=$build-sanitized
sanitized_options=()

# with_sanitizers TARGETS COMMAND...: builds the targets, and runs the command. Any report fails the run.
with_sanitizers() {
  local findings=$reports/sanitizers
  heading "build with sanitizers: $1"
  if ! build_in "$sanitized" "$1" -DKRAFTLAB_SANITIZE=ON "${sanitized_options[@]}" || ! tree_with_broker "$sanitized"; then
    record failed "the build with sanitizers"
    return
  fi
  heading "the broker under AddressSanitizer and UBSan"
  mkdir -p "$findings"
  # Reports go to files, because a test that kills its broker does not read the broker's output.
  # Some tests preload a library, which AddressSanitizer refuses by default.
  # An allocator that releases memory reads the clock, and so would call libfaketime while that initializes.
  local -x ASAN_OPTIONS=log_path=$findings/address:verify_asan_link_order=0:allocator_release_to_os_interval_ms=-1
  local -x UBSAN_OPTIONS=log_path=$findings/undefined:halt_on_error=1:print_stacktrace=1
  local -x KRAFTLAB_DIST=$sanitized/distribution KRAFTLAB_OPTIMIZED_DIST=''
  "${@:2}"
  record_command "the sanitizers' reports in $findings" has_no_findings "$findings"
}

# Stock clients, a request of every API, and leaders that are killed and stopped under load.
run_sanitized_selection() {
  with_sanitizers kafka-server run_parallel_tests sanitized-pytest \
    clients/round_trip_test.py clients/committed_reads_test.py conformance/authorization_test.py faults/failover_test.py
}

has_no_findings() {
  compgen -G "$1/*" >/dev/null || return 0
  head -n 30 "$1"/*
  return 1
}
