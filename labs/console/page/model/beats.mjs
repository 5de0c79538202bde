// Beats: what the cursor steps over. A mark, a call that stands alone, or a group of ordinary calls
// without a pause, one line for each who and what. The order is given up only inside a beat.
import { count } from './text.mjs';

const pause_us = 300_000;
const settles_us = 5000;  // the state of a beat includes what its last answer caused

const isAlone = (step) =>
  step.type === 'mark' || step.isLate || step.tone !== 'ok' || step.fault ||
  step.rules?.length > 0 || step.retryOf || step.retried || !step.key;

// One line for all that the lab made before the program began.
function preparedBy(steps) {
  const made = steps.filter((step) => step.api === 'CreateTopics').map((step) => {
    const records = steps
      .filter((other) => other.api === 'Produce' && other.parts?.[0]?.topic === step.object)
      .reduce((sum, other) => sum + other.count, 0);
    return [step.object, ...step.facts, ...(records ? [count(records, 'record')] : [])].join(' · ');
  });
  const [first] = steps;
  const mark = { type: 'mark', time: first.time, end: steps.at(-1).end, icon: 'note',
                 text: 'Prepared by the lab', list: made };
  return { kind: 'mark', steps, lines: [{ steps: [mark] }] };
}

function addToGroup(beat, step) {
  beat.steps.push(step);
  const line = beat.lines.find((each) =>
    each.who === step.who && each.key === step.key && each.to === step.to);
  if (line) line.steps.push(step);
  else beat.lines.push({ who: step.who, to: step.to, key: step.key, steps: [step] });
}

function fold(steps) {
  const beats = [];
  let open;
  steps.forEach((step) => {
    if (isAlone(step)) {
      beats.push({ kind: step.type, steps: [step], lines: [{ who: step.who, steps: [step] }] });
      open = undefined;
      return;
    }
    if (!open || step.time - open.steps.at(-1).time > pause_us) {
      open = { kind: 'call', steps: [], lines: [] };
      beats.push(open);
    }
    addToGroup(open, step);
  });
  return beats;
}

// withRoutine: also what is hidden otherwise.
export function beatsOf(steps, withRoutine) {
  const byLab = withRoutine ? [] : steps.filter((step) => step.who === 'lab' && !step.quiet);
  const shown = steps.filter((step) => withRoutine || (!step.quiet && step.who !== 'lab'));
  const beats = fold(shown);
  if (byLab.length > 0) beats.unshift(preparedBy(byLab));
  for (const beat of beats) {
    beat.lines.sort((a, b) => (a.who ?? '').localeCompare(b.who ?? ''));
    beat.time = beat.steps[0].time;
  }
  beats.sort((a, b) => a.time - b.time);
  beats.forEach((beat, index) => settle(beat, index, beats[index + 1]));
  return beats;
}

// The state that a beat shows is the one before the next beat begins.
function settle(beat, index, next) {
  const last = beat.steps.at(-1);
  const end = Math.max(last.time, last.isLate || last.waits ? last.time : last.end);
  beat.index = index;
  beat.settled = Math.max(last.time,
                          Math.min(next ? next.time - 1 : Infinity, end + settles_us));
}

// The beat that shows a frame; of a call with a late answer, the answer.
export function beatOfFrame(beats, frame) {
  const has = (test) => beats.find((beat) => beat.steps.some((s) => s.frame === frame && test(s)));
  return has((step) => step.isLate || !step.waits) ?? has(() => true);
}
