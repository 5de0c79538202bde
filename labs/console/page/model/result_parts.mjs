// Which drawings the picture of a lab's result has, and their order: the first one shows what the
// result's sentence is about. Pure.
import { placeOf } from './messages.mjs';

/**
 * @typedef {import('./run_logs.mjs').Finding} Finding
 * @typedef {import('./run_logs.mjs').Subject} Subject
 * @typedef {{ topic: string, partition: number }} Partition
 * @typedef {{ kind: string, logs?: Partition[], items?: { time_us: number, records: Partition[],
 *             offsets: Partition[] }[] } & Partial<Partition>} Figure
 *   A picture of labs/grader/story/pictures/pictures.h.
 * @typedef {Figure | 'replicas' | 'logs' | 'quorum'} Part
 */

/**
 * Returns the words of a text that may be names of topics. `orders-0` names `orders`, and a quoted
 * value names nothing.
 * @type {(text?: string) => string[]}
 */
const wordsIn = (text = '') =>
  (text.replace(/"[^"]*"/g, (quote) => (/\s/.test(quote) ? '' : quote)).match(/[\w.-]*\w/g) ?? []).flatMap((word) => [
    word,
    word.replace(/-\d+$/, ''),
  ]);

/**
 * Returns the topics that a failure is about, the most important one first: those of its records,
 * those that its sentence names, and that of the request which shows it.
 * @type {(run: any, finding: Finding | undefined, subject: Subject) => string[]}
 */
export function topicsOf(run, finding, { records, frames }) {
  if (finding?.outcome !== 'FAIL') return [];
  const known = new Set([...run.last.partitions.values()].map(({ topic }) => topic));
  const request = run.steps.find(
    (/** @type {any} */ { frame, who }) => frame === frames[0] && run.cast.of(who)?.isClient,
  );
  const topicsIn = (/** @type {(string | undefined)[]} */ ...texts) =>
    texts.flatMap(wordsIn).filter((word) => known.has(word));
  const requested = topicsIn(...(request?.row.object?.match(/[\w.-]+(?=\[)/g) ?? []));
  // A topic's name may also be an ordinary word of the sentence, so the request's topic goes first.
  const named = topicsIn(finding.saw, finding.headline).sort((a, b) => byTopic(requested)({ topic: a }, { topic: b }));
  const found = [...records.map(({ topic }) => topic), ...named, ...requested].filter(Boolean);
  return [...new Set(found.length > 0 || run.pictures.length > 0 ? found : topicsIn(finding.expected))];
}

/**
 * Returns the partitions whose records a figure draws one by one.
 * @type {(figure: Figure) => Partial<Partition>[]}
 */
const logsIn = (figure) => (['calls', 'deliveries'].includes(figure.kind) ? [figure] : (figure.logs ?? []));

/**
 * Returns the partitions that need no row of their own, because a figure shows them.
 * @type {(run: { pictures: Figure[] }) => Set<string>}
 */
export const picturedIn = (run) =>
  new Set(run.pictures.flatMap(logsIn).map(({ topic, partition }) => placeOf(topic, partition)));

/**
 * Returns whether a figure's data has this request.
 * @type {(data: any, frame: number) => boolean}
 */
const hasFrame = (data, frame) =>
  data instanceof Object && (data.frame === frame || Object.values(data).some((inner) => hasFrame(inner, frame)));

/** @type {(figure: Figure, topic: string | undefined, subject: Subject) => boolean} */
function isAbout(figure, topic, { records, frames }) {
  if (figure.kind === 'tables') return true;
  if (records.some(({ offset }) => offset < 0)) return false;
  if (records.length > 0 && hasFrame(figure, records[0].frame || NaN)) return true;
  const shows = (/** @type {Partial<Partition>} */ each) => each.topic === topic;
  if (figure.items) {
    return figure.items.some(
      (item) => [...item.records, ...item.offsets].some(shows) && hasFrame(item, frames[0] ?? NaN),
    );
  }
  return topic !== undefined && (logsIn(figure).some(shows) || (shows(figure) && records.length === 0));
}

/**
 * Returns a comparison that puts the given topics first, in their order.
 * @type {(topics: string[]) => (a: { topic: string }, b: { topic: string }) => number}
 */
export function byTopic(topics) {
  const rankOf = (/** @type {string} */ topic) => (topics.includes(topic) ? topics.indexOf(topic) : topics.length);
  return (a, b) => rankOf(a.topic) - rankOf(b.topic);
}

/**
 * Returns whether the run is about moving partitions: it has a spare broker, or a replica has moved.
 * @type {(run: any) => boolean}
 */
const movesReplicas = (run) =>
  run.cast.spareNodes.length > 0 ||
  [...run.last.partitions.values()].some(({ replicas, firstReplicas }) => `${replicas}` !== `${firstReplicas}`);

/**
 * Returns the drawings at one moment. `topics` is the result of topicsOf(), and `isFocused` means
 * that the picture belongs to a failure's sentence, or to a prediction.
 * @type {(run: any, time: number, subject: Subject, topics: string[], isFocused: boolean) => Part[]}
 */
export function partsOf(run, time, subject, topics, isFocused) {
  /** @type {Figure[]} */
  const figures = run.pictures
    .filter((/** @type {Figure} */ { items }) => subject.isReplay || !items || items[0].time_us <= time)
    .map((/** @type {Figure} */ each) => (each.logs ? { ...each, logs: each.logs.toSorted(byTopic(topics)) } : each));
  const first = figures.filter((figure) => topics.length === 0 || isAbout(figure, topics[0], subject));
  /** @type {Part[]} */
  const logs = !movesReplicas(run)
    ? ['logs']
    : subject.isReplay
      ? ['replicas', 'logs']
      : subject.records.length > 0
        ? ['logs', 'replicas']
        : ['replicas'];
  const parts = [...first, ...logs, ...figures.filter((figure) => !first.includes(figure))];
  if (run.controllers < 2) return parts;
  return isFocused && topics.length === 0 ? ['quorum', ...parts] : [...parts, 'quorum'];
}
