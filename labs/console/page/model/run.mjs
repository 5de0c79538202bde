// Run: a recording, read. In goes the document of labs/grader/story/run_document.h; out come the
// steps, the beats, and the state at any moment. Pure: no browser, no clock. Long lists are walked
// with forEach: in code that runs once, for...of makes an object for each element.
import { beatsOf } from './beats.mjs';
import { Cast, controllersOf, livesOf, livesOfNodes } from './cast.mjs';
import { linesOf } from './steps.mjs';
import { placeOf } from './messages.mjs';
import { clock, span } from './text.mjs';
import { Timeline } from './timeline.mjs';

// The furthest log end of each partition: the scale of its drawing, so that nothing jumps.
function extentsIn(events, state) {
  const extents = new Map();
  const note = (place, end) => extents.set(place, Math.max(end, extents.get(place) ?? 1));
  for (const entry of events) {
    if (entry.event === 'log') note(placeOf(entry.topic, entry.partition), entry.log_end);
  }
  for (const { place, logs } of state.partitions.values()) {
    for (const log of logs.values()) note(place, log.end);
  }
  return extents;
}

export class Run {
  // known: the cast of another drawing of the same recording
  constructor(document, known) {
    const { run, end, verdict, story } = document;
    // The grader and the broker write the same file, so it is not in the order of time.
    const entries = document.entries.filter((entry) => entry.time_us)
      .sort((a, b) => a.time_us - b.time_us);
    Object.assign(this, { run, end });
    this.verdict = verdict;
    this.entries = entries;
    this.isPlain = document.is_plain ?? false;  // without groups and producer ids
    this.pictures = document.pictures ?? [];
    this.quorum = document.quorum;
    this.clockTopic = document.clock_topic;
    const events = entries.filter((entry) => entry.event);  // most entries are none
    const exchanges = new Map();
    entries.forEach((entry) => entry.kind === 'exchange' && exchanges.set(entry.frame, entry));
    this.cast = new Cast({ run, story, entries, isLive: this.isLive }, exchanges, known);
    const deaths = story.rows.filter((row) => row.killed).map(({ time_us, killed }) =>
      ({ kind: 'program', is: 'killed', time_us, actors: killed }));
    this.timeline = new Timeline(entries, events, deaths, this.cast);
    this.start = entries.find((entry) => !entry.kept)?.time_us ?? end?.began_us ?? 0;
    // The first frame that a finding names decided it.
    this.findings = (verdict?.findings ?? []).map((each) => ({ ...each, frame: each.frames[0] ?? 0 }));
    this.lines = linesOf(story.rows, exchanges);
    this.steps = this.lines.flatMap((line) => line.steps).sort((a, b) => a.time - b.time);
    this.finish = Math.max(this.timeline.moments.at(-1)?.time ?? this.start, this.steps.at(-1)?.time ?? 0);
    // What follows is the grader's own: its error probe, or the stop of the nodes.
    this.taskEnd = Math.min(document.task_end_us ?? Infinity, this.finish);
    this.shown = this.steps.filter((step) => !step.quiet);
    this.hidden = new Set(this.steps.filter((step) => step.quiet).map((step) => step.frame)).size;
    this.readLives(deaths);
    this.last = this.timeline.at(Infinity).clone();
    this.extents = extentsIn(events, this.last);
    this.place = this.makeAxis();
    this.beatsShown = new Map();
  }

  get isLive() { return this.verdict === null && this.end === null; }
  get hasPassed() { return this.verdict?.outcome === 'PASS'; }
  // In a lab, each death is planned.
  get deathHue() { return this.verdict ? 'by-ink' : 'by-bad'; }
  // A run's times count from its start, a live recording has the reader's clock.
  when(time, isExact = false) {
    if (!this.isLive) return span(time - this.start);
    return clock(time / 1000).slice(0, isExact ? undefined : 8);
  }

  stateAt(time) { return this.timeline.at(time); }
  get readers() { return this.timeline.readers; }

  beats(withRoutine = false) {
    if (!this.beatsShown.has(withRoutine)) {
      const beats = beatsOf(this.lines, withRoutine);
      if (beats.length > 0) beats.at(-1).settled = Math.max(beats.at(-1).settled, this.finish);
      this.beatsShown.set(withRoutine, beats);
    }
    return this.beatsShown.get(withRoutine);
  }

  readLives(deaths) {
    for (const actor of this.cast.all.filter(({ node }) => node === undefined)) {
      // Others have no lane until routine requests are shown.
      actor.isHeard = this.shown.some((step) => step.who === actor.id);
      actor.lives = livesOf(actor, this.entries, deaths);
    }
    const changes = this.steps.filter((step) =>
      step.type === 'mark' && !['note', 'group', 'denied'].includes(step.icon));
    const roles = this.entries.filter(({ event }) => event === 'role' || (event === 'layout' && !this.isLive))
      .map((entry) => entry.time_us);
    const times = [this.start, ...changes.map((step) => step.time), ...roles].sort((a, b) => a - b);
    this.nodeLives = livesOfNodes(this.cast, times, this.timeline);
    this.controllers = controllersOf(this.cast);
  }

  nodeAt(node, time) {
    const spans = this.nodeLives.get(node) ?? [];
    return spans.find((span) => span.from <= time && time < span.to)?.now ?? 'leads';
  }

  makeAxis() {
    const { shown } = this;
    const first = shown.find((step) => step.type === 'call' && step.who !== 'lab');
    return axisOf(shown.map((step) => step.time), this.start, this.finish, first?.time ?? Infinity);
  }

  // Where a reader begins: if no frame decided a FAIL, at the end; after a PASS at the retry that
  // the broker recognized, or at the first death. A picture is complete only at the end.
  opening(beats = this.beats()) {
    const worth = beats.find((beat) => beat.steps.some((step) =>
      step.tone === 'known' || step.icon === 'dead'));
    const last = beats.findLast(({ time }) => time <= this.taskEnd) ?? beats.at(-1);
    return (this.verdict?.outcome !== 'FAIL' && this.pictures.length === 0 && worth) || last;
  }

  // Programs that run together have their roles as names. A client id such as "rdkafka" tells a beginner nothing.
  get hasRoles() { return Boolean(this.run?.together) && this.run.acts.length > 1; }
}

// The axis: where a moment is in the overview, from 0 to 1. 55 % clock and 45 % order: of twelve requests
// in a millisecond each can be seen, and so can a pause. A pause counts for at most 22 % of the whole,
// the time before the first request for 4 %.
const clock_part = 0.55;
const pause_max = 0.22;
const start_max = 0.04;

export function axisOf(times, start, end, firstRequest) {
  const marks = new Float64Array(times.concat(start, end)).sort();
  const total = end - start || 1;
  const clocks = new Float64Array(marks.length);
  let last = 0;  // marks up to here are all different
  for (let i = 1; i < marks.length; ++i) {
    if (marks[i] === marks[last]) continue;
    const most = marks[i] <= firstRequest ? start_max : pause_max;
    clocks[last + 1] = clocks[last] + Math.min(marks[i] - marks[last], total * most);
    marks[++last] = marks[i];
  }
  const placeAt = (i) => (clock_part * clocks[i]) / clocks[last] + ((1 - clock_part) * i) / last;
  let low = 0;  // the mark before the time that was asked for last: the next one is mostly near
  return (time) => {
    if (time <= marks[0]) return 0;
    if (time >= marks[last]) return 1;
    while (marks[low] > time) --low;
    while (marks[low + 1] <= time) ++low;
    const part = (time - marks[low]) / (marks[low + 1] - marks[low]);
    return placeAt(low) + (placeAt(low + 1) - placeAt(low)) * part;
  };
}
