// The experiment "Can an order be lost or doubled?". The consumer's work is a record in a second topic.
import { t } from '../labels.mjs';
import { textOf } from '../model/log_cells.mjs';
import { correct, wrong } from './guide.mjs';
import {
  commit,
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
import { noting, onOneLog, outcome, records, step, waiting } from './log_script.mjs';

/** @typedef {import('./log_script.mjs').Round} Round */

const group = 'try-shipping';

const beginning = () => [
  step(
    t(
      'A consumer reads orders, and ships them. Each shipment is a record in a second topic, so that you can count them.',
    ),
    t('Send three orders'),
    setUp({ ships: true }, produce(...records('ann bread', 'bob tea', 'joe rice'))),
  ),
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

/** @type {(planned: number) => Round['result']} */
const shipmentsOfBread =
  (planned) =>
  ({ shipped }) => {
    const all = (shipped.partitions[0].records ?? []).map(({ value }) => ({ key: '', value: textOf(value) }));
    const times = all.filter(({ value }) => value === 'bread').length;
    return outcome(times === planned, t('the shipments are {}. Shipments of `bread`: {}.', valuesOf(all), times));
  };

/** @type {() => Round} */
const commitFirst = () => ({
  title: t('Commit, and then work'),
  setup: 2,
  question: t(
    'The consumer has read `bread`. It commits, and crashes before it has shipped that order. How often is `bread` shipped in the end?',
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
  stages: [...beginning(), step(t('The consumer commits before its work.'), t('Commit'), commit(group)), ...ending()],
  result: shipmentsOfBread(0),
});

/** @type {() => Round} */
const workFirst = () => ({
  title: t('Work, and then commit'),
  setup: 2,
  question: t(
    'This time, the consumer ships `bread` first, and crashes before it has committed. How often is `bread` shipped in the end?',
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
  ],
  result: shipmentsOfBread(2),
});

const [tea] = records('bob tea');

/** @type {() => Round} */
const transaction = () => ({
  title: t('A transaction crashes'),
  setup: 3,
  question: t(
    'A consumer with `isolation.level=read_committed` wants only records that will not be aborted. It reads from the beginning now. What does it get?',
  ),
  choices: [
    wrong(
      t('`bread`, `tea` and `rice`.'),
      t(
        'A consumer with `read_uncommitted` gets those. That is the default of the Java client, but not of librdkafka.',
      ),
    ),
    wrong(
      t('`bread` and `rice`.'),
      t('`tea` could still be committed, and a consumer gets records in order. So `rice` has to wait.'),
    ),
    correct(
      t('Only `bread`.'),
      t(
        "While a transaction is open, `read_committed` stops where it begins, at the last stable offset. The producer's restart has now aborted it, as a timeout would. An aborted record stays in the log: `read_committed` skips it, and `read_uncommitted` does not.",
      ),
    ),
  ],
  stages: [
    step(
      t('This round has a new topic with one partition.'),
      t('Send one order'),
      setUp({}, produce(...records('ann bread'))),
    ),
    step(
      t(
        "A transaction makes a producer's records count all together, or not at all. They enter the log at once. A marker later says whether the transaction is committed or aborted. That is not a consumer's commit ▲.",
      ),
      t('Send an order in a transaction, and crash'),
      transact(tea, false),
    ),
    step(
      t('The transaction stays open. Another producer writes without one.'),
      t('Send another order'),
      produce(...records('joe rice')),
    ),
    step(
      t('One consumer has `read_committed`. Another has `read_uncommitted`, and ignores transactions.'),
      t('Read with both'),
      readAtBothLevels(),
    ),
    noting(({ consumers }) => ({ early: consumers })),
    step(
      t(
        'The producer starts again under the same name, its `transactional.id`. It sends its order again, and commits.',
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
    step(t('Two new consumers read from the beginning.'), t('Read again'), readAtBothLevels()),
  ],
  result: ({ early, consumers }) =>
    outcome(
      early.read_committed.got.length === 1 && consumers.read_committed.got.length === 3,
      t(
        '`read_committed` got {} while the transaction was open. After the restart, it got {}, and `read_uncommitted` got {}.',
        ...[early.read_committed, consumers.read_committed, consumers.read_uncommitted].map(({ got }) => valuesOf(got)),
      ),
    ),
});

/** @type {() => import('./log_script.mjs').LogScript} */
export const script = () => ({
  id: 'delivery-experiment',
  heading: t('Delivery'),
  title: t('Experiment: can an order be lost or doubled?'),
  intro: t(
    'In three rounds, you crash a consumer and a producer of a real topic. You predict each result first. Each round deletes the topic of the one before.',
  ),
  conclusion: t(
    'Now try your own ideas below. For example, read several orders, commit, and crash. The next read restarts the consumer.',
  ),
  rounds: onOneLog(commitFirst(), workFirst(), transaction()),
  playground: setUp({ ships: true }),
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
