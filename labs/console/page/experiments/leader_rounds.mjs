// The two-broker experiment: the leader dies three times, and each round changes one setting. The next
// step follows from the state of the customers and the nodes, so commands in a terminal work, too.
import { count } from '../model/text.mjs';
import { h } from '../view.mjs';
import { correct, Guide, wrong } from './guide.mjs';

/**
 * @typedef {import('../model/cluster.mjs').ClusterNode} ClusterNode
 * @typedef {import('../cluster/customers.mjs').Tally} Tally
 * @typedef {import('./guide.mjs').Step} Step
 */

const orders_before_kill = 100;
const orders_to_watch = 50;
// Idempotence needs acks=all. If it were on, the first two rounds would differ in two settings.
const constants = { idempotent: false, slow_followers: true };

const rounds = [
  {
    title: 'acks=1',
    settings: { acks: '1', min_in_sync: 1 },
    question:
      'The topic has two replicas, and the follower fetches once a second. The producer uses `acks=1`. What happens to the acknowledged orders when the leader dies?',
    choices: [
      wrong(
        'They all survive, because the topic has two replicas.',
        'A replica protects only the orders that it has already fetched.',
      ),
      correct(
        'The newest orders can be lost permanently.',
        'With `acks=1`, the leader responds before the follower has a copy. The follower becomes the leader without those orders.',
      ),
      wrong(
        'Some are missing until the old leader restarts.',
        "The old leader returns as a follower, and truncates its log to match the new leader's log.",
      ),
    ],
    during: 'The follower takes over as the leader. Watch the counter "lost".',
  },
  {
    title: 'acks=all',
    settings: { acks: 'all', min_in_sync: 1 },
    question: 'Only one setting changes: the producer uses `acks=all`. What happens when the leader dies?',
    choices: [
      correct(
        'No acknowledged order is lost, and new orders are accepted.',
        'The follower had every acknowledged order. But it was then the only in-sync replica, so new orders had only one copy.',
      ),
      wrong(
        'No acknowledged order is lost, but new orders are rejected.',
        '`acks=all` means all in-sync replicas. A dead broker is removed from that set, so one replica is enough.',
      ),
      wrong(
        'Acknowledged orders are lost again, because the follower is still slow.',
        'The leader now waits for the follower, so a slow follower only delays the acknowledgements.',
      ),
    ],
    during: 'The follower takes over as the only in-sync replica. Watch the counters "lost" and "acknowledged".',
  },
  {
    title: 'acks=all, min.insync.replicas=2',
    settings: { acks: 'all', min_in_sync: 2 },
    question:
      'Only one setting changes: the topic has `min.insync.replicas=2`. What happens to new orders while one broker is down?',
    choices: [
      wrong(
        'They are acknowledged, and copied when the broker returns.',
        'That happened in round 2. Now the leader accepts no order that would have only one copy.',
      ),
      wrong(
        'They are acknowledged, because the controller keeps the second copy.',
        "A controller stores the cluster's metadata. It has no replica of your topics.",
      ),
      correct(
        'They are rejected, and the producer keeps retrying.',
        'The leader returns `NOT_ENOUGH_REPLICAS` until two replicas are in sync. Every acknowledged order has two copies, but a single failure stops all writes.',
      ),
    ],
    during: 'Watch the counters "acknowledged" and "waiting". After 20 s, this producer gives up on an order.',
  },
];

const script = {
  id: 'leader-experiment',
  title: 'Experiment: what is lost when the leader dies?',
  intro: 'You kill the leader three times, and change one setting between the rounds.',
  conclusion:
    'Production clusters usually combine three replicas, `acks=all`, `min.insync.replicas=2` and idempotence. One broker can then fail without losing orders or stopping writes.',
  rounds,
};

/** @type {(tally: Tally) => number} */
const sentOf = ({ acknowledged, waiting, refused }) => acknowledged + waiting + refused;

/** @type {(tally: Tally, waiting: number) => string} */
function resultOf({ lost, repeated, acks, min_in_sync: least }, waiting) {
  return [
    `the cluster lost ${count(lost, 'acknowledged order')}.`,
    acks === '1' && lost === 0 && 'That was luck: the follower had just fetched.',
    least > 1 && `Up to ${count(waiting, 'order')} waited while the broker was down.`,
    repeated > 0 && `Retries stored ${count(repeated, 'duplicate')}, because idempotence is off in all rounds.`,
  ]
    .filter(Boolean)
    .join(' ');
}

export class LeaderExperiment {
  /**
   * @param {import('../cluster/layout.mjs').Layout} layout
   * @param {import('../cluster/customers.mjs').Customers} customers
   * @param {import('../cluster/orders.mjs').Orders} orders
   */
  constructor(layout, customers, orders) {
    this.layout = layout;
    this.customers = customers;
    this.orders = orders;
    this.guide = new Guide(layout.app, script, () => customers.stop());
  }

  get isRunning() {
    return this.guide.progress.isRunning && this.layout.current === 'two-brokers';
  }

  // The customers, if the current round started them.
  get tally() {
    const { tally } = this.customers;
    return this.isRunning && tally?.topic === this.guide.progress.notes.topic ? tally : null;
  }

  /** @type {(down: ClusterNode) => Step} */
  stepWhileDown({ id, state, roles }) {
    const { tally, guide } = this;
    const isKilled = state === 'killed';
    const restore = {
      button: `${isKilled ? 'Restart' : 'Bring back'} node ${id}`,
      act: () => this.orders.give(isKilled ? 'revive' : 'heal', { node: id }),
    };
    if (tally?.state !== 'ordering' || !isKilled || roles !== 'broker') {
      return { words: 'The experiment needs all three nodes.', ...restore };
    }
    const { sentAtKill = sentOf(tally), waiting = -1 } = guide.progress.notes;
    if (tally.waiting > waiting) guide.note({ sentAtKill, waiting: tally.waiting });
    const words = rounds[guide.progress.round].during;
    return sentOf(tally) < sentAtKill + orders_to_watch ? { words } : { words, ...restore };
  }

  /** @type {(nodes: ClusterNode[]) => Step} */
  nextStep(nodes) {
    const { tally, guide, customers } = this;
    const { round, notes } = guide.progress;
    const down = nodes.find(({ state }) => state !== 'running');
    if (down) return this.stepWhileDown(down);
    if (tally?.state === 'finishing') return { words: 'The shop is reading the last orders …' };
    if (tally && 'sentAtKill' in notes) {
      if (tally.state === 'finished') return guide.finishRound(resultOf(tally, notes.waiting));
      return {
        words: "The broker is back as a follower, and copies the new leader's log.",
        button: 'Stop and count',
        act: () => customers.stop(),
      };
    }
    if (tally?.state !== 'ordering') {
      const { title, settings } = rounds[round];
      return {
        words: 'Customers send 50 orders a second to a new topic, and a shop reads them.',
        button: `Send orders with ${title}`,
        act: async () => {
          const started = await customers.start(2, { ...constants, ...settings });
          guide.save({ notes: { topic: started?.topic } });
        },
      };
    }
    if (sentOf(tally) < orders_before_kill || tally.leader < 0) return { words: 'The customers are ordering …' };
    return {
      words: `Node ${tally.leader} is the leader. Compare the two logs below.`,
      button: `Kill node ${tally.leader}`,
      act: () => this.orders.give('kill', { node: tally.leader }),
    };
  }

  /** @param {ClusterNode[]} nodes */
  view(nodes) {
    const { guide, layout } = this;
    if (this.isRunning) return guide.runningView(() => this.nextStep(nodes));
    const link = h('a', { class: 'aside', href: '/experiment' }, 'Another experiment: consumer groups');
    if (layout.current === 'two-brokers') return guide.summaryView(link);
    if (layout.current !== 'single') return undefined;
    return guide.summaryView(link, {
      words: 'The experiment needs two brokers and a separate controller. Your broker stops, and keeps its data.',
      button: 'Start two brokers',
      act: () => {
        guide.begin();
        return layout.switchTo('two-brokers');
      },
    });
  }
}
