// The picture of a run below its result: the records that the result is about, at one named moment. A
// replay has a slider through the run.
import { plural, shownLanguage, t } from '../labels.mjs';
import { byTopic, partsOf, picturedIn, topicsOf } from '../model/result_parts.mjs';
import {
  cellOf,
  commonEnd,
  deathIn,
  decidingBeat,
  hasTopics,
  predictedBeat,
  rowsOf as logRowsOf,
  subjectOf,
} from '../model/run_logs.mjs';
import { number } from '../model/text.mjs';
import { logPicture } from '../parts/log_picture.mjs';
import { rowsOf } from '../parts/talk.mjs';
import { who } from '../parts/who.mjs';
import { figure } from '../pictures/pictures.mjs';
import { replicasTable } from '../pictures/replicas.mjs';
import { quorumAt, quorumAtCursor } from '../quorum/in_recording.mjs';
import { h, measured, sizeOf } from '../view.mjs';

/**
 * @typedef {import('../model/run_logs.mjs').Row} Row
 * @typedef {import('../model/run_logs.mjs').Finding} Finding
 * @typedef {import('../model/run_logs.mjs').Subject} Subject
 * @typedef {import('../parts/log_picture.mjs').Mark} Mark
 * @typedef {import('../model/log_cells.mjs').Partition} Partition
 * @typedef {Partition & { label: import('../parts/log_picture.mjs').Label, marks: Mark[] }} DrawnRow
 */

const rows_max = 16;
const narrow_width = 450; // A narrower picture has narrower cells, so that it still shows several.
const empty_topics_max = 2; // More topics without records are only listed.

/** @type {(run: any) => boolean} */
export const showsSomething = (run) => run.pictures.length > 0 || run.controllers > 1 || hasTopics(run.last);

/** @type {(run: any, state: any, row: Row, rows: Row[]) => DrawnRow['label']} */
function labelOf(run, state, { partition, node, log }, rows) {
  const hasOthers = rows.some((other) => other.partition.topic === partition.topic && other.partition !== partition);
  const isDead = state.down.get(node) === 'dead';
  const role = partition.leader === node ? t('broker {}, leader', node) : t('broker {}', node);
  const size = state.committed.size === 0 && log.end > 0 && plural('{} record', '{} records', log.end - log.start);
  const trouble = partition.leader < 0 ? t('✕ no leader') : state.isCut(node) ? t('! cut off') : '';
  return {
    name: partition.topic,
    lines: [hasOthers && t('partition {}', partition.index), run.cast.isCluster ? !isDead && role : !hasOthers && size],
    problem: isDead ? t('✕ broker {} is dead', node) : trouble,
  };
}

// Returns the names of the clients that have committed a partition's offsets, in the order of the
// offsets.
/** @type {(run: any, track: { who: string }[], time: number) => string[]} */
const readersOf = (run, track, time) =>
  [...new Set(track.map(({ who: id }) => run.cast.of(id)))]
    .filter((actor) => actor?.isClient)
    .map(({ name, lives }) =>
      lives.some((/** @type {{ died?: number }} */ { died = Infinity }) => died <= time)
        ? t('{} (killed)', name)
        : name,
    );

/** @type {(run: any, state: any, partition: any, time: number, isEnd: boolean) => Mark[]} */
function groupMarks(run, state, { topic, index, commits }, time, isEnd) {
  /** @type {(member: { partitions: [string, number[]][] }) => boolean} */
  const owns = ({ partitions }) => partitions.some(([name, indexes]) => name === topic && indexes.includes(index));
  return [...new Set([...commits.keys(), ...state.groups.keys()])].flatMap((group) => {
    const { offset, track = [] } = commits.get(group) ?? {};
    const owner = !isEnd && state.groups.get(group)?.members.find(owns);
    const name = owner && (run.hasRoles ? run.cast.nameOf(owner.who) : t('your program'));
    const readers = isEnd && run.hasRoles ? readersOf(run, track, time) : [];
    const parts = [
      offset === undefined ? t('group {} has no commit', group) : t('group {} committed {}', group, number(offset)),
      name && (owner.isDead ? t('assigned to {}, which is dead', name) : t('assigned to {}', name)),
      readers.length > 0 && t('read by {}', readers.join(' → ')),
    ];
    const words = parts.filter(Boolean).join(' · ');
    return offset === undefined && !owner
      ? []
      : [{ offset: offset ?? -1, sign: offset === undefined ? '' : '▲', words }];
  });
}

/** @type {(row: Row) => Mark[]} */
function replicaMarks({ partition, node, log }) {
  const { end, highWatermark } = log;
  const leader = partition.logs.get(partition.leader) ?? log;
  const offset = leader === log ? end : commonEnd(log, leader);
  if (offset < leader.end) {
    const lacking = leader.end - offset;
    const words = plural(
      'broker {1} lacks {0} record of the leader',
      'broker {1} lacks {0} records of the leader',
      lacking,
      node,
    );
    return [{ offset, sign: '!', words }];
  }
  const words = t('high watermark {}: consumers cannot read further', number(highWatermark));
  return partition.leader === node && partition.logs.size > 1 && highWatermark < end
    ? [{ offset: highWatermark, sign: '◆', words }]
    : [];
}

/** @type {(row: Row, rows: Row[], subject: Subject) => Mark[]} */
function subjectMarks({ cells }, rows, { records, isRecognized, isReplay }) {
  const retried = isRecognized && cells.find((cell) => cell.isSubject);
  if (retried) return [{ offset: retried.offset, sign: '↑', words: t('sent again, but stored only once') }];
  if (isReplay || !records.some(({ offset }) => offset >= 0)) return [];
  // When the picture compares the grader's records with the program's, each row says who wrote its
  // records.
  /** @type {(among: Row['cells'], isGraders: boolean) => Row['cells'][0] | undefined} */
  const first = (among, isGraders) => among.find((cell) => cell.isSubject && (cell.who === 'lab') === isGraders);
  if (![true, false].every((isGraders) => rows.some((row) => first(row.cells, isGraders)))) return [];
  return [true, false].flatMap((isGraders) => {
    const words = isGraders ? t('written by the other producer') : t('written by your program');
    const cell = first(cells, isGraders);
    return cell ? [{ offset: cell.offset, sign: '↑', words }] : [];
  });
}

/** @type {(start: number, end: number, cells: Row['cells']) => Partition} */
const partitionOf = (start, end, cells) => ({
  index: 0,
  leader: 0,
  replicas: [],
  isr: [],
  start,
  end,
  stable: cells.find(({ transactional }) => transactional)?.offset ?? end,
  cells,
});

// Returns the longest replica, in which a cell is a subject if any replica has a subject at its offset.
// Without any, the subjects are the records at which a shorter replica ends, so that its row has cells.
/** @type {(replicas: Row[]) => Partition} */
function layoutOf(replicas) {
  const { log, cells } = replicas.reduce((longest, row) => (row.log.end > longest.log.end ? row : longest));
  const subjects = new Set(replicas.flatMap((row) => row.cells.flatMap((cell) => (cell.isSubject ? cell.offset : []))));
  const ends = replicas.map((row) => row.log.end).filter((end) => subjects.size === 0 && end > 0 && end < log.end);
  ends.forEach((end) => subjects.add(end - 1).add(end));
  const marked = cells.map((cell) => ({ ...cell, isSubject: subjects.has(cell.offset) }));
  return partitionOf(log.start, log.end, marked);
}

/** @type {(subject: Subject) => DrawnRow[]} */
function missingRows({ records }) {
  const missing = records.filter(({ offset }) => offset < 0);
  const cells = missing.map(({ value }, at) => ({ ...cellOf(at, null, value), isMissing: true, isSubject: true }));
  const label = { name: t('missing'), lines: [], problem: t('not in {}', missing[0]?.topic) };
  return missing.length > 0 ? [{ ...partitionOf(0, 0, cells), label, marks: [] }] : [];
}

/**
 * Chooses the replicas to draw, those of the subject first. If a failure is about certain topics or
 * records, the other topics are only listed.
 * @type {(all: Row[], topics: string[], isFocused: boolean) => { shown: Row[], others: string[], empty: string[] }}
 */
function chosenRows(all, topics, isFocused) {
  const namesOf = (/** @type {Row[]} */ rows) => [...new Set(rows.map(({ partition }) => partition.topic))];
  const marked = all.filter(({ cells }) => cells.some((cell) => cell.isSubject));
  const wanted = isFocused ? [...topics, ...namesOf(marked)] : [];
  const others = namesOf(all).filter((topic) => wanted.length > 0 && !wanted.includes(topic));
  const filled = namesOf(all.filter(({ log }) => log.end > 0));
  const unused = namesOf(all).filter((topic) => wanted.length === 0 && !filled.includes(topic));
  const empty = filled.length > 0 && unused.length > empty_topics_max ? unused : [];
  const shown = all.filter(({ partition: { topic } }) => !others.includes(topic) && !empty.includes(topic));
  const isPlain = (/** @type {Row} */ { partition }) => Number(!marked.some((row) => row.partition === partition));
  if (isFocused) shown.sort((a, b) => byTopic(wanted)(a.partition, b.partition) || isPlain(a) - isPlain(b));
  return { shown, others, empty };
}

/**
 * Returns the rows to draw, and the cells that the grader has written between those of the program.
 * @param {any} run
 * @param {number} time
 * @param {Subject} subject
 * @param {string[]} topics The topics that the result's sentence is about.
 * @param {boolean} isFocused
 */
function drawnRows(run, time, subject, topics, isFocused) {
  const state = run.stateAt(time);
  const all = logRowsOf(state, subject, picturedIn(run)).filter(
    ({ partition: { topic } }) => topic !== run.clockTopic || topics.includes(topic),
  );
  const { shown, others, empty } = chosenRows(all, topics, isFocused);
  /** @type {DrawnRow[]} */
  const rows = shown.map((row) => {
    const replicas = shown.filter(({ partition }) => partition === row.partition);
    const hasGroups = replicas.at(-1) === row && !run.isPlain;
    const groups = hasGroups ? groupMarks(run, state, row.partition, time, time >= run.taskEnd) : [];
    return {
      ...partitionOf(row.log.start, row.log.end, row.cells),
      layout: replicas.length > 1 ? layoutOf(replicas) : undefined,
      label: labelOf(run, state, row, all),
      marks: [...subjectMarks(row, shown, subject), ...replicaMarks(row), ...groups],
    };
  });
  const hasWriters = shown.some((row) => subjectMarks(row, shown, subject).length > 0);
  const mixed = shown.filter(({ cells }) => !hasWriters && cells.some(({ who: id }) => id !== 'lab'));
  return {
    rows: [...missingRows(subject), ...rows].map((row, index) => ({ ...row, index })),
    /** @type {Set<unknown>} */
    graders: new Set(mixed.flatMap(({ cells }) => cells.filter(({ who: id }) => id === 'lab'))),
    hasMarkers: state.committed.size > 0,
    others,
    empty,
  };
}

/** @type {(drawn: ReturnType<typeof drawnRows>) => unknown} */
const logsView = ({ rows, graders, hasMarkers, others, empty }) => [
  rows.length > 0 &&
    logPicture(
      { name: t('the run'), topic_id: '', partitions: rows, groups: [] },
      {
        cellWidth: sizeOf('state').width < narrow_width ? 76 : 108,
        rowsMax: rows_max,
        foldsRecords: !hasMarkers,
        label: (at) => rows[at].label,
        marks: (at) => rows[at].marks,
        remark: (cell) => (graders.has(cell) ? t('by the grader') : ''),
      },
    ),
  empty.length > 0 && h('p', { key: 'empty', class: 'soft' }, t('Without records: {}', empty.join(', '))),
  others.length > 0 && h('p', { key: 'others', class: 'soft' }, t('Not shown: {}', others.join(', '))),
];

/** @type {(run: any, deciding: any) => string} */
function momentOf(run, deciding) {
  if (deciding) return deathIn(deciding) ? t('Just after the kill') : t('When this happened');
  const isCutShort = run.verdict?.ending === 'stopped' && !run.run.together && !run.cast.isCluster;
  return isCutShort ? t('When the grader stopped the program, before its end') : t('At the end of the run');
}

/**
 * Chooses what the picture shows. Without a `cursor` of the replay, it is the moment that decided
 * the failure or a prediction, or else the end of the learner's part of the run.
 * @param {any} run
 * @param {Finding | undefined} finding
 * @param {any} cursor
 * @param {string} predicted
 */
function planOf(run, finding, cursor, predicted) {
  const about = subjectOf(run, finding);
  const topics = topicsOf(run, finding, about);
  const foreseen = cursor || finding ? undefined : predictedBeat(run, predicted);
  const deciding = cursor ? undefined : decidingBeat(run, finding, topics[0]);
  const beat = cursor ?? deciding ?? foreseen ?? { time: run.taskEnd, settled: run.taskEnd, steps: [] };
  /** @type {number[]} */
  const frames = beat.steps.flatMap((/** @type {{ frame?: number }} */ { frame }) => frame ?? []);
  const stored = about.records.filter(({ offset }) => offset >= 0);
  const subject = cursor ? { records: stored, frames, isReplay: true } : about;
  const isFocused = !cursor && finding?.outcome === 'FAIL';
  return {
    beat,
    frames: new Set(frames),
    moment: foreseen ? t('At the moment that the question is about') : momentOf(run, deciding),
    parts: partsOf(run, beat.settled, subject, topics, isFocused || Boolean(foreseen)),
    logs: drawnRows(run, beat.settled, subject, topics, isFocused),
  };
}

/**
 * Caches each run's plan, because every key press redraws the page.
 * @type {WeakMap<object, { key: string } & ReturnType<typeof planOf>>}
 */
const latest = new WeakMap();

/** @type {(player: any) => unknown} */
function sliderView(player) {
  const { run, beat, beats } = player;
  const time = run.when(beat.settled, true);
  const slider = h('input', {
    type: 'range',
    max: beats.length - 1,
    value: `${beat.index}`,
    'aria-valuetext': time,
    oninput: (/** @type {{ target: HTMLInputElement }} */ { target }) => player.seek(beats[target.valueAsNumber]),
  });
  return h('label', null, t('Replay'), slider, h('time', null, time));
}

/** @type {(clients: { isHeard: boolean, name: string }[]) => unknown} */
function legendView(clients) {
  const heard = clients
    .filter(({ isHeard }) => isHeard)
    .map((client) => h('span', null, who(client), ` ${client.name}`));
  return heard.length > 0 && h('footer', null, heard);
}

/**
 * Draws the run. `finding` is the failure that the result states. Without one, the picture shows
 * the end of the run. `predicted` has the `rows` of a prediction that is answered beside the picture.
 * @type {(player: any, finding: Finding | undefined, isReplaying: boolean, predicted?: string) => unknown}
 */
export function runPicture(player, finding, isReplaying, predicted = '') {
  const { run } = player;
  const cursor = isReplaying ? player.beat : undefined;
  const key = JSON.stringify([cursor?.settled, finding?.rule, predicted, shownLanguage()]);
  const known = latest.get(run);
  const plan = known?.key === key ? known : { key, ...planOf(run, finding, cursor, predicted) };
  latest.set(run, plan);
  const { beat, frames } = plan;
  // Without a finding, no sentence would explain a record that is marked as wrong.
  const atBeat = Object.assign(Object.create(player), { beat, rule: finding?.rule, go: player.go.bind(player) });
  const until = isReplaying ? Infinity : Math.max(beat.settled, run.taskEnd);
  // The picture of calls ends with earlier moments, so logs below it name their own moment again.
  const first = plan.parts[0];
  const hasEarlier = !isReplaying && plan.logs.rows.length > 0 && typeof first === 'object' && first.kind === 'calls';
  /** @type {(part: import('../model/result_parts.mjs').Part) => unknown} */
  const partView = (part) => {
    if (part === 'logs') return [hasEarlier && h('p', { class: 'moment' }, plan.moment), logsView(plan.logs)];
    if (part === 'replicas') return replicasTable(run, beat.settled);
    if (part !== 'quorum') return h('div', { lang: 'en' }, figure(part, atBeat, frames, sizeOf('state').width, until));
    return isReplaying ? quorumAtCursor(atBeat, run.stateAt(beat.settled)) : quorumAt(run, beat.settled);
  };
  return h(
    'section',
    { key: 'picture', class: `run-picture ${run.hasPassed ? 'of-pass' : ''}`, 'aria-label': t('Picture of the run') },
    isReplaying ? sliderView(player) : h('p', { class: 'moment' }, plan.moment),
    h(
      'div',
      { key: 'state', class: 'state', tabindex: 0 },
      h('div', { drawn: measured('state') }, plan.parts.map(partView)),
      isReplaying && h('div', { class: 'rows', lang: 'en' }, rowsOf(run, beat)),
    ),
    (isReplaying || (run.pictures.length > 0 && run.hasRoles)) && legendView(run.cast.clients),
  );
}
