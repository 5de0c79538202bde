// The two-broker experiment: the leader dies three times, and each round changes one setting.
import { plural, t } from '../labels.mjs';
import { catchingUpOf, isCopying, stallOf } from './leader_checks.mjs';
import { correct, notYet, outcome, solved, wrong } from './script.mjs';

/**
 * @typedef {import('../cluster/customers.mjs').Tally} Tally
 * @typedef {object} Scene
 * @property {import('../cluster/customers.mjs').Customers} customers
 * @property {Tally} tally The counts of the customers that were started last.
 * @property {number} stage
 * @property {string} [topic] The topic of the customers that this round started.
 * @property {Record<string, string>} [expected]
 * @property {number} killed
 * @property {boolean} [isStopped]
 * @property {Tally} [atTakeover] The counts at the moment when the follower became the leader.
 * @property {import('../model/cluster.mjs').Partition} [partition] The only partition of the
 *   customers' topic.
 * @property {import('../model/cluster.mjs').ClusterNode[]} brokers
 * @property {boolean} isCompose
 * @property {boolean} [wasCopying] Whether the follower had copied orders before the leader died.
 * @property {number} [waiting] The most orders that waited while the broker was down.
 * @typedef {import('./script.mjs').Stage<Scene>} Stage
 * @typedef {ReturnType<typeof plans>[number]} Plan
 */

const orders_before_kill = 100;
const orders_to_watch = 50;
// Idempotence needs acks=all. If it were on, the first two rounds would differ in two settings.
const constants = { idempotent: false, slow_followers: true };

const plans = () => [
  {
    title: 'acks=1',
    isDecidedAtTakeover: false,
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
        t('The old leader returns as a follower, and removes the records that the new leader does not have.'),
      ),
    ],
    during: t('The follower takes over as the leader. Watch the counter "lost".'),
  },
  {
    title: 'acks=all',
    isDecidedAtTakeover: true,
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
    isDecidedAtTakeover: true,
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

/** @type {(lost: number) => string} */
const lossOf = (lost) =>
  plural('the cluster lost {} acknowledged order.', 'the cluster lost {} acknowledged orders.', lost);

const unfinishedCount = () => t('the shop did not reach the end of the log, so the lost orders are unknown.');

/** @type {(repeated: number) => string | false} */
const duplicatesOf = (repeated) =>
  repeated > 0 &&
  plural(
    'Retries stored {} duplicate, because idempotence is off in all rounds.',
    'Retries stored {} duplicates, because idempotence is off in all rounds.',
    repeated,
  );

/** @type {(scene: Scene) => import('./script.mjs').Outcome} */
function resultOfTakeover({ tally: { lost, repeated, acknowledged, waiting, min_in_sync: least }, atTakeover }) {
  const accepted = acknowledged - (atTakeover?.acknowledged ?? 0);
  return outcome(
    lost === 0 && (least > 1 ? accepted === 0 : accepted > 0),
    lossOf(lost),
    plural(
      'The new leader has acknowledged {} order on its own.',
      'The new leader has acknowledged {} orders on its own.',
      accepted,
    ),
    least > 1 && plural('{} order is waiting.', '{} orders are waiting.', waiting),
    duplicatesOf(repeated),
  );
}

/** @type {(scene: Scene) => import('./script.mjs').Outcome} */
function resultOfCount({ tally: { lost, repeated, refused, acks, min_in_sync: least }, waiting = 0 }) {
  return outcome(
    acks === '1' ? lost > 0 : lost === 0,
    lossOf(lost),
    acks === '1' && lost === 0 && t('That was luck: the follower had just fetched.'),
    least > 1 &&
      plural(
        'Up to {} order waited while the broker was down.',
        'Up to {} orders waited while the broker was down.',
        waiting,
      ),
    refused > 0 && plural('The producer gave up on {} order.', 'The producer gave up on {} orders.', refused),
    duplicatesOf(repeated),
  );
}

// A count of lost orders shows nothing if no order had a copy, or if the shop has not read them all.
/** @type {(result: (scene: Scene) => import('./script.mjs').Outcome) => Stage} */
const conclusion = (result) => ({
  result: (scene) => {
    const { wasCopying, tally } = scene;
    if (!wasCopying) return outcome(false, t('the follower had copied no order when the leader died.'));
    return tally.state === 'finished' && tally.unread > 0 ? outcome(false, unfinishedCount()) : result(scene);
  },
});

// Whether the shop has read an order that was sent after the takeover. Only then is the count of
// lost orders right.
/** @type {(scene: Scene) => boolean} */
function hasSeenNewLeader({ tally, atTakeover }) {
  if (!atTakeover || sentOf(tally) < sentOf(atTakeover) + orders_to_watch) return false;
  return tally.min_in_sync > 1 || tally.refused > 0 || tally.read - tally.repeated + tally.lost > sentOf(atTakeover);
}

/** @type {(plan: Plan) => Stage[]} */
const stagesOf = ({ title, settings, during, isDecidedAtTakeover }) => [
  {
    isAutomatic: true,
    words: () => t('The round gets a new topic.'),
    button: () => t('Send orders with {}', title),
    act: async ({ customers }) => ({ topic: (await customers.start(2, { ...constants, ...settings })).topic }),
  },
  {
    awaits: (scene) =>
      stallOf(scene) ||
      ((sentOf(scene.tally) < orders_before_kill || !isCopying(scene)) && t('The customers are ordering …')),
    words: ({ tally }) => t('Node {} is the leader. Compare the two logs below.', tally.leader),
    order: ({ tally }) => tally?.leader >= 0 && { name: 'kill', node: tally.leader },
  },
  { words: () => during, until: (scene) => hasSeenNewLeader(scene) && {} },
  ...(isDecidedAtTakeover ? [conclusion(resultOfTakeover)] : []),
  {
    words: ({ tally, killed }) =>
      t('Node {} is the leader now. See what changes when node {} returns.', tally.leader, killed),
    order: ({ killed }) => ({ name: 'revive', node: killed }),
  },
  {
    awaits: catchingUpOf,
    words: () =>
      t(
        "The broker is back as a follower. It removes any records that the new leader lacks, and copies the leader's log.",
      ),
    button: () => t('Stop and count'),
    act: ({ customers }) => customers.stop().then(() => ({ isStopped: true })),
  },
  {
    words: () => t('The shop is reading the last orders …'),
    until: ({ tally }) => tally.state === 'finished' && {},
  },
  conclusion(resultOfCount),
];

/** @type {(scene: Scene) => object | false} */
function watch(scene) {
  const { stage, topic, partition, wasCopying, expected = {}, tally, atTakeover, waiting = -1 } = scene;
  if (stage === 1 && !wasCopying && partition?.topic === topic && partition?.epoch === 0 && isCopying(scene)) {
    return { wasCopying: true };
  }
  const dead = Object.keys(expected).find((node) => expected[node] === 'dead');
  if (!dead || !tally) return false;
  if (!atTakeover && ![Number(dead), -1].includes(tally.leader)) return { killed: Number(dead), atTakeover: tally };
  return tally.waiting > waiting && { waiting: tally.waiting };
}

/** @type {(scene: Scene) => string | false} */
function interruption(scene) {
  const { stage, topic, tally, isStopped } = scene;
  if (stage === 0) return false;
  if (tally?.topic !== topic || (!isStopped && tally.state !== 'ordering')) {
    return t("This round's customers have stopped.");
  }
  // A repeated round would stall too, so this waits until the follower copies again.
  return stage === 1 && tally.refused > 0 && isCopying(scene) && t('The producer has already given up on orders.');
}

// Whether the learner started these customers. Only the guided rounds set min.insync.replicas.
/** @type {(tally: Tally | null) => boolean} */
export const isOwn = (tally) => tally?.min_in_sync === 0;

/** @type {(scene: Scene) => import('./script.mjs').TaskState} */
function safeFailover(scene) {
  const { tally, partition, brokers } = scene;
  const down = brokers.find(({ is }) => is !== 'up');
  const hasFailedOver = isOwn(tally) && (partition?.epoch ?? 0) > 0;
  if (down && !hasFailedOver && isOwn(tally) && down.id === partition?.leader && partition.replicas.length > 1) {
    return notYet(t('node {} is down, but the controller has not replaced it yet.', down.id));
  }
  if (down && !hasFailedOver) return notYet(t('node {} is not running, and a failover needs two brokers.', down.id));
  if (!isOwn(tally)) return notYet(t('you have not started any customers.'));
  if (!partition) return notYet(t("the customers' partition is unknown."));
  const { lost, repeated, refused, acknowledged, unread, acks, idempotent, state } = tally;
  const only = t('node {} has been the only leader so far.', partition.leader);
  const stall = !hasFailedOver && stallOf(scene);
  if (stall) return notYet(`${only} ${stall}`);
  if (lost + repeated + refused > 0) {
    return notYet(t('orders lost: {}, repeated: {}, given up: {}. Start new customers.', lost, repeated, refused));
  }
  if (partition.replicas.length < 2) return notYet(t('the partition has no follower that could take over.'));
  if (partition.leader < 0) return notYet(t('the partition has no leader.'));
  if (!hasFailedOver) return notYet(only);
  if (state !== 'finished') return notYet(t('node {} leads now. Stop the customers to count.', partition.leader));
  if (unread > 0) return notYet(unfinishedCount());
  if (acknowledged === 0) return notYet(t('no order was acknowledged. Start new customers.'));
  if (acks !== 'all') return notYet(t('no order was lost, but with `acks={}` that was luck.', acks));
  if (!idempotent) return notYet(t('no order was repeated, but without idempotence that was luck.'));
  return solved(t('the leader has changed, and the shop read each order once. Acknowledged orders: {}.', acknowledged));
}

/** @type {() => import('./terms.mjs').Terms} */
const terms = () => ({
  caption: t('One partition with two replicas. The follower has not fetched the dashed record yet.'),
  drawing: [
    { name: t('producer'), marks: [7] },
    { words: `↓ ${t('order')} ↑ ${t('acknowledgement')}`, marks: [5, 6] },
    {
      name: t('node {}', 1),
      role: t('leader'),
      leads: true,
      log: ['bread', 'tea', 'rice'],
      committed: 2,
      marks: [1, 2, 4],
    },
    { words: `↓ ${t('copies of the records')}`, marks: [] },
    { name: t('node {}', 2), role: t('follower'), log: ['bread', 'tea'], committed: 2, marks: [1, 3, 4] },
    { words: '', marks: [] },
    { name: t('node {}', 3), role: t('controller'), marks: [8] },
  ],
  definitions: [
    [
      t('Replica'),
      t('A cluster consists of several servers, or nodes. A replica is a copy of a partition on one of them.'),
    ],
    [
      t('Leader'),
      t(
        "The replica that producers write to and consumers read from. The partition's epoch counts the changes of its leader.",
      ),
    ],
    [t('Follower'), t("Any other replica. It fetches, or copies, the leader's records, so it can be a little behind.")],
    [
      t('In-sync replicas (ISR)'),
      t(
        "The leader, and the followers that keep up. A record is committed when all of them have it, and only then do consumers get it. This is not a consumer's commit.",
      ),
    ],
    [
      '`acks`',
      t(
        'The leader acknowledges a record: it tells the producer that the record is stored. With `acks=1`, it does so at once. With `acks=all`, it waits for all in-sync replicas.',
      ),
    ],
    [
      '`min.insync.replicas`',
      t('The number of in-sync replicas that the topic requires for `acks=all`. The default is 1.'),
    ],
    [
      t('Idempotence'),
      t(
        'A producer without an acknowledgement sends its record again. With idempotence, the leader recognizes that retry, and stores the record only once.',
      ),
    ],
    [
      t('Controller'),
      t(
        'The node that chooses a new leader when the old one dies. It chooses an in-sync replica, or an eligible one: a former member of the ISR that has all committed records.',
      ),
    ],
  ],
});

/** @type {() => import('./script.mjs').Script<Scene>} */
export const script = () => ({
  id: 'leader-experiment',
  layout: 'two-brokers',
  title: t('Experiment: what is lost when the leader dies?'),
  intro: t('You kill the leader three times, and change one setting between the rounds.'),
  terms: terms(),
  rounds: plans().map((plan) => ({
    ...plan,
    intro: t('Customers send 50 orders a second to a new topic, and a shop reads them.'),
    setup: 1,
    stages: stagesOf(plan),
    watch,
    interruption,
  })),
  rules: [
    t('With `acks=1`, acknowledged records can be lost when the leader dies.'),
    t('With `acks=all`, the leader waits for all in-sync replicas, but it may be the only one.'),
    t('With `min.insync.replicas=2` as well, the leader rejects a record that would have only one copy.'),
    t(
      'Production clusters usually combine three replicas, `acks=all`, `min.insync.replicas=2` and idempotence. One broker can then fail without losing orders or stopping writes.',
    ),
  ],
  task: {
    title: () => t('kill the leader without losing or repeating an order'),
    text: t('Choose the settings, start the customers, kill the leader, and stop the customers.'),
    check: safeFailover,
  },
});
