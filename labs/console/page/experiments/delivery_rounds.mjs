// The experiment "Can an order be lost or doubled?". The consumer's work is a record in a second topic.
import { t } from '../labels.mjs';
import { textOf } from '../model/log_cells.mjs';
import {
  commit,
  committedBy,
  consume,
  crash,
  produce,
  read,
  readAtBothLevels,
  setUp,
  ship,
  transact,
  valuesOf,
} from './log_actions.mjs';
import { onOneLog, preparing, records, step, taskOnLog, waiting } from './log_script.mjs';
import { correct, notYet, outcome, solved, wrong } from './script.mjs';

/** @typedef {import('./log_script.mjs').Round} Round */

const group = 'try-shipping';

/** @type {(log: import('../model/log_cells.mjs').Log) => { key: string, value: string, offset: number }[]} */
const ordersIn = ({ partitions: [{ records: stored = [] }] }) =>
  stored
    .filter(({ marker, aborted }) => !marker && !aborted)
    .map(({ key, value, offset }) => ({ key: textOf(key), value: textOf(value), offset }));

const threeOrders = setUp({ ships: true }, produce(...records('ann bread', 'bob tea', 'joe rice')));

const shipping = () =>
  t(
    'A consumer reads orders, and ships them. Each shipment is a record in a second topic, so that you can count them.',
  );

const beginning = () => [
  preparing(threeOrders),
  step(
    t(
      "The consumer's position △ is only in its memory. A commit ▲ stores it in the broker. Without a commit, this consumer starts at the beginning, because it has `auto.offset.reset=earliest`.",
    ),
    t('Read the first order'),
    read(group, 1),
  ),
];

const ending = () => [
  step(t('A crash erases the memory, with the position and the order in it.'), t('Crash the consumer'), crash(group)),
  step(t('The new consumer ships every order that it gets, and commits.'), t('Restart the consumer'), consume(group)),
];

/** @type {(planned: number) => import('./log_script.mjs').Stage} */
const shipmentsOfBread = (planned) => ({
  result: ({ shipped }) => {
    const all = ordersIn(shipped);
    const times = all.filter(({ value }) => value === 'bread').length;
    // A missing shipment shows something only if the other two orders were shipped.
    return outcome(
      times === planned && all.length === planned + 2,
      t('the shipments are {}. Shipments of `bread`: {}.', valuesOf(all), times),
    );
  },
});

/** @type {() => Round} */
const commitFirst = () => ({
  title: t('Commit, and then work'),
  intro: shipping(),
  setup: 2,
  question: t(
    'The consumer has read `bread`. It commits, and crashes before it has shipped that order. How many times is `bread` shipped in the end?',
  ),
  choices: [
    correct(
      t('Never.'),
      t(
        'The new consumer continues at the committed offset, after `bread`. The record is still in the log, but this group will not get it again. This is at-most-once delivery.',
      ),
    ),
    wrong(
      t('Once.'),
      t('The broker does not know what a consumer has done with a record. It knows only the committed offset.'),
    ),
    wrong(t('Twice.'), t('A group gets a record again only if its committed offset is not past that record.')),
  ],
  stages: [
    ...beginning(),
    step(t('The consumer commits before its work.'), t('Commit'), commit(group)),
    ...ending(),
    shipmentsOfBread(0),
  ],
});

/** @type {() => Round} */
const workFirst = () => ({
  title: t('Work, and then commit'),
  intro: shipping(),
  setup: 2,
  question: t(
    'This time, the consumer ships `bread` first, and crashes before it has committed. How many times is `bread` shipped in the end?',
  ),
  choices: [
    wrong(t('Never.'), t('The shipment was made before the crash, and nothing takes it back.')),
    wrong(
      t('Once.'),
      t('The broker does not know what a consumer has done with a record. It knows only the committed offset.'),
    ),
    correct(
      t('Twice.'),
      t(
        'Without a commit, the new consumer gets `bread` again. This is at-least-once delivery: nothing is lost, but the work must tolerate a repetition, for example by skipping order IDs that it knows.',
      ),
    ),
  ],
  stages: [
    ...beginning(),
    step(t('The consumer works before its commit.'), t('Ship the order'), ship(group)),
    ...ending(),
    shipmentsOfBread(2),
  ],
});

const [tea] = records('bob tea');

/** @type {(planned: number) => import('./log_script.mjs').Stage} */
const readings = (planned) => ({
  result: ({ consumers: { read_committed: careful, read_uncommitted: other } }) =>
    outcome(
      careful.got.length === planned,
      t('`read_committed` got {}, and `read_uncommitted` got {}.', valuesOf(careful.got), valuesOf(other.got)),
    ),
});

/** @type {() => Round} */
const transaction = () => ({
  title: t('A transaction crashes'),
  intro: t('This round has a new topic with one partition and one order.'),
  setup: 3,
  question: t(
    'A consumer with `isolation.level=read_committed` wants only records that will not be aborted. It reads from the beginning now. What does it get?',
  ),
  choices: [
    wrong(
      t('`bread`, `tea` and `rice`.'),
      t('A consumer with `read_uncommitted` gets those. The default depends on the Kafka library that you use.'),
    ),
    wrong(
      t('`bread` and `rice`.'),
      t('`tea` could still be committed, and a consumer gets the older record first. So `rice` has to wait.'),
    ),
    correct(
      t('Only `bread`.'),
      t(
        'While a transaction is open, `read_committed` stops where it begins, at the last stable offset. It gets `rice` only when the transaction has ended.',
      ),
    ),
  ],
  stages: [
    preparing(setUp({}, produce(...records('ann bread')))),
    step(
      t(
        "A transaction makes a producer's records count all together, or not at all. They enter the log at once. A marker later says whether the transaction is committed or aborted. That is not a consumer's commit ▲.",
      ),
      t('Send an order in a transaction, and crash'),
      transact(tea, false),
    ),
    step(
      t(
        'The transaction is open: it has no marker yet. It begins at ◆, the last stable offset. Another producer writes without a transaction.',
      ),
      t('Send another order'),
      produce(...records('joe rice')),
    ),
    step(
      t('One consumer has `read_committed`. Another has `read_uncommitted`, and ignores transactions.'),
      t('Read with both'),
      readAtBothLevels(),
    ),
    readings(1),
    step(
      t(
        'The producer starts again under the same name, its `transactional.id`. That aborts the open transaction, as a timeout would. The producer sends its order again, and commits.',
      ),
      t('Restart the producer'),
      transact(tea, true),
    ),
    waiting(
      t('The broker writes the markers …'),
      ({
        log: {
          partitions: [{ stable, end }],
        },
      }) => stable === end && {},
    ),
    step(
      t(
        'An aborted record stays in the log, but `read_committed` skips it. Two new consumers read from the beginning.',
      ),
      t('Read again'),
      readAtBothLevels(),
    ),
    readings(3),
  ],
});

// An order is lost if it has no shipment, the group has committed past it, and the consumer cannot ship it any more.
/** @type {(scene: import('./log_script.mjs').Scene) => import('./script.mjs').TaskState} */
function lossOfOne({ log, shipped, consumers }) {
  const unshipped = ordersIn(log);
  for (const { key, value } of ordersIn(shipped)) {
    const at = unshipped.findIndex((order) => order.key === key && order.value === value);
    if (at >= 0) unshipped.splice(at, 1);
  }
  const { positions, got = [] } = consumers[group] ?? {};
  const held = got.length > 0 ? positions?.[0] - 1 : -1;
  const next = Math.min(committedBy(log, group) ?? 0, positions?.[0] ?? Infinity);
  const lost = unshipped.filter(({ offset }) => offset < next && offset !== held);
  const open = unshipped.filter((order) => !lost.includes(order));
  return lost.length === 1 && open.length === 0
    ? solved(t('the group has committed past {}, which has no shipment.', valuesOf(lost)))
    : notYet(t('the group has lost {}, and can still ship {}.', valuesOf(lost), valuesOf(open)));
}

/** @type {() => import('./log_script.mjs').LogScript} */
export const script = () => ({
  id: 'delivery-experiment',
  heading: t('Delivery'),
  title: t('Experiment: can an order be lost or doubled?'),
  intro: t(
    'In three rounds, you crash a consumer and a producer of a real topic. You predict each result first. Each round deletes the topic of the one before.',
  ),
  rounds: onOneLog(commitFirst(), workFirst(), transaction()),
  rules: [
    t('If a consumer commits before its work, a crash can lose a record. This is at-most-once delivery.'),
    t('If it commits after its work, a crash can repeat a record. This is at-least-once delivery.'),
    t('A consumer with `read_committed` waits at an open transaction, and skips aborted records.'),
  ],
  task: taskOnLog(
    t('lose exactly one order'),
    t('Ship all the others. After a crash, the next read restarts the consumer.'),
    lossOfOne,
  ),
  playground: threeOrders,
  typed: { key: 'ann', value: 'eggs' },
  buttons: (typed) => [
    [t('Send'), produce(typed)],
    [t('Read one record'), read(group, 1)],
    [t('Ship the order'), ship(group)],
    [t('Commit'), commit(group)],
    [t('Crash the consumer'), crash(group)],
    [t('Send an order in a transaction, and crash'), transact(typed, false)],
    [t('Restart the producer'), transact(typed, true)],
    [t('Read with both'), readAtBothLevels()],
  ],
});
