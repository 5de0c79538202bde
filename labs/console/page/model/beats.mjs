// Beats: what the cursor steps over. Each row says which beat it is in
// (labs/grader/story/row_merger.h).
const settles_us = 5000;  // the state of a beat includes what its last answer caused

// withRoutine: also what is hidden otherwise.
export function beatsOf(lines, withRoutine) {
  const numbered = new Map();
  lines.forEach((line) => {
    const { row, steps } = line;
    if (row.is_routine && !withRoutine) return;
    if (!numbered.has(row.beat)) {
      numbered.set(row.beat, { kind: steps[0].type, time: steps[0].time, end: 0, steps: [], lines: [] });
    }
    const beat = numbered.get(row.beat);
    beat.lines.push(line);
    beat.end = Math.max(beat.end, row.end_us ?? row.time_us);
    steps.forEach((step) => beat.steps.push(step));
  });
  const beats = [...numbered.values()].sort((a, b) => a.time - b.time);
  beats.forEach((beat, index) => settle(beat, index, beats[index + 1]));
  return beats;
}

// The state that a beat shows is the one before the next beat begins.
function settle(beat, index, next) {
  if (beat.lines.length > 1) beat.steps.sort((a, b) => a.time - b.time);
  beat.index = index;
  beat.settled = Math.max(beat.steps.at(-1).time,
                          Math.min(next ? next.time - 1 : Infinity, beat.end + settles_us));
}

// Only the rows that contain one of the comma-separated texts, as in `./lab replay --rows`.
export function filteredBeats(beats, filter) {
  const wanted = filter.split(',').map((text) => text.trim());
  const matches = ({ row }) => {
    const parts = row.frames ? [`${row.verb} ${row.object}`, row.facts, row.answer] : [row.text, row.list ?? [], row.more];
    return wanted.some((text) => parts.flat().join(' · ').includes(text));
  };
  return beats.filter(({ lines }) => lines.some(matches)).map((beat, index) => {
    const lines = beat.lines.filter(matches);
    return { ...beat, index, lines, steps: lines.flatMap(({ steps }) => steps) };
  });
}

// The beat that shows a frame; of a call with a late answer, the answer.
export function beatOfFrame(beats, frame) {
  const has = (test) => beats.find((beat) => beat.steps.some((s) => s.frame === frame && test(s)));
  return has((step) => step.isLate) ?? has(() => true);
}
