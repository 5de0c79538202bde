// The two-broker experiment: the leader dies three times, and each round changes one setting.
import { plural, t } from '../labels.mjs';
import { correct, unexpected, wrong } from './guide.mjs';

/**
 * @typedef {import('../cluster/customers.mjs').Tally} Tally
 * @typedef {object} Scene
 * @property {import('../cluster/customers.mjs').Customers} customers
 * @property {Tally} tally of the customers that were started last
 * @property {number} stage
 * @property {string} [topic] of the customers that this round started
 * @property {Record<string, string>} [expected]
 * @property {number} killed
 * @property {number} sentAtKill
 * @property {number} [waiting] the most orders that waited while the broker was down
 * @typedef {ReturnType<typeof plans>[number]} Plan
 */

const orders_before_kill = 100;
const orders_to_watch = 50;
const counting_stage = 3;
// Idempotence needs acks=all. If it were on, the first two rounds would differ in two settings.
const constants = { idempotent: false, slow_followers: true };

const plans = () => [
  {
    title: 'acks=1',
    settings: { acks: '1', min_in_sync: 1 },
    question: t(
      'The topic has two replicas, and the follower fetches once a second. The producer uses `acks=1`. What happens to the acknowledged orders when the leader dies?',
    ),
    choices: [
      wrong(
        t('They all survive, because the topic has two replicas.'),
        t('A replica protects only the orders that it has already fetched.'),
      ),
      correct(
        t('The newest orders can be lost permanently.'),
        t(
          'With `acks=1`, the leader responds before the follower has a copy. The follower becomes the leader without those orders.',
        ),
      ),
      wrong(
        t('Some are missing until the old leader restarts.'),
        t("The old leader returns as a follower, and truncates its log to match the new leader's log."),
      ),
    ],
    during: t('The follower takes over as the leader. Watch the counter "lost".'),
  },
  {
    title: 'acks=all',
    settings: { acks: 'all', min_in_sync: 1 },
    question: t('Only one setting changes: the producer uses `acks=all`. What happens when the leader dies?'),
    choices: [
      correct(
        t('No acknowledged order is lost, and new orders are accepted.'),
        t(
          'The follower had every acknowledged order. But it was then the only in-sync replica, so new orders had only one copy.',
        ),
      ),
      wrong(
        t('No acknowledged order is lost, but new orders are rejected.'),
        t('`acks=all` means all in-sync replicas. A dead broker is removed from that set, so one replica is enough.'),
      ),
      wrong(
        t('Acknowledged orders are lost again, because the follower is still slow.'),
        t('The leader now waits for the follower, so a slow follower only delays the acknowledgements.'),
      ),
    ],
    during: t('The follower takes over as the only in-sync replica. Watch the counters "lost" and "acknowledged".'),
  },
  {
    title: 'acks=all, min.insync.replicas=2',
    settings: { acks: 'all', min_in_sync: 2 },
    question: t(
      'Only one setting changes: the topic has `min.insync.replicas=2`. What happens to new orders while one broker is down?',
    ),
    choices: [
      wrong(
        t('They are acknowledged, and copied when the broker returns.'),
        t('That happened in round 2. Now the leader accepts no order that would have only one copy.'),
      ),
      wrong(
        t('They are acknowledged, because the controller keeps the second copy.'),
        t("A controller stores the cluster's metadata. It has no replica of your topics."),
      ),
      correct(
        t('They are rejected, and the producer keeps retrying.'),
        t(
          'The leader returns `NOT_ENOUGH_REPLICAS` until two replicas are in sync. Every acknowledged order has two copies, but a single failure stops all writes.',
        ),
      ),
    ],
    during: t('Watch the counters "acknowledged" and "waiting". After 20 s, this producer gives up on an order.'),
  },
];

/** @type {(tally: Tally) => number} */
const sentOf = ({ acknowledged, waiting, refused }) => acknowledged + waiting + refused;

/** @type {(scene: Scene) => string} */
function resultOf({ tally: { lost, repeated, acks, min_in_sync: least }, waiting = 0 }) {
  return [
    plural('the cluster lost {} acknowledged order.', 'the cluster lost {} acknowledged orders.', lost),
    acks === '1' && lost === 0 && t('That was luck: the follower had just fetched.'),
    acks === 'all' && lost > 0 && unexpected(),
    least > 1 &&
      plural(
        'Up to {} order waited while the broker was down.',
        'Up to {} orders waited while the broker was down.',
        waiting,
      ),
    repeated > 0 &&
      plural(
        'Retries stored {} duplicate, because idempotence is off in all rounds.',
        'Retries stored {} duplicates, because idempotence is off in all rounds.',
        repeated,
      ),
  ]
    .filter(Boolean)
    .join(' ');
}

/** @type {(plan: Plan) => import('./guide.mjs').Stage<Scene>[]} */
const stagesOf = ({ title, settings, during }) => [
  {
    words: () => t('Customers send 50 orders a second to a new topic, and a shop reads them.'),
    button: () => t('Send orders with {}', title),
    act: async ({ customers }) => ({ topic: (await customers.start(2, { ...constants, ...settings })).topic }),
  },
  {
    awaits: ({ tally }) =>
      (sentOf(tally) < orders_before_kill || tally.leader < 0) && t('The customers are ordering …'),
    words: ({ tally }) => t('Node {} is the leader. Compare the two logs below.', tally.leader),
    order: ({ tally }) => tally?.leader >= 0 && { name: 'kill', node: tally.leader },
  },
  {
    awaits: ({ tally, killed, sentAtKill }) =>
      ([killed, -1].includes(tally.leader) || sentOf(tally) < sentAtKill + orders_to_watch) && during,
    words: () => during,
    order: ({ killed }) => ({ name: 'revive', node: killed }),
  },
  {
    words: () => t("The broker is back as a follower, and copies the new leader's log."),
    button: () => t('Stop and count'),
    act: ({ customers }) => customers.stop(),
  },
  {
    words: () => t('The shop is reading the last orders …'),
    until: ({ tally }) => tally.state === 'finished' && {},
  },
];

/** @type {(scene: Scene) => object | false} */
function watch({ expected = {}, tally, sentAtKill, waiting = -1 }) {
  const dead = Object.keys(expected).find((node) => expected[node] === 'dead');
  if (!dead || !tally || tally.waiting <= waiting) return false;
  return { killed: Number(dead), sentAtKill: sentAtKill ?? sentOf(tally), waiting: tally.waiting };
}

/** @type {(scene: Scene) => string | false} */
const interruption = ({ stage, topic, tally }) =>
  stage > 0 &&
  (tally?.topic !== topic || (stage < counting_stage && tally.state !== 'ordering')) &&
  t("This round's customers have stopped.");

/** @type {() => import('./guide.mjs').Script<Scene>} */
export const script = () => ({
  id: 'leader-experiment',
  layout: 'two-brokers',
  title: t('Experiment: what is lost when the leader dies?'),
  intro: t('You kill the leader three times, and change one setting between the rounds.'),
  conclusion: t(
    'Production clusters usually combine three replicas, `acks=all`, `min.insync.replicas=2` and idempotence. One broker can then fail without losing orders or stopping writes.',
  ),
  rounds: plans().map((plan) => ({ ...plan, stages: stagesOf(plan), result: resultOf, watch, interruption })),
});
