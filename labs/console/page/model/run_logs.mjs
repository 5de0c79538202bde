// A run's logs at one moment, as rows of cells for parts/log_picture.mjs, and the moment that a result
// shows. Pure.
import { beatOfFrame, filteredBeats } from './beats.mjs';
import { isInternal } from './text.mjs';

/**
 * @typedef {import('./log_cells.mjs').Cell} Cell
 * @typedef {{ topic: string, partition: number, offset: number, frame: number, value: string }} FoundRecord
 * @typedef {{ outcome: string, rule: string, headline: string, expected: string, saw: string,
 *   records: FoundRecord[], linked: Record<string, (string | number)[]> }} Finding
 * @typedef {{ from: number, to: number, base?: number, frame?: number, who?: string, records?: any[][] }} Segment
 * @typedef {{ records: FoundRecord[], frames: number[], saw?: string, isRecognized?: boolean,
 *   isReplay?: boolean }} Subject
 *   What a verdict's sentence is about: `records` or, if there are none, the records that `frames` wrote
 *   and those whose values `saw` quotes.
 *   `isRecognized` means that the broker recognized their retry. A replay marks both kinds of records.
 * @typedef {object} Row One replica of a partition.
 * @property {any} partition The partition as state.mjs describes it.
 * @property {number} node
 * @property {{ start: number, end: number, highWatermark: number, segments: Segment[] }} log
 * @property {(Cell & { who?: string })[]} cells
 */

/** @type {(parts: (string | number)[]) => number[]} */
const framesIn = (parts) => parts.filter((part) => typeof part === 'number');

/** @type {(beat?: { steps: { icon?: string }[] }) => any} */
export const deathIn = (beat) => beat?.steps.find(({ icon }) => icon === 'dead');

/**
 * Returns whether the state has that topic or, without a name, any topic of the task.
 * @type {(state: any, name?: string) => boolean}
 */
export const hasTopics = (state, name) =>
  [...state.partitions.values()].some(({ topic }) => (name ? topic === name : !isInternal(topic)));

// Returns the first beat (a moment of the replay) that shows what the request did: its records in
// the log, or the generation after a JoinGroup.
/** @type {(run: any, beat: any, frame: number, records: FoundRecord[]) => any} */
function withOutcome(run, beat, frame, records) {
  const later = run.beats().slice(beat?.index);
  const { api, parts = [] } = beat?.steps.find((/** @type {any} */ step) => step.frame === frame) ?? {};
  if (api === 'JoinGroup') {
    return later.find((/** @type {any} */ { steps }) => steps.some((/** @type {any} */ step) => step.members)) ?? beat;
  }
  const sent = parts.map((/** @type {any} */ part) => ({ ...part, frame, offset: part.base ?? -1 }));
  const stored = [...records, ...sent].find((record) => record.frame === frame && record.offset >= 0);
  /** @type {(entry: any) => boolean} */
  const isAppend = (entry) =>
    entry.topic === stored.topic && entry.partition === stored.partition && entry.log_end > stored.offset;
  const append = stored && run.entries.find(isAppend);
  return (append && later.find((/** @type {any} */ { settled }) => settled >= append.time_us)) || beat;
}

/** @type {(saw?: string, value?: string | null) => boolean} */
const isQuotedIn = (saw, value) => Boolean(value && saw?.includes(`"${value}"`));

/**
 * Returns the first beat from `beat` on that shows the abort of a record which the sentence quotes,
 * or else `beat`.
 * @type {(run: any, beat: any, saw: string) => any}
 */
function withAbort(run, beat, saw) {
  const aborted = [...run.last.partitions.values()]
    .flatMap(({ logs }) => [...logs.values()].flatMap(({ segments }) => segments))
    .find((/** @type {Segment} */ segment) => {
      return run.last.fateOf(segment) === 'aborted' && segment.records?.some(([, , , value]) => isQuotedIn(saw, value));
    });
  /** @type {(later: { settled: number }) => boolean} */
  const showsAbort = ({ settled }) => run.stateAt(settled).fateOf(aborted) === 'aborted';
  return (aborted && run.beats().slice(beat.index).find(showsAbort)) ?? beat;
}

/**
 * A sentence dates a change of the cluster by the last request before it, whoever sent that. Returns
 * the beat with all that happened until the next request.
 * @type {(run: any, beat: any, frame: number) => any}
 */
function withChanges(run, beat, frame) {
  /** @type {(wanted: number) => { who?: string, time_us?: number }} */
  const entryOf = (wanted) => run.entries.find((/** @type {any} */ entry) => entry.frame === wanted) ?? {};
  if (run.cast.of(entryOf(frame).who)?.node === undefined) return beat;
  return { ...beat, settled: Math.max(beat.settled, (entryOf(frame + 1).time_us ?? run.taskEnd) - 1) };
}

/**
 * In a run of several days, a sentence dates a morning by the grader's first write. Returns the beat
 * without that write, which may still make the broker remove records.
 * @type {(run: any, beat: any, frame: number) => any}
 */
function beforeMorning(run, beat, frame) {
  const { who, time_us: sent } = run.entries.find((/** @type {any} */ entry) => entry.frame === frame) ?? {};
  return run.clockTopic && run.cast.of(who)?.isLab ? { ...beat, settled: sent - 1 } : beat;
}

/**
 * After the last request of a cluster's run, the next beat is the grader's stop of the nodes. Returns
 * the end of the task instead of such a beat, if the deciding `request` belongs to the task.
 * @type {(run: any, request: any, beat: any) => any}
 */
function withinTask({ cast, taskEnd }, request, beat) {
  if (!cast.isCluster || request.time > taskEnd || beat.settled <= taskEnd) return beat;
  return { ...(beat.time > taskEnd ? request : beat), settled: taskEnd };
}

/**
 * Returns the beat (a moment of the replay) that decided a failure: that of the request which shows
 * it, or of a later fault that exposed it. Undefined if only the end of the run shows it, as for a
 * record that never came, or if the failure's `topic` did not exist yet.
 * @type {(run: any, finding?: Finding, topic?: string) => any}
 */
export function decidingBeat(run, finding, topic) {
  const { records, frames } = finding?.outcome === 'FAIL' ? subjectOf(run, finding) : { records: [], frames: [] };
  // Of two records that are compared, the later one decides.
  const frame = Math.max(
    frames[0] ?? 0,
    ...records.map((found) => found.frame).filter((sent) => frames.includes(sent)),
  );
  // No request shows what went wrong in a database. Its tables do, at the end.
  // Likewise, records that no picture of the days shows are compared with the last day.
  /** @type {(picture: import('./result_parts.mjs').Figure) => boolean} */
  const needsEnd = ({ kind, logs = [] }) =>
    kind === 'tables' || (kind === 'segments' && records.length > 0 && !logs.some((log) => log.topic === topic));
  if (!finding || !frame || run.pictures.some(needsEnd)) return undefined;
  const beats = run.beats();
  const beatOf = (/** @type {number} */ wanted) => {
    const { time_us: sent = Infinity } = run.entries.find((/** @type {any} */ entry) => entry.frame === wanted) ?? {};
    return beatOfFrame(beats, wanted) ?? beats.findLast((/** @type {any} */ { time }) => time <= sent);
  };
  const request = beatOf(frame);
  const first = withOutcome(run, request, frame, records);
  const isAboutQuorum = run.controllers > 1 && !topic;
  if (!first || !(isAboutQuorum || hasTopics(run.stateAt(first.settled), topic))) return undefined;
  const own = withinTask(run, request, withChanges(run, withAbort(run, first, finding.saw), frame));
  const fault = Math.max(...framesIn(finding.linked.fault));
  if (fault < frame) return beforeMorning(run, own, frame);
  const hit = beatOf(fault);
  // The grader kills after the request that its fault names.
  const death = beats.slice(hit?.index, hit?.index + 3).find(deathIn);
  return [death, hit].find((beat) => beat?.index >= own.index) ?? own;
}

/**
 * Returns the first beat by which the story has had each of a question's `rows`, in their order. Only
 * a quorum needs it: a log still has its earlier records at the end of the run.
 * @type {(run: any, rows: string) => any}
 */
export function predictedBeat(run, rows) {
  if (!rows || run.controllers < 2) return undefined;
  /** @type {(last: { time: number } | undefined, text: string) => { time: number } | undefined} */
  const next = (last, text) =>
    last && filteredBeats(run.beats(), text).find((/** @type {{ time: number }} */ { time }) => time > last.time);
  return rows.split(',').reduce(next, { time: -Infinity });
}

/** @type {(run: any, finding?: Finding) => Subject} */
export function subjectOf(run, finding) {
  if (finding?.outcome === 'FAIL')
    return { records: finding.records, frames: framesIn(finding.linked.saw), saw: finding.saw };
  /** @type {{ tone: string, retryOf?: { frame: number } }[]} */
  const steps = run.steps;
  const frames = steps.flatMap(({ tone, retryOf }) => (tone === 'known' && retryOf ? retryOf.frame : []));
  return { records: [], frames, isRecognized: true };
}

/**
 * The offset from which a replica differs from its leader, or has nothing more.
 * @type {(log: { start: number, segments: Segment[] }, leader: { end: number, segments: Segment[] }) => number}
 */
export function commonEnd({ start, segments }, leader) {
  const frames = new Map(leader.segments.map(({ from, frame }) => [from, frame]));
  const other = segments.find(({ from, frame }) => frame && (frames.get(from) ?? frame) !== frame);
  return Math.min(other?.from ?? segments.at(-1)?.to ?? start, leader.end);
}

// A recording keeps values as text, so the bytes of any other value are unknown.
const not_text = /[\uFFFD\p{Cc}]/gu;

/** @type {(text: string | null) => import('./log_cells.mjs').Preview} */
const previewOf = (text) => (text === null ? null : { text: text.replace(not_text, '·'), size: text.length });

/** @type {(offset: number, key: string | null, value: string | null) => Cell} */
export const cellOf = (offset, key, value) => ({
  offset,
  timestamp_ms: 0,
  key: previewOf(key),
  value: previewOf(value),
  producer_id: null,
  transactional: false,
  aborted: false,
});

/**
 * Whether the cell is one of the subject's records. A record that is missing has no offset. Its
 * value marks the input that it should have come from.
 * @type {(subject: Subject, partition: any, segment: Segment, cell: Cell) => boolean}
 */
function isAbout({ records, frames, saw, isReplay }, { topic, index }, { frame = 0 }, { offset, value }) {
  if (records.length === 0 && isQuotedIn(saw, value?.text)) return true;
  if ((records.length === 0 || isReplay) && frames.includes(frame)) return true;
  return records.some((found) =>
    found.offset < 0
      ? found.topic !== topic && previewOf(found.value)?.text === value?.text
      : found.topic === topic &&
        found.partition === index &&
        found.offset === offset &&
        [0, frame].includes(found.frame),
  );
}

/**
 * A recording has only the first records of a large batch, and none of a transaction's marker.
 * The verdict has the values of the later records that it names.
 * @type {(state: any, partition: any, log: any, subject: Subject) => Row['cells']}
 */
const cellsIn = (state, partition, log, subject) =>
  log.segments.flatMap((/** @type {Segment} */ segment) => {
    const { from, to, base = from, who, records = [] } = segment;
    const fate = state.fateOf(segment);
    const named = subject.records
      .filter((found) => found.topic === partition.topic && found.partition === partition.index)
      .filter(({ offset, frame }) => frame === segment.frame && offset >= base + records.length)
      .sort((a, b) => a.offset - b.offset)
      .map(({ offset, value }) => cellOf(offset, null, value));
    return [...records.map(([, , key, value], at) => cellOf(base + at, key, value)), ...named]
      .filter(({ offset }) => offset >= Math.max(from, log.start) && offset < to)
      .map((cell, at, cells) => ({
        ...cell,
        who,
        transactional: fate === 'open',
        aborted: fate === 'aborted',
        isBeforeGap: cell.offset + 1 < (cells[at + 1]?.offset ?? to),
        isSubject: isAbout(subject, partition, segment, cell),
        isQuoted: isQuotedIn(subject.saw, cell.value?.text),
      }));
  });

/**
 * Returns a row for each replica, except for the partitions in `pictured`, which another picture
 * shows.
 * @type {(state: any, subject: Subject, pictured: Set<string>) => Row[]}
 */
export function rowsOf(state, subject, pictured) {
  const partitions = [...state.partitions.values()].filter(
    ({ topic, place }) => !isInternal(topic) && !pictured.has(place),
  );
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  return partitions
    .sort((a, b) => topics.indexOf(a.topic) - topics.indexOf(b.topic) || a.index - b.index)
    .flatMap((partition) =>
      [...partition.logs.values()]
        .sort((a, b) => a.node - b.node)
        .map((log) => ({ partition, node: log.node, log, cells: cellsIn(state, partition, log, subject) })),
    );
}
