# shellcheck shell=bash disable=SC2154  # tests/run sets $root and $reports
# The results of a test run. They are lines of $reports/results.tsv, one for each test:
#
#   OUTCOME <tab> NAME <tab> REASON <tab> SECONDS <tab> CPU_SECONDS
#
# OUTCOME is passed, failed or skipped.

begin_results() {
  rm -rf "$reports"
  mkdir -p "$reports"
  : >"$reports/results.tsv"
}

# Begins a phase. Its CPU time is that of the whole machine, because many programs of the tests are daemons.
heading() {
  printf '\n== %s  (%d s)\n' "$*" "$SECONDS"
  awk -v name="$*" -v now="$SECONDS" '/^cpu / { print name "\t" now "\t" ($2 + $3 + $4 + $7 + $8) / 100 }' \
    /proc/stat >>"$reports/phases.tsv"
}

print_times() {
  printf '%7s %7s  %s\n' 'wall s' 'CPU s' phase
  awk -F'\t' 'NR > 1 { printf "%7d %7d  %s\n", $2 - wall, $3 - cpu, name } { name = $1; wall = $2; cpu = $3 }' "$reports/phases.tsv"
  awk -F'\t' '$5 != "" { sub(/::.*/, "", $2); wall[$2] += $4; cpu[$2] += $5 }
    END { for (file in wall) printf "%7d %7d  %s\n", wall[file], cpu[file], file }' "$reports/results.tsv" |
    sort -rn | awk 'NR == 1 { printf "\n%7s %7s  %s\n", "wall s", "CPU s", "the slowest files" } NR <= 15'
  echo
}

# record OUTCOME NAME [REASON]
record() { printf '%s\t%s\t%s\n' "$1" "$2" "${3:-}" >>"$reports/results.tsv"; }

# record_command NAME COMMAND...: one test, which passes if the command does.
record_command() {
  if "${@:2}"; then record passed "$1"; else record failed "$1"; fi
}

# The result lines of a JUnit file of ctest or pytest.
junit_results() {
  awk -v RS='<' '
    function attribute(key,    value) {
      if (!match($0, "[ \t\n]" key "=\"[^\"]*")) return ""
      value = substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
      gsub(/&quot;/, "\"", value); gsub(/&lt;/, "<", value); gsub(/&gt;/, ">", value)
      gsub(/&#[0-9]+;|[\t\n]/, " ", value); gsub(/&amp;/, "\\&", value)
      return value
    }
    function flush() {
      if (name != "") print outcome "\t" name "\t" reason "\t" seconds "\t" cpu
    }
    /^property name="cpu"/ { cpu = attribute("value") }
    /^testcase[ \t\n]/ {
      flush()
      name = attribute("name"); file = attribute("classname"); outcome = "passed"; reason = cpu = ""
      seconds = attribute("time")
      if (file != "" && file != name) name = file "::" name
      if (attribute("status") == "disabled") { outcome = "skipped"; reason = "disabled" }
    }
    /^(failure|error)[ \t\n>\/]/ { outcome = "failed"; reason = substr(attribute("message"), 1, 300) }
    /^skipped[ \t\n>\/]/ && outcome != "failed" { outcome = "skipped"; reason = attribute("message") }
    END { flush() }' "$1"
}

# results_of STATUS REPORT: as junit_results, and a failure if the report does not explain the status.
results_of() {
  local lines=''
  if [[ -s $2 ]]; then lines=$(junit_results "$2"); fi
  if [[ -n $lines ]]; then printf '%s\n' "$lines"; fi
  if [[ ! -s $2 ]]; then
    printf 'failed\t%s\tthe test program wrote no report\n' "${2##*/}"
  elif (($1 != 0)) && ! grep -q '^failed' <<<"$lines"; then
    printf 'failed\t%s\tthe test program ended with status %d\n' "${2##*/}" "$1"
  fi
}

# record_report STATUS REPORT
record_report() { results_of "$1" "$2" >>"$reports/results.tsv"; }

# Otherwise a missing tool would leave a run green.
fail_unlisted_skips() {
  local results=$reports/results.tsv
  awk -F'\t' -v OFS='\t' 'NR == FNR { allowed[$0]; next }
    $1 == "skipped" && !($3 in allowed) { $1 = "failed"; $3 = "CI does not allow this skip: " $3 }
    { print }' "$root/tests/runner/allowed_skips.txt" "$results" >"$results.new" && mv "$results.new" "$results"
}

# Prints the summary, and exits.
finish() {
  if [[ ! -s $reports/results.tsv ]]; then record failed "no test ran" "check the name after -k, or the folder after --for"; fi
  if [[ ${CI:-} == true ]]; then fail_unlisted_skips || record failed "the skips could not be checked"; fi
  heading "summary"
  print_times
  awk -F'\t' -v seconds="$SECONDS" '
    { count[$1]++ }
    $1 == "skipped" && $3 ~ /^too slow for CI/ { long++; next }
    $1 == "skipped" { if (!skips[$3]++) reasons[++reason_count] = $3; names[$3] = names[$3] "  " $2 "\n" }
    $1 == "failed" { failed = failed "FAILED: " $2 ($3 == "" ? "" : ": " $3) "\n" }
    END {
      for (i = 1; i <= reason_count; i++) printf "SKIPPED %d: %s\n%s", skips[reasons[i]], reasons[i], names[reasons[i]]
      if (long) printf "SKIPPED %d: too slow for CI: ./lab test --long runs them\n", long
      printf "%s\ntotal time: %d s\n", failed, seconds
      printf "%d passed, %d failed, %d skipped\n", count["passed"], count["failed"], count["skipped"]
      exit (count["failed"] > 0)
    }' "$reports/results.tsv"
  exit
}

stop() {
  record failed "$*"
  finish
}
