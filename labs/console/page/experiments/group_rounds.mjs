// The rounds of the consumer group experiment. Each round starts with the same topic and consumers, and
// each step changes one thing. A step sends a command, and then waits until it can observe the effect.
import { lengthOf } from '../model/group_experiment.mjs';
import { count, number } from '../model/text.mjs';
import { correct, wrong } from './guide.mjs';

/**
 * @typedef {import('../model/group_experiment.mjs').Group} Group
 * @typedef {object} GroupStep
 * @property {(seen: any[]) => string} words gets the observations of the earlier steps
 * @property {string} button
 * @property {[string, object]} command
 * @property {string} during
 * @property {(group: Group, before: Snapshot) => unknown} observe returns false until the effect is visible
 * @typedef {ReturnType<typeof snapshotOf>} Snapshot
 */

const orders_to_watch = 150;
const visible_backlog = 50;

/** @param {Group} group */
export const snapshotOf = ({ partitions, repeated }) => ({
  sent: partitions.reduce((sum, { end }) => sum + (end ?? 0), 0),
  backlog: Math.max(...partitions.map(({ waiting }) => waiting ?? 0)),
  repeated,
});

/** @type {GroupStep} */
const start = {
  words: () => 'Customers send 30 orders a second to three partitions. One consumer can process 20 orders a second.',
  button: 'Start three consumers',
  command: ['start', { partitions: 3, consumers: 3, keys: 'many' }],
  during: 'The consumers join the group, start processing, and commit their offsets …',
  observe: (group) => group.isSettled && group.partitions.every(({ committed }) => committed) && snapshotOf(group),
};

/** @type {(words: GroupStep['words']) => GroupStep} */
const addConsumer = (words) => ({
  words,
  button: 'Add consumer D',
  command: ['add', { group: 'packing' }],
  during: 'The group rebalances: it assigns the partitions again. Watch what consumer D gets …',
  observe: (group, before) =>
    group.isSettled &&
    snapshotOf(group).sent >= before.sent + orders_to_watch && {
      ...snapshotOf(group),
      owned: group.consumers[3].owned.length,
      processed: lengthOf(group.consumers[3].processed),
    },
});

// The duplicates are final when the others have passed everything that the consumer had processed.
/** @type {(name: string) => GroupStep['observe']} */
const takeoverFrom = (name) => (group, before) => {
  const gone = group.consumers.find((consumer) => consumer.name === name);
  if (!gone || gone.state === 'running' || !group.isSettled) return false;
  const ms = Math.max(...group.consumers.map((consumer) => consumer.assigned_ms)) - gone.exited_ms;
  const isPassed = gone.processed.every(({ partition, to }) => group.partitions[partition].position > to);
  return (
    ms >= 0 &&
    isPassed &&
    `paused the partition for ${(ms / 1000).toFixed(1)} s, and ${count(group.repeated - before.repeated, 'order was', 'orders were')} processed twice`
  );
};

/** @type {(import('./guide.mjs').Round & { steps: GroupStep[], result: (seen: any[]) => string })[]} */
const rounds = [
  {
    title: 'A fourth consumer',
    question:
      'Three consumers in one group read a topic with three partitions. What happens when a fourth consumer joins the group?',
    choices: [
      wrong(
        'Each consumer gets a quarter of the orders.',
        'A consumer group assigns whole partitions. It does not distribute single records.',
      ),
      wrong(
        'The new consumer gets a copy of every order.',
        'That would happen in another group. The members of one group divide the work.',
      ),
      correct(
        'One of the four consumers gets no orders.',
        'Each partition has one owner in a group, so three partitions keep at most three consumers busy. The idle consumer can take over if another one fails.',
      ),
    ],
    steps: [start, addConsumer(() => 'Each consumer owns one partition.')],
    result: ([, { owned, processed }]) =>
      `consumer D got ${count(owned, 'partition')}, and processed ${count(processed, 'order')}.`,
  },
  {
    title: 'A clean stop and a kill',
    question:
      'The consumers commit the offsets of processed orders every 5 s. You stop one consumer cleanly, and later kill another one. What is different after the kill?',
    choices: [
      wrong(
        'Nothing, because the broker notices the closed connection.',
        'A closed connection does not remove a member. The broker waits for its heartbeats until `session.timeout.ms` has passed.',
      ),
      correct(
        'Its partition waits longer, and some orders are processed twice.',
        'A consumer that stops cleanly commits and leaves the group. A killed consumer does neither, so the group waits for its session timeout, and then resumes from its last commit.',
      ),
      wrong(
        'Its partition waits longer, and the uncommitted orders are lost.',
        'Reading removes nothing from a partition. The next owner reads every order from the committed offset on.',
      ),
    ],
    steps: [
      start,
      {
        words: () => 'Watch partition 0, which consumer A owns.',
        button: 'Stop consumer A',
        command: ['stop', { consumer: 'A' }],
        during: 'Consumer A commits, and leaves the group …',
        observe: takeoverFrom('A'),
      },
      addConsumer(([, stop]) => `The stop ${stop}. For a fair comparison, go back to three consumers.`),
      {
        words: () => 'Watch partition 0 again, which consumer B now owns.',
        button: 'Kill consumer B',
        command: ['kill', { consumer: 'B' }],
        during: 'Consumer B sends no more heartbeats. Its `session.timeout.ms` is 10 s; the default is 45 s …',
        observe: takeoverFrom('B'),
      },
    ],
    result: ([, stop, , kill]) => `the stop ${stop}. The kill ${kill}.`,
  },
  {
    title: 'A hot key',
    question:
      'Three consumers can process 20 orders a second each, and 30 arrive. The key is the customer. What happens when one customer places 90% of the orders?',
    choices: [
      correct(
        'One partition falls behind, even with a fourth consumer.',
        'All orders with one key go to one partition, which has one owner. You need a faster consumer, or a finer key such as the order ID, which gives up the ordering per customer.',
      ),
      wrong(
        'One partition falls behind until you add a fourth consumer.',
        'Two members of a consumer group never share a partition, however large its lag is.',
      ),
      wrong(
        'The group keeps up, because it can process 60 orders a second.',
        "The key's hash selects the partition. Kafka does not move records to consumers that have spare time.",
      ),
    ],
    steps: [
      start,
      {
        words: () => 'The orders come from many customers. Watch the column "Not processed".',
        button: 'Make one key hot',
        command: ['orders', { keys: 'hot' }],
        during: 'The rate is the same, but nine of ten orders now have the same key …',
        observe: (group, before) => snapshotOf(group).backlog >= before.backlog + visible_backlog && snapshotOf(group),
      },
      addConsumer(() => 'One partition is falling behind. Try to help it with another consumer.'),
    ],
    result: ([even, hot, helped]) =>
      `the busiest partition had ${count(even.backlog, 'unprocessed order')} with many keys, ${number(hot.backlog)} with the hot key, and ${number(helped.backlog)} after consumer D joined.`,
  },
];

export const script = {
  id: 'group-experiment',
  title: 'Experiment: how does a group share the work?',
  intro: 'In three rounds, you add, stop and kill real consumers. You predict each result first.',
  conclusion: 'Now try your own ideas below. For example, slow down a consumer, or add a second group.',
  rounds,
};
