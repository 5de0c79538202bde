# awk -v jobs=N -v elapsed=SECONDS -f build_progress.awk build_seconds.txt plan.txt .ninja_log
#
# Prints the seconds that a build still needs, and a line for its user. A few large units take most of the
# time, so each step counts with its usual seconds. The steps that have ended show how fast this machine is.
# A slow step raises the estimate. The plan keeps the highest percentage so far, so that it never falls.
function usual_seconds(step,    part) {
  for (part in table) if (index(step, part)) return table[part]
  return step ~ /\.o$/ ? 3 : 0.05
}

FILENAME == ARGV[1] && /^[0-9]/ { table[$2] = $1 }
FILENAME == ARGV[2] && FNR == 1 { earlier = $1 }
FILENAME == ARGV[2] && /^\[/ { open[$NF] = usual_seconds($NF) }
FILENAME == ARGV[2] && $1 == "shown" { shown = $2 }
FILENAME == ARGV[3] && FNR > earlier && $4 in open {
  took = ($2 - $1) / 1000
  spent += took
  # A much faster step came from the compiler's cache, and says nothing about the machine.
  if (took > open[$4] / 10) { measured += took; expected += open[$4] }
  delete open[$4]
}

END {
  pace = (measured + 60) / (expected + 60)  # The added 60 s keep the first small steps from dominating.
  for (step in open) {
    work += open[step] * pace
    if (open[step] * pace > longest) longest = open[step] * pace
  }
  running = elapsed - spent / jobs  # The time already spent on the steps that are still open.
  left = (work / jobs > longest ? work / jobs : longest) - running
  if (left < elapsed / 50 + 1) left = elapsed / 50 + 1
  percent = int(100 * elapsed / (elapsed + left))
  if (percent > shown) print "shown", (shown = percent) >>ARGV[2]
  printf "%d %d %% built, about %s left\n", left, shown,
         (left < 55 ? 5 * int(left / 5 + 1) " s" : int(left / 60 + 0.5) " min")
}
