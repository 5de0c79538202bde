// Strip: the whole recording in a few lines. A lane for planned faults, one for each group's
// generations, one for each node, one for each client. A click or a drag moves the cursor.
import { count, cut } from '../model/text.mjs';
import { h, measured, sizeOf } from '../view.mjs';
import { signOf } from './verdict.mjs';
import { hue } from './who.mjs';

const left = 108;  // for the names
const right = 30;
const head = 20;
const foot = 22;
const lane_height = 17;
const nodes_max = 9;
const row_height = 5;  // of a group's partition
const rows_max = 8;

const went_wrong = new Set(['twice', 'error', 'lost', 'silent']);
const cross = (x, y, size) =>
  `M${x - size} ${y - size}l${2 * size} ${2 * size}m0 ${-2 * size}l${-2 * size} ${2 * size}`;

export function strip(player) {
  const { width } = sizeOf('strip');
  const { beats, beat, run } = player;
  return h('div', {
    class: `strip ${run.hasPassed ? 'of-pass' : ''}`, role: 'slider', tabindex: 0, 'aria-label': 'Moment of the recording',
    'aria-valuemin': 0, 'aria-valuemax': beats.length - 1, 'aria-valuenow': beat.index,
    'aria-valuetext': run.when(beat.time, true),
    onpointerdown: (event) => {
      event.currentTarget.setPointerCapture(event.pointerId);
      drag(event, player, width);
    },
    onpointermove: (event) => event.buttons && drag(event, player, width),
  }, h('div', { drawn: measured('strip') }, width > 0 && new Strip(player, width).draw()));
}

function drag(event, player, width) {
  const frame = event.currentTarget.firstChild.getBoundingClientRect();
  const x = event.clientX - frame.left + 5;
  const scale = scaleOf(player.run, width);
  player.seek(player.beats.findLast((beat) => scale(beat.time) <= x) ?? player.beats[0]);
}

// What does not move with the cursor: drawn once for each width, because a run may be long.
const still = new WeakMap();  // beats -> { width, lanes }

const scaleOf = (run, width) => (time) =>
  left + run.place(time) * Math.max(width - left - right, 10);

class Strip {
  constructor({ run, beats, beat }, width) {
    Object.assign(this, { run, beats, beat, width });
    this.x = scaleOf(run, width);
    const known = still.get(beats);
    if (known?.width === width) {
      Object.assign(this, known);
      return;
    }
    const lanes = this.lanesOf();
    const heights = lanes.map(({ height }) => height ?? lane_height);
    this.height = head + heights.reduce((sum, height) => sum + height, 0) + foot;
    let top = head;
    const middles = heights.map((height) => (top += height) - height / 2);
    this.lanes = h('g', null, this.rules(), lanes.map((lane, place) =>
      h('g', { key: place }, lane(middles[place]))));
    this.marks = this.timesOf();
    still.set(beats, { width, height: this.height, lanes: this.lanes, marks: this.marks });
  }

  lanesOf() {
    const { run } = this;
    const hit = run.steps.filter((step) => step.fault && !step.isLate);
    const generations = run.steps.filter((step) => step.word);
    const groups = [...new Set(generations.map((step) => step.group))].slice(0, 4);
    const nodes = run.cast.nodes.filter(({ node }) => this.isEventful(node)).slice(0, nodes_max);
    return [
      ...(hit.length > 0 ? [(y) => this.faults(hit, y)] : []),
      ...groups.flatMap((group) => [
        (y) => this.generations(group, generations.filter((step) => step.group === group), y),
        ...this.readersOf(group, groups.length),
      ]),
      ...nodes.map((node) => (y) => this.node(node, y)),
      ...run.cast.clients.filter((client) => client.isHeard).map((client) => (y) => this.client(client, y)),
    ];
  }

  isEventful(node) {
    const lives = this.run.nodeLives.get(node) ?? [];
    return lives.length > 1 || (lives.length === 1 && !/follows|up/.test(lives[0].now));
  }

  draw() {
    return h('svg', { width: this.width, height: this.height, 'aria-hidden': 'true' },
      this.lanes, this.times(), this.cursor());
  }

  name(text, y, classes = 'ink2') {
    return h('text', { class: classes, x: 0, y: y + 4 }, cut(text, 16), h('title', null, text));
  }

  // The rules of the verdict, where they were decided.
  rules() {
    const decided = this.run.findings.filter((finding) => finding.frame).map((finding) => {
      const step = this.run.steps.findLast((each) => each.frame === finding.frame);
      return step && { finding, x: this.x(step.time) };
    }).filter(Boolean).sort((a, b) => a.x - b.x);
    // The first failure's label stays above its line. The others give way to both sides.
    const labels = decided.map(({ x }) => x);
    const fixed = decided.findIndex(({ finding }) => finding.outcome === 'FAIL');
    for (let place = fixed - 1; place >= 0; place--) {
      labels[place] = Math.min(labels[place], labels[place + 1] - 50);
    }
    let edge = 25;
    return decided.map(({ finding, x }, place) => {
      const at = Math.max(labels[place], edge);
      edge = at + 50;
      const isBad = finding.outcome === 'FAIL';
      return h('g', { class: isBad ? 'by-bad' : 'by-soft' },
        h('path', { class: 'dotted', d: `M${x} ${head - 2}V${this.height - 20}` }),
        h('text', { class: 'strong', x: at, y: 13, 'text-anchor': 'middle' },
          `${signOf(finding.outcome)} ${finding.rule}`));
    });
  }

  faults(steps, y) {
    let edge = 0;
    return [this.name('planned faults', y), steps.map((step, place) => {
      const x = this.x(step.time);
      const word = step.fault;
      const length = 16 + word.length * 6;
      const isLeft = x + length > this.width && x - length > edge;
      const next = steps[place + 1] ? this.x(steps[place + 1].time) : this.width;
      const hasRoom = isLeft || x + length <= next;
      edge = hasRoom && !isLeft ? x + length : x;
      return h('g', { class: 'by-ink' }, h('title', null, step.exchange.fault),
        h('path', { class: 'block', d: `M${x} ${y - 4.5}l4.5 4.5l-4.5 4.5l-4.5 -4.5z` }),
        hasRoom && h('text', { x: isLeft ? x - 8 : x + 8, y: y + 4,
                               'text-anchor': isLeft ? 'end' : 'start' }, word));
    })];
  }

  generations(group, steps, y) {
    return [this.name(group, y), steps.map((step, place) => {
      const from = this.x(step.time);
      const to = this.x(steps[place + 1]?.time ?? this.run.finish);
      const word = to - from > 90 ? step.word
        : to - from > 16 ? `${step.generation}` : '';
      return [h('rect', { class: 'band plain', x: from, y: y - 6, width: Math.max(to - from - 2, 2),
                          height: 12, rx: 2 }),
              h('text', { class: 'ink2', x: from + 5, y: y + 4 }, word)];
    })];
  }

  // A row for each partition, in the colour of its reader. A gap: nobody read it.
  readersOf(group, groups) {
    const byPlace = ([a], [b]) => a.localeCompare(b, 'en', { numeric: true });
    const places = [...this.run.readers.get(group) ?? []].sort(byPlace).slice(0, rows_max);
    if (places.length === 0 || groups > 2) return [];
    const height = Math.max(places.length * row_height + 5, lane_height);
    const first = places.length / 2;
    const draw = (y) => [this.name(count(places.length, 'partition'), y, 'ink3'),
      places.map(([place, spans], row) => spans.map((span) =>
        this.reading(place, span, y + (row - first) * row_height)))];
    return [Object.assign(draw, { height })];
  }

  reading(place, { from, to, member }, y) {
    const x = this.x(from);
    const actor = this.run.cast.of(member.who);
    return h('rect', { class: `block ${hue(actor)}`, x, y, height: row_height - 1,
                       width: Math.max(this.x(Math.min(to, this.run.finish)) - x, 1) },
             h('title', null, `${place}: ${actor?.name ?? member.id}`));
  }

  node({ node, name }, y) {
    return [this.name(name, y), this.run.nodeLives.get(node).map(({ from, to, now }) => {
      const start = this.x(from);
      const width = Math.max(this.x(Math.min(to, this.run.finish)) - start - 2, 2);
      const word = wordsOf(now).find((each) => each.length * 6.2 + 8 < width) ?? '';
      const kind = now === 'dead' ? 'none'
        : `${/leads/.test(now) ? 'leads' : ''} ${/cut|paused|offline/.test(now) ? 'apart' : ''}`;
      return h('g', null, h('title', null, wordsOf(now)[0]),
        h('rect', { class: `band ${kind}`, x: start + 0.5, y: y - 6.5, width, height: 13, rx: 2 }),
        h('text', { class: now === 'dead' ? `strong ${this.run.deathHue}` : 'ink', x: start + 6, y: y + 4 }, word));
    })];
  }

  client(actor, y) {
    const last = {};  // a busy client: one tick for each pixel
    const ticks = { fine: '', bad: '' };
    this.run.shown.forEach((step) => {
      if (step.who !== actor.id) return;
      const x = Math.round(this.x(step.time) * 2) / 2;
      const kind = went_wrong.has(step.tone) && !step.fault ? 'bad' : 'fine';
      if (x === last[kind]) return;
      last[kind] = x;
      ticks[kind] += kind === 'bad' ? cross(x, y, 3.5) : `M${x} ${y - 4}v8`;
    });
    return h('g', { class: hue(actor) },
      this.name(`${actor.short} ${actor.name}`, y, 'strong'),
      actor.lives.map((life) =>
        h('path', { class: 'life', d: `M${this.x(life.from)} ${y}H${this.x(life.to)}` })),
      h('path', { class: 'stroke', d: ticks.fine }),
      h('path', { class: 'stroke by-bad', d: ticks.bad }),
      actor.lives.map((life) => life.died &&
        h('path', { class: 'thick by-ink', d: cross(this.x(life.died) + 6, y, 4) })));
  }

  timesOf() {
    let edge = -99;
    let last = '';
    return this.beats.flatMap((beat) => {
      const x = this.x(beat.time);
      if (x - edge < 76 || x > this.width - right - 30) return [];
      const text = this.run.when(beat.time);
      if (text === last) return [];
      [edge, last] = [x, text];
      return [{ x, text }];
    });
  }

  times() {
    const cursor = this.x(this.beat.time);
    return this.marks.map(({ x, text }) => Math.abs(x - cursor) > 62 &&
      h('text', { class: 'ink3', x, y: this.height - 7, 'text-anchor': 'middle' }, text));
  }

  cursor() {
    const x = this.x(this.beat.time);
    const word = this.run.when(this.beat.time, true);
    const width = Math.max(56, word.length * 7 + 12);
    return h('g', { class: 'cursor' },
      h('path', { d: `M${x} ${head - 4}V${this.height - 18}` }),
      h('rect', { x: x - width / 2, y: this.height - 19, width, height: 16, rx: 4 }),
      h('text', { x, y: this.height - 7, 'text-anchor': 'middle' }, word));
  }
}

function wordsOf(now) {
  if (now === 'dead') return ['✕ dead', '✕'];
  if (now === 'offline') return ['✕ offline', '✕'];
  if (now === 'paused') return ['paused', '‖'];
  if (now === 'cut leads') return ['leads, cut off', 'cut off', 'cut'];
  if (now === 'cut') return ['cut off', 'cut'];
  return [now, now === 'leads' ? '★' : ''];
}
