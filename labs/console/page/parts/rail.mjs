// Rail: the log of one partition on one node as a row of records, from its first offset to the
// furthest log end of the whole recording, so that nothing jumps while the cursor moves.
import { offsets } from '../model/text.mjs';
import { h } from '../view.mjs';
import { hue } from './who.mjs';

const end_width = 34;  // at the right, for the log end
const fates = { open: 'transaction open', aborted: 'transaction aborted' };
const cell_min = 3.5;  // px; records narrower than that have no lines between them
const letter_width = 7;  // px, at most
const narrow = 1.5;    // px

// Segments that are too narrow to see become one block, by the same client where that can be seen.
function blocksOf(segments, highWatermark, x, { marked, known, fateOf }) {
  const blocks = [];
  let last;
  segments.forEach((segment) => {
    const fate = fateOf(segment);
    const isFresh = segment.from >= highWatermark || fate === 'open';
    const isHot = marked.has(segment.frame);
    const isPlain = x(segment.to) - x(segment.from) < narrow &&
      !segment.twin && !known.has(segment.frame);
    const isSame = last?.isFresh === isFresh && last.isHot === isHot && last.fate === fate &&
      (last.who === segment.who || x(last.to) - x(last.from) < narrow);
    if (isPlain && last?.isPlain && isSame) last.to = segment.to;
    else blocks.push(last = { ...segment, fate, isFresh, isHot, isPlain });
  });
  return blocks;
}

// Neighbors by the same client, for the letters below.
function writersOf(blocks) {
  const writers = [];
  for (const block of blocks) {
    const last = writers.at(-1);
    if (last && last.who === block.who && last.fate === block.fate &&
        last.isFresh === block.isFresh) last.to = block.to;
    else writers.push({ ...block });
  }
  return writers;
}

// { run, partition, log, width, extent: {from, to}, marked: Set of frames, known: Set of frames,
//   fateOf: (segment) => '', 'open' or 'aborted',
//   isTall, hasRoof, hasFlags, isReplica, open: (frame) => void, view: [from, to] }
export function rail(options) {
  return h('svg', { class: 'rail-drawing', width: options.width, height: heightOf(options),
                    role: 'img', 'aria-label': labelOf(options) }, new Rail(options).draw());
}

const labelOf = ({ partition, log }) =>
  `${partition.place}: log end offset ${log.end}, high watermark ${log.highWatermark}`;

export const headOf = ({ hasRoof, hasFlags, isReplica }) =>
  (hasRoof ? (hasFlags ? 34 : 20) : hasFlags || isReplica ? 16 : 2);
const barOf = ({ isTall }) => (isTall ? 24 : 16);
export const heightOf = (options) =>
  headOf(options) + barOf(options) + (options.hasFlags ? 7 : 4) + (options.hasFoot ? 15 : 0);

class Rail {
  constructor(options) {
    Object.assign(this, options);
    this.top = headOf(options);
    this.bar = barOf(options);
    this.base = this.top + this.bar;
    this.inner = Math.max(options.width - end_width, 10);
    const { from, to } = options.extent;
    this.x = (offset) => (Math.max(offset - from, 0) / Math.max(to - from, 1)) * this.inner;
    this.cell = this.inner / Math.max(to - from, 1);
    const leader = this.partition.logs.get(this.partition.leader) ?? this.log;
    this.leaderEnd = leader.end;
    // A follower hears of the high watermark with its next fetch.
    this.readable = Math.max(this.log.highWatermark, leader.highWatermark);
    this.blocks = blocksOf(this.log.segments.filter((s) => s.to > from), this.readable, this.x,
                           this);
  }

  draw() {
    const { log, base, inner, top, bar } = this;
    return [
      h('path', { class: 'hair', d: `M0 ${base + 0.5}H${inner}` }),
      this.blocks.map((block) => this.block(block)),
      this.lines(),
      this.struck(),
      this.flags(),
      this.twins(),
      this.recognized(),
      this.view && h('path', { class: 'cursor-line', d: `M${this.x(this.view[0])} ${base + 3.5}` +
        `H${Math.max(this.x(this.view[1]), this.x(this.view[0]) + 3)}` }),
      h('text', { class: 'ink2', x: this.x(log.end) + 6, y: top + bar / 2 + 4 }, log.end),
      this.hasFoot && (this.hasLetters ? this.letters() : this.numbers()),
      this.highWatermark(),
    ];
  }

  block({ from, to, who, frame, twin, fate, isFresh, isHot, isTwin }) {
    const actor = this.run.cast.of(who);
    const width = Math.max(this.x(to) - this.x(from) - 1, 1);
    const classes = ['record', twin ? 'by-bad' : hue(actor), isFresh && 'fresh',
                     (isHot || twin) && 'hot', fate, isTwin && 'again'].filter(Boolean).join(' ');
    const title = `${offsets(from, to)} ${frame ? `by ${actor?.name}, frame ${frame}` : ''}` +
      (fate ? `, ${fates[fate]}` : '');
    return h('rect', { class: classes, x: this.x(from) + 0.5, y: this.top + 0.5,
                       width: isFresh ? Math.max(width - 1, 1) : width, height: this.bar - 1, rx: 1.5,
                       onclick: frame ? () => this.open(frame) : undefined },
             h('title', null, title));
  }

  // Between records: one path for all.
  lines() {
    if (this.cell <= cell_min) return undefined;
    let d = '';
    for (const { from, to } of this.blocks) {
      for (let offset = from + 1; offset < to; ++offset) {
        d += `M${this.x(offset).toFixed(1)} ${this.top + 1}v${this.bar - 2}`;
      }
    }
    return h('path', { class: this.cell > 7 ? 'between' : 'between faint', d });
  }

  struck() {
    const y = this.top + this.bar / 2;
    const d = this.blocks.filter((block) => block.fate === 'aborted')
      .map(({ from, to }) => `M${this.x(from) + 1} ${y}H${this.x(to) - 1}`).join('');
    return d && h('path', { class: 'struck', d });
  }

  // Committed offsets, and below the rail who got the group there.
  flags() {
    const commits = [...this.partition.commits.values()];
    const hueOf = (who) => hue(this.run.cast.of(who));
    return [
      commits.map(({ offset, who: by, track, group }) => h('g', { class: hueOf(by) },
        h('title', null, `${group} committed offset ${offset}`),
        track.map(({ from, to, who }) => h('rect', {
          class: `block ${hueOf(who)}`, x: this.x(from), y: this.base + 2,
          width: Math.max(this.x(to) - this.x(from) - 1, 1), height: 3 })),
        h('path', { class: 'stroke', d: `M${this.x(offset)} ${this.base + 5}V2` }))),
      this.flagLabels(commits).map(({ x, isRight, parts }) =>
        h('text', { class: 'strong', x, y: 11, 'text-anchor': isRight ? 'end' : 'start' },
          parts.map(({ who, text }, place) => [place > 0 && ', ', h('tspan', { class: `flag ${hueOf(who)}` }, text)])))];
  }

  // The labels of flags that are close to each other become one line.
  flagLabels(commits) {
    const labelOfFlags = (parts) => {
      const width = parts.reduce((sum, { text }) => sum + (text.length + 2) * letter_width, 0);
      const isRight = parts[0].x + width > this.inner;
      const x = isRight ? parts.at(-1).x - 4 : parts[0].x + 4;
      return { parts, isRight, x, left: isRight ? x - width : x, right: isRight ? x : x + width };
    };
    const labels = [];
    for (const { offset, who } of commits.toSorted((a, b) => a.offset - b.offset)) {
      let label = labelOfFlags([{ who, x: this.x(offset), text: `${this.run.cast.of(who)?.short ?? ''} ${offset}` }]);
      while (labels.at(-1)?.right > label.left) label = labelOfFlags([...labels.pop().parts, ...label.parts]);
      labels.push(label);
    }
    return labels;
  }

  // Records that were written twice: an arc from the first place to the second.
  twins() {
    return this.blocks.filter((block) => block.twin).map(({ from, to, twin }, place, all) => {
      const a = this.x(twin.from) + Math.min(this.x(to) - this.x(from), 60) / 2;
      const b = (this.x(from) + this.x(to)) / 2;
      const y = this.top;
      const isRight = b + 190 < this.inner;
      const isAbove = !isRight && (a < 190 || all.length > 1);  // no room beside the arc
      return h('g', { class: 'by-bad' },
        h('path', { class: 'stroke', d: `M${a} ${y - 1}C${a} ${y - 12} ${b} ${y - 12} ${b} ${y - 3}` +
          `M${b - 3.5} ${y - 6}l3.5 5l3.5 -5` }),
        place === all.length - 1 && h('text', {
          class: 'strong', x: isRight ? b + 9 : isAbove ? b : a - 9, y: y - (isAbove ? 13 : 7),
          'text-anchor': isRight ? 'start' : 'end' },
          twin.count === 1 ? 'the same record twice' : `the same ${twin.count} records twice`));
    });
  }

  recognized() {
    const known = this.blocks.find((block) => this.known.has(block.frame));
    if (!known) return undefined;
    const x = (this.x(known.from) + this.x(known.to)) / 2;
    const middle = Math.min(Math.max(x, 76), this.inner - 60);
    return h('g', { class: 'by-ink' },
      h('path', { class: 'thin', d: `M${x} ${this.top - 6}v5` }),
      h('text', { class: 'strong', x: middle, y: this.top - 9, 'text-anchor': 'middle' },
        '✓ duplicate, not stored again'));
  }

  letters() {
    return writersOf(this.blocks).map(({ from, to, who, fate, isFresh }) => {
      const width = this.x(to) - this.x(from);
      const actor = this.run.cast.of(who);
      if (width <= 9 || !actor) return undefined;
      const words = fate ? fates[fate] : !isFresh ? ''
        : this.leaderEnd <= from ? 'not on the leader' : 'not committed yet';
      const why = width > 110 && words ? ` · ${words}` : width > 22 && fate === 'aborted' ? ' ✕' : '';
      return h('text', { class: `strong ${hue(actor)}`, x: (this.x(from) + this.x(to)) / 2,
                         y: this.base + 14, 'text-anchor': 'middle' }, `${actor.short}${why}`);
    });
  }

  numbers() {
    let edge = -99;
    return this.blocks.map(({ from }) => {
      const x = this.x(from);
      if (x - edge < 26) return undefined;
      edge = x;
      return h('text', { class: 'ink3', x, y: this.base + 14 }, from);
    });
  }

  highWatermark() {
    const { highWatermark, end } = this.log;
    const isWorthIt = (this.isReplica || highWatermark !== end) && (highWatermark || !end);
    if (!isWorthIt || this.hasFlags) return undefined;
    const x = this.x(highWatermark);
    const isRight = x > this.inner - 110;
    return h('g', { class: 'by-ink' },
      h('path', { class: 'thick', d: `M${x} 2V${this.base + 3}` }),
      h('text', { class: 'ink2', x: isRight ? x - 5 : x + 5, y: 11,
                  'text-anchor': isRight ? 'end' : 'start' }, `high watermark ${highWatermark}`));
  }
}

// Records that a log has twice. Only a lab's data never repeat by themselves. What a transaction wrote
// and aborted does not count.
const read = new WeakMap();  // a log's segments -> what was found in them, and when

export function withTwins(run, state, log) {
  if (!run.verdict?.lab) return log;
  const now = `${log.segments.length} ${state.committed.size}`;
  if (read.get(log.segments)?.now !== now) {
    read.set(log.segments, { segments: twinned(log.segments.slice(), state), now });
  }
  return { ...log, segments: read.get(log.segments).segments };
}

const contentOf = ([, , key, value]) => value && JSON.stringify([key, value]);

function twinned(segments, state) {
  const first = new Map();  // a record's content -> the place of its first segment
  segments.forEach((segment, at) => {
    if (!segment.records || state.fateOf(segment) === 'aborted') return;
    const contents = segment.records.map(contentOf);
    const [content] = contents;
    const before = segments[first.get(content)];
    if (before && before.frame !== segment.frame) {
      const from = before.from + before.records.map(contentOf).indexOf(content);
      const firstNew = contents.findIndex((each) => !first.has(each));
      const count = firstNew < 0 ? segment.to - segment.from : firstNew;
      segments[at] = { ...segment, twin: { from, count } };
      segments[first.get(content)] = { ...before, isTwin: true };
    }
    for (const each of contents) {
      if (each && !first.has(each)) first.set(each, at);
    }
  });
  return segments;
}
