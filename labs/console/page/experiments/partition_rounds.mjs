// The experiment "Where does a record go?".
import { t } from '../labels.mjs';
import { textOf } from '../model/log_cells.mjs';
import {
  addPartition,
  billing,
  commit,
  committedBy,
  consume,
  produce,
  read,
  rewind,
  setUp,
  valuesOf,
} from './log_actions.mjs';
import { onOneLog, preparing, records, step, taskOnLog, waiting } from './log_script.mjs';
import { correct, notYet, outcome, solved, wrong } from './script.mjs';

/** @typedef {import('./log_script.mjs').Round} Round */

const shipping = 'try-shipping';
const audit = 'try-audit';

/** @type {() => Round} */
const keys = () => ({
  title: t('Keys and partitions'),
  intro: t('A topic consists of partitions. Each partition is a log: a list that grows only at its end.'),
  setup: 2,
  question: t(
    "Bob's first order is in partition 0. He sends a second one. Then you add a fourth partition, and he sends a third. Where do these two orders go?",
  ),
  choices: [
    wrong(
      t('Each goes to the partition with the fewest records.'),
      t(
        'The producer does not look at the sizes. For a record with a key, only the key and the number of partitions count.',
      ),
    ),
    wrong(
      t("Both go to partition 0, because Kafka remembers each key's partition."),
      t('Nobody remembers it. The producer computes the partition again for each record.'),
    ),
    correct(
      t('The second goes to partition 0, but the third may go elsewhere.'),
      t(
        "The producer turns the key into a number, its hash, and divides it by the number of partitions. The remainder is the partition. So a key's records stay together, until you add partitions. Old records never move. Kafka keeps the sequence of records only within a partition.",
      ),
    ),
  ],
  stages: [
    preparing(setUp({ partitions: 3 }, produce(...records('ann bread')))),
    step(
      t(
        'Each order is a record. Its key is the customer, its value is the item, and its offset is its place in the partition. The next record gets the end offset.',
      ),
      t('Send three more orders'),
      produce(...records('bob tea', 'joe rice', 'ann jam')),
    ),
    step(
      t('Records with the same key have the same color.'),
      t("Send Bob's second order"),
      produce(...records('bob milk')),
    ),
    step(t('The shop grows, and needs more partitions.'), t('Add a partition'), addPartition()),
    waiting(t('The broker creates the partition …'), ({ log }) => log.partitions.length > 3 && {}),
    step(t('No record has moved to the new partition.'), t("Send Bob's third order"), produce(...records('bob salt'))),
    {
      result: ({ sent: [, tea, , , milk, salt] }) =>
        outcome(
          tea.partition === milk.partition && milk.partition !== salt.partition,
          t("Bob's orders went to the partitions {}, {} and {}.", tea.partition, milk.partition, salt.partition),
        ),
    },
  ],
});

/** @type {() => Round} */
const groups = () => ({
  title: t('Two groups'),
  intro: t('This round has a new topic with one partition and four orders.'),
  setup: 3,
  question: t(
    'The group `try-billing` has read three of four orders, and committed. Now another group, `try-shipping`, starts at the beginning. What does it get?',
  ),
  choices: [
    wrong(
      t('Only the fourth order, because the others have been consumed.'),
      t('A queue would do that. In a log, neither reading nor committing removes a record.'),
    ),
    correct(
      t('All four orders.'),
      t('Reading removes nothing. Each group has its own committed offset, where it continues after a restart.'),
    ),
    wrong(
      t('Nothing, until the first group has finished.'),
      t('A group locks nothing. Any number of groups can read a partition at the same time.'),
    ),
  ],
  stages: [
    preparing(setUp({}, produce(...records('ann bread', 'bob tea', 'joe rice', 'ann jam')))),
    step(
      t(
        'A consumer reads for a group, which stands for one application. Its position △, the next offset to read, is only in its memory.',
      ),
      t('Read three orders'),
      read(billing, 3),
    ),
    step(
      t("A commit ▲ stores that position in the broker. The group's lag is the distance from there to the end offset."),
      t('Commit'),
      commit(billing),
    ),
    step(t('The second group reads what it finds, and commits.'), t('Read as the second group'), consume(shipping)),
    {
      result: ({
        consumers: {
          [shipping]: { got },
        },
      }) => outcome(got.length === 4, t('the second group got {}.', valuesOf(got))),
    },
    step(t('Watch the lag of both groups.'), t('Send another order'), produce(...records('eve soap'))),
    {
      result: ({ log }) => {
        const lags = [billing, shipping].map((group) => log.partitions[0].end - (committedBy(log, group) ?? 0));
        return outcome(true, t('the first group now has a lag of {}, and the second group a lag of {}.', ...lags));
      },
    },
  ],
});

/** @type {() => Round} */
const starts = () => ({
  title: t('Where a group starts'),
  intro: t('This round has a new topic with one partition and three orders.'),
  setup: 4,
  question: t(
    'A new group, `try-audit`, starts with the default settings of Apache Kafka. Then a fourth order arrives. What does that group get?',
  ),
  choices: [
    wrong(t('All four orders.'), t('That needs `auto.offset.reset=earliest`, which is not the default.')),
    correct(
      t('Only the fourth order.'),
      t(
        'A group without a committed offset starts where the setting `auto.offset.reset` says. The default is `latest`: the end of the log.',
      ),
    ),
    wrong(
      t('Nothing, because it has no committed offset.'),
      t('A missing offset is no error, unless you set `auto.offset.reset=none`.'),
    ),
  ],
  stages: [
    preparing(setUp({}, produce(...records('ann bread', 'bob tea', 'joe rice')))),
    step(t('The group `try-billing` reads from the beginning, and commits.'), t('Read all orders'), consume(billing)),
    step(
      t('To repeat its work from offset 1, you stop the group, and move its offset back.'),
      t('Rewind the group'),
      rewind(billing, 1),
    ),
    step(t('The log is unchanged.'), t('Read again'), consume(billing)),
    step(t('The new group has never committed an offset.'), t('Start the new group'), consume(audit, 'latest')),
    step(t('Its first commit shows where it has started.'), t('Send another order'), produce(...records('eve soap'))),
    step(t('The new group continues at its committed offset.'), t('Read as the new group'), consume(audit, 'latest')),
    {
      result: ({
        log,
        consumers: {
          [audit]: { got },
        },
      }) =>
        outcome(
          got.length === 1,
          t('the new group got {} of the {} orders: {}.', got.length, log.partitions[0].end, valuesOf(got)),
        ),
    },
  ],
});

/** @type {(scene: import('./log_script.mjs').Scene) => import('./script.mjs').TaskState} */
function spreadOfAnn({ log }) {
  const places = log.partitions
    .filter(({ records: stored = [] }) => stored.some(({ key }) => textOf(key) === 'ann'))
    .map(({ index }) => index);
  if (places.length > 1) return solved(t("Ann's orders are in the partitions {}.", places.join(', ')));
  return notYet(
    places.length === 1 ? t("all of Ann's orders are in partition {}.", places[0]) : t('no record has the key `ann`.'),
  );
}

/** @type {() => import('./log_script.mjs').LogScript} */
export const script = () => ({
  id: 'partitions-experiment',
  heading: t('Partitions and offsets'),
  title: t('Experiment: where does a record go?'),
  intro: t(
    "You write orders to a real topic, and read them. Each of the three rounds deletes the previous round's topic.",
  ),
  rounds: onOneLog(keys(), groups(), starts()),
  rules: [
    t('Records with the same key go to the same partition, as long as the number of partitions stays the same.'),
    t('Reading removes nothing. Each group has its own committed offsets.'),
    t('A group without a committed offset starts where `auto.offset.reset` says.'),
  ],
  task: taskOnLog(t("get Ann's orders into two partitions"), t('Her key is `ann`.'), spreadOfAnn),
  // With four partitions, one more moves the key `ann`. With three, it would stay in partition 2.
  playground: setUp({ partitions: 4 }, produce(...records('ann bread', 'bob tea', 'joe rice'))),
  typed: { key: 'ann', value: 'eggs' },
  buttons: (typed) => [
    [t('Send'), produce(typed)],
    [t('Read one record'), read(billing, 1)],
    [t('Commit'), commit(billing)],
    [t('Rewind'), rewind(billing, 0)],
    [t('Add a partition'), addPartition()],
  ],
});
