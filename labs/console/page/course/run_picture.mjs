// The picture of a run below its result: the records that the result is about, at one named moment. A
// replay has a slider through the run.
import { plural, t } from '../labels.mjs';
import {
  cellOf,
  commonEnd,
  deathIn,
  decidingBeat,
  hasTopics,
  rowsOf as logRowsOf,
  subjectOf,
} from '../model/run_logs.mjs';
import { number } from '../model/text.mjs';
import { logPicture } from '../parts/log_picture.mjs';
import { rowsOf } from '../parts/talk.mjs';
import { who } from '../parts/who.mjs';
import { picturedIn, pictures } from '../pictures/pictures.mjs';
import { quorumAtCursor } from '../quorum/in_recording.mjs';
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

/** @type {(run: any) => boolean} */
export const showsSomething = (run) => run.pictures.length > 0 || run.controllers > 1 || hasTopics(run.last);

/** @type {(run: any, state: any, row: Row, rows: Row[]) => DrawnRow['label']} */
function labelOf(run, state, { partition, node }, rows) {
  const hasOthers = rows.some((other) => other.partition.topic === partition.topic && other.partition !== partition);
  const isDead = state.down.get(node) === 'dead';
  const role = partition.leader === node ? t('node {}, leader', node) : t('node {}', node);
  return {
    name: partition.topic,
    lines: [hasOthers && t('partition {}', partition.index), run.cast.isCluster && !isDead && role],
    problem: isDead ? t('✕ node {} is dead', node) : state.isCut(node) ? t('! cut off') : '',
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
    const name = owner && run.cast.nameOf(owner.who);
    const readers = isEnd && run.cast.clients.length > 1 ? readersOf(run, track, time) : [];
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
      'node {1} lacks {0} record of the leader',
      'node {1} lacks {0} records of the leader',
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
/** @type {(replicas: Row[]) => Partition} */
function layoutOf(replicas) {
  const { log, cells } = replicas.reduce((longest, row) => (row.log.end > longest.log.end ? row : longest));
  const subjects = new Set(replicas.flatMap((row) => row.cells.flatMap((cell) => (cell.isSubject ? cell.offset : []))));
  const marked = cells.map((cell) => ({ ...cell, isSubject: subjects.has(cell.offset) }));
  return partitionOf(log.start, log.end, marked);
}

/** @type {(subject: Subject) => DrawnRow[]} */
function missingRows({ records }) {
  const missing = records.filter(({ offset }) => offset < 0);
  const cells = missing.map(({ value }, at) => ({ ...cellOf(at, null, value), isMissing: true, isSubject: true }));
  const label = { name: missing[0]?.topic, lines: [], problem: t('missing') };
  return missing.length > 0 ? [{ ...partitionOf(0, 0, cells), label, marks: [] }] : [];
}

/**
 * Returns the rows to draw. With `isFocused`, topics without a record of the subject are only
 * listed in `others`.
 * @type {(run: any, time: number, subject: Subject, isFocused: boolean) => { rows: DrawnRow[], others: string[] }}
 */
function drawnRows(run, time, subject, isFocused) {
  const state = run.stateAt(time);
  const all = logRowsOf(state, subject, picturedIn(run));
  const topics = new Set([
    ...all.filter(({ cells }) => cells.some((cell) => cell.isSubject)).map(({ partition }) => partition.topic),
    ...subject.records.map(({ topic }) => topic),
  ]);
  const isShown = (/** @type {Row} */ { partition }) => !isFocused || topics.size === 0 || topics.has(partition.topic);
  const shown = all.filter(isShown);
  const rows = shown.map((row) => {
    const replicas = shown.filter(({ partition }) => partition === row.partition);
    const hasGroups = replicas.at(-1) === row && !run.isPlain;
    const groups = hasGroups ? groupMarks(run, state, row.partition, time, time >= run.finish) : [];
    return {
      ...partitionOf(row.log.start, row.log.end, row.cells),
      layout: replicas.length > 1 ? layoutOf(replicas) : undefined,
      label: labelOf(run, state, row, all),
      marks: [...subjectMarks(row, shown, subject), ...replicaMarks(row), ...groups],
    };
  });
  return {
    rows: [...rows, ...missingRows(subject)].map((row, index) => ({ ...row, index })),
    others: [...new Set(all.filter((row) => !isShown(row)).map(({ partition }) => partition.topic))],
  };
}

/**
 * Caches each run's rows, because every key press redraws the page.
 * @type {WeakMap<object, { key: string } & ReturnType<typeof drawnRows>>}
 */
const latest = new WeakMap();

/** @type {(run: any, beat: any, subject: Subject, isFocused: boolean) => unknown} */
function logsView(run, beat, subject, isFocused) {
  const key = JSON.stringify([beat.settled, subject, isFocused, t('missing')]);
  const known = latest.get(run);
  const { rows, others } = known?.key === key ? known : drawnRows(run, beat.settled, subject, isFocused);
  latest.set(run, { key, rows, others });
  return [
    rows.length > 0 &&
      logPicture(
        { name: t('the run'), topic_id: '', partitions: rows, groups: [] },
        { cellWidth: 108, rowsMax: rows_max, label: (at) => rows[at].label, marks: (at) => rows[at].marks },
      ),
    others.length > 0 && h('p', { class: 'soft' }, t('Not shown: {}', others.join(', '))),
  ];
}

/** @type {(beat: any, isEnd: boolean) => string} */
function momentOf(beat, isEnd) {
  if (isEnd) return t('At the end of the run');
  return deathIn(beat) ? t('Just after the kill') : t('When this happened');
}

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
 * the end of the run.
 * @type {(player: any, finding: Finding | undefined, isReplaying: boolean) => unknown}
 */
export function runPicture(player, finding, isReplaying) {
  const { run } = player;
  const deciding = decidingBeat(run, finding);
  const beat = isReplaying ? player.beat : (deciding ?? run.beats().at(-1));
  /** @type {number[]} */
  const frames = beat.steps.flatMap((/** @type {{ frame?: number }} */ { frame }) => frame ?? []);
  const subject = subjectOf(run, finding);
  const stored = subject.records.filter(({ offset }) => offset >= 0);
  const atBeat = Object.assign(Object.create(player), { beat, go: player.go.bind(player) });
  return h(
    'section',
    { key: 'picture', class: `run-picture ${run.hasPassed ? 'of-pass' : ''}`, 'aria-label': t('Picture of the run') },
    isReplaying ? sliderView(player) : h('p', { class: 'moment' }, momentOf(beat, !deciding)),
    h(
      'div',
      { key: 'state', class: 'state', tabindex: 0 },
      h(
        'div',
        { lang: 'en', drawn: measured('state') },
        pictures(atBeat, new Set(frames), sizeOf('state').width),
        run.cast.isCluster && quorumAtCursor(atBeat, run.stateAt(beat.settled)),
      ),
      logsView(
        run,
        beat,
        isReplaying ? { records: stored, frames, isReplay: true } : subject,
        !isReplaying && Boolean(finding),
      ),
      isReplaying && h('div', { class: 'rows', lang: 'en' }, rowsOf(run, beat)),
    ),
    (isReplaying || run.pictures.length > 0) && legendView(run.cast.clients),
  );
}
