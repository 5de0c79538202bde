// The experiment "When is a record removed?". A record's age comes from its timestamp, and so does the
// end of a segment. So the rounds write records from hours ago, and nobody waits.
import { t } from '../labels.mjs';
import { textOf } from '../model/log_cells.mjs';
import { billing, commitTo, committedBy, configure, hour_ms, produce, setUp, valuesOf } from './log_actions.mjs';
import { onOneLog, preparing, records, step, taskOnLog, waiting } from './log_script.mjs';
import { correct, notYet, outcome, solved, wrong } from './script.mjs';

/**
 * @typedef {import('./log_script.mjs').Round} Round
 * @typedef {import('./log_script.mjs').Scene} Scene
 */

const config = { 'segment.ms': 3 * hour_ms };
const compact = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0.01 };

// The offsets of the round's own records that the log no longer has. A record that the page has not
// loaded is not known to be gone.
/** @type {(scene: Scene) => number[]} */
function goneIn({ sent, log }) {
  const { records: loaded, start, end, from = start } = log.partitions[0];
  const isMissing = (/** @type {number} */ offset) =>
    loaded && offset < end && (from <= offset || from <= start) && !loaded.some((one) => one.offset === offset);
  return sent.map(({ offset }) => offset).filter((offset) => offset < start || isMissing(offset));
}

/** @type {(words: string, count: number, name: string) => import('./log_script.mjs').Stage} */
const removalOf = (words, count, name) =>
  waiting(words, (scene) => goneIn(scene).length >= count && { [name]: goneIn(scene) });

/** @type {(scene: Scene, customer: string) => import('../model/log_cells.mjs').LogRecord[]} */
const addressesOf = ({ log }, customer) =>
  log.partitions
    .flatMap((partition) => partition.records ?? [])
    .filter(({ key, value }) => value && textOf(key) === customer);

const cleaning = () => t('The log cleaner compacts the closed segments …');

/** @type {() => Round} */
const retention = () => ({
  title: t('Retention'),
  intro: t(
    'This topic has the orders of the last eleven hours. A partition is stored in files called segments, each named after its first offset. New records go to the last one, the active segment. Here, a segment spans at most three hours.',
  ),
  setup: 1,
  question: t(
    'The segments begin at the offsets 0, 3 and 5. The group `try-billing` has read only the first order. You set the retention, `retention.ms`, to five hours. Which orders are deleted?',
  ),
  choices: [
    wrong(
      t('The four that are older than five hours.'),
      t('Retention never deletes single records. A segment stays until its newest record has expired.'),
    ),
    wrong(
      t('Only the first one, because nobody has read the others.'),
      t('Retention does not look at any group. A group that is too slow loses records.'),
    ),
    correct(
      t('The three in the first segment.'),
      t(
        'Retention deletes a whole segment when its newest record has expired, whether anybody has read it or not. So a record can outlive its retention. The remaining records keep their offsets.',
      ),
    ),
  ],
  stages: [
    preparing(
      setUp(
        { config },
        produce(
          ...records('ann bread 11', 'bob tea 10', 'joe rice 9', 'ann jam 6', 'eve soap 4', 'bob milk 1', 'joe figs 0'),
        ),
        commitTo(billing, () => ({ 0: 1 })),
      ),
    ),
    step(t('The default retention is seven days.'), t('Keep five hours'), configure({ 'retention.ms': 5 * hour_ms })),
    removalOf(t('The broker looks for expired segments …'), 1, 'gone'),
    {
      result: ({ gone, log }) =>
        outcome(
          gone.length === 3,
          t(
            'the broker deleted the offsets {}. `try-billing` had not read {} of these orders.',
            gone.join(', '),
            gone.filter((/** @type {number} */ offset) => offset >= (committedBy(log, billing) ?? 0)).length,
          ),
        ),
    },
  ],
});

/** @type {(scene: Scene, removed: number[], planned: number) => import('./script.mjs').Outcome} */
function compacted(scene, removed, planned) {
  const left = addressesOf(scene, 'ann').map(({ value }) => ({ key: 'ann', value: textOf(value) }));
  return outcome(
    left.length === planned,
    t('the log cleaner removed the offsets {}. The key `ann` still has {}.', removed.join(', '), valuesOf(left)),
  );
}

/** @type {() => Round} */
const compaction = () => ({
  title: t('Compaction'),
  intro: t(
    "This topic says where each customer lives. The key is the customer, and only the key's latest value matters.",
  ),
  setup: 1,
  question: t(
    'Compaction removes a record if a later one has the same key, but it looks only at closed segments. The active segment begins at offset 5. Which records with the key `ann` remain after the first compaction?',
  ),
  choices: [
    wrong(
      t('Only `Bern`, the latest one.'),
      t('That is true only later. The log cleaner does not read the active segment.'),
    ),
    correct(
      t('`Kyiv`, `Riga` and `Bern`.'),
      t(
        "The log cleaner keeps each key's latest record in the closed segments, and leaves the active segment alone. So a consumer can still get several values of a key, and the last one counts. No record changes its offset: the log gets gaps.",
      ),
    ),
    wrong(
      t('Only `Bern`, and it moves to a lower offset.'),
      t('An offset never changes. Otherwise each committed offset would point to another record.'),
    ),
  ],
  stages: [
    preparing(
      setUp(
        { config },
        produce(
          ...records('ann Oslo 8', 'bob Rome 8', 'ann Kyiv 8', 'eve Lima 8', 'bob Pune 8', 'ann Riga 4', 'ann Bern 4'),
        ),
      ),
    ),
    step(
      t(
        "With `cleanup.policy=compact`, the broker's log cleaner compacts the topic. By default, it waits until half of a log is new. Here, it does not wait.",
      ),
      t('Turn compaction on'),
      configure(compact),
    ),
    removalOf(cleaning(), 2, 'first'),
    { result: (scene) => compacted(scene, scene.first, 3) },
    step(
      t('The active segment is more than three hours old, so the next record closes it.'),
      t('Start a new segment'),
      produce(...records('joe Baku')),
    ),
    removalOf(cleaning(), 4, 'all'),
    {
      result: (scene) =>
        compacted(
          scene,
          scene.all.filter((/** @type {number} */ offset) => !scene.first.includes(offset)),
          1,
        ),
    },
  ],
});

/** @type {() => Round} */
const tombstone = () => ({
  title: t('A tombstone'),
  intro: t('This topic is compacted from the start. Each key has one record, so there is nothing to remove.'),
  setup: 1,
  question: t(
    'Bob closes his account. You write a tombstone: a record with the key `bob` and no value (`null`). What remains of Bob after the next compaction of that record?',
  ),
  choices: [
    correct(
      t('Only the tombstone.'),
      t(
        "The tombstone is the key's latest record, so it replaces the older ones. It stays for `delete.retention.ms`, one day by default, so that consumers can learn of the deletion. Then it is removed, too.",
      ),
    ),
    wrong(
      t('Nothing.'),
      t('Then a consumer that has read his address, but not yet the tombstone, would keep that address forever.'),
    ),
    wrong(t('His address and the tombstone.'), t('That is true only until the log cleaner has reached the tombstone.')),
  ],
  stages: [
    preparing(
      setUp({ config: { ...config, ...compact } }, produce(...records('ann Oslo 8', 'bob Rome 8', 'eve Lima 8'))),
    ),
    step(
      t('A deletion is just another record at the end of the log.'),
      t('Send the tombstone'),
      produce({ key: 'bob', value: null, hours: 4 }),
    ),
    step(
      t('The log cleaner cannot see a tombstone in the active segment.'),
      t('Start a new segment'),
      produce(...records('joe Baku')),
    ),
    removalOf(cleaning(), 1, 'gone'),
    {
      result: ({ gone, sent: [, address, , { offset }] }) =>
        outcome(
          `${gone}` === `${address.offset}`,
          t('the log cleaner removed offset {}. The tombstone has offset {}.', gone.join(', '), offset),
        ),
    },
  ],
});

/** @type {(scene: Scene) => import('./script.mjs').TaskState} */
function removalOfBob(scene) {
  const [bob] = addressesOf(scene, 'bob');
  if (!addressesOf(scene, 'ann').some(({ offset }) => offset === 0)) {
    return notYet(t('the address of Ann at offset 0 is gone. Click "New topic" to try again.'));
  }
  return bob
    ? notYet(t('the log has an address of Bob at offset {}.', bob.offset))
    : solved(t("the log has no address of Bob, and Ann's address is still at offset 0."));
}

/** @type {() => import('./log_script.mjs').LogScript} */
export const script = () => ({
  id: 'retention-experiment',
  heading: t('Retention and compaction'),
  title: t('Experiment: when is a record removed?'),
  intro: t(
    'In three rounds, a real broker removes records by age and by key. You predict each result first. Each round deletes the topic of the one before.',
  ),
  rounds: onOneLog(retention(), compaction(), tombstone()),
  rules: [
    t('Retention deletes whole segments, whether anybody has read them or not.'),
    t("Compaction keeps each key's latest record, and leaves the active segment alone."),
    t('A tombstone deletes a key from a compacted topic. No record ever changes its offset.'),
  ],
  task: taskOnLog(
    t("remove Bob's address, and keep Ann's"),
    t('In this topic, a record starts a new segment if the active one is more than five seconds old.'),
    removalOfBob,
  ),
  cleansUp: true,
  playground: setUp({ config: { 'segment.ms': 5000 } }, produce(...records('ann Oslo', 'bob Rome'))),
  typed: { key: 'joe', value: 'Baku' },
  buttons: (typed) => [
    [t('Send'), produce(typed)],
    [t('Send the tombstone'), produce({ key: typed.key, value: null })],
    [t('Keep 20 seconds'), configure({ 'cleanup.policy': 'delete', 'retention.ms': 20_000 })],
    [t('Turn compaction on'), configure(compact)],
  ],
});
