// Experiment: guides through three deaths of a leader on two brokers. The next step follows from the
// state of the customers and the nodes, so the page's other buttons work, too.
import { count } from '../model/text.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {import('../model/cluster.mjs').ClusterNode} ClusterNode
 * @typedef {import('./customers.mjs').Tally} Tally
 * @typedef {{ words: string, button?: string, act?: () => unknown }} Step
 */

const orders_before_kill = 100;
const orders_to_watch = 50;
const rounds = [
  {
    title: 'acks=1',
    acks: '1',
    min_in_sync: 1,
    before: 'The leader acknowledges an order at once. Its follower copies the order up to a second later.',
    during: 'The follower is the leader now. The orders that it had not copied are lost.',
    lesson: 'Only the dead leader had them.',
  },
  {
    title: 'acks=all',
    acks: 'all',
    min_in_sync: 1,
    before: 'Now the leader acknowledges an order only when all in-sync replicas have it.',
    during:
      'The new leader has every acknowledged order. But it is the only in-sync replica, so new orders have one copy.',
    lesson: 'While a broker was down, new orders had only one copy.',
  },
  {
    title: 'acks=all, min.insync.replicas=2',
    acks: 'all',
    min_in_sync: 2,
    before: 'Now the leader also rejects orders unless two replicas are in sync.',
    during:
      'Nothing is lost, but no order is acknowledged: see "waiting" below. After 20 s, the producer gives up on an order.',
    lesson: 'The cost: no order was accepted while a broker was down. With three brokers, one may fail.',
  },
];

/** @type {(tally: Tally) => number} */
const sentOf = ({ acknowledged, waiting, refused }) => acknowledged + waiting + refused;

export class Experiment {
  /** @type {{ lost: number[], topic: string, sent: number }} of the finished rounds, and of the latest kill */
  kept = JSON.parse(sessionStorage.getItem('experiment') ?? '{"lost": [], "topic": "", "sent": 0}');
  isBusy = false;

  /**
   * @param {import('./layout.mjs').Layout} layout
   * @param {import('./customers.mjs').Customers} customers
   * @param {import('./orders.mjs').Orders} orders
   */
  constructor(layout, customers, orders) {
    this.layout = layout;
    this.customers = customers;
    this.orders = orders;
  }

  /** @param {Partial<Experiment['kept']>} news */
  keep(news) {
    sessionStorage.setItem('experiment', JSON.stringify(Object.assign(this.kept, news)));
  }

  // The customers, if they have the settings of the current round.
  get tally() {
    const [{ tally }, round] = [this.customers, rounds[this.kept.lost.length]];
    return round && tally?.acks === round.acks && tally.min_in_sync === round.min_in_sync ? tally : null;
  }

  /** @type {(nodes: ClusterNode[]) => Step} */
  next(nodes) {
    const { tally, kept, customers, orders } = this;
    const round = rounds[kept.lost.length];
    const down = nodes.find(({ state }) => state !== 'running');
    if (
      tally?.state === 'ordering' &&
      down?.state === 'killed' &&
      down.roles === 'broker' &&
      kept.topic !== tally.topic
    ) {
      this.keep({ topic: tally.topic, sent: sentOf(tally) });
    }
    const wasKilled = tally?.topic === kept.topic;
    if (down) {
      if (wasKilled && tally.state === 'ordering' && sentOf(tally) < kept.sent + orders_to_watch)
        return { words: round.during };
      return {
        words: wasKilled ? round.during : 'The experiment needs all three nodes.',
        button: `${down.state === 'killed' ? 'Restart' : 'Bring back'} node ${down.id}`,
        act: () => orders.give(down.state === 'killed' ? 'revive' : 'heal', { node: down.id }),
      };
    }
    if (!round) {
      return {
        words: 'That is why production uses three replicas, acks=all and min.insync.replicas=2.',
        button: 'Start over',
        act: () => this.keep({ lost: [], topic: '' }),
      };
    }
    if (wasKilled && tally.state === 'finished') {
      this.keep({ lost: [...kept.lost, tally.lost], topic: '' });
      return this.next(nodes);
    }
    if (tally?.state === 'finishing') return { words: 'The shop reads the last orders …' };
    if (wasKilled) {
      return {
        words: 'The broker is back as a follower, and copies the log of the new leader.',
        button: 'Stop and count',
        act: () => customers.stop(),
      };
    }
    if (tally?.state !== 'ordering') {
      const { title, acks, min_in_sync: least, before } = round;
      return {
        words: before,
        button: `Send orders with ${title}`,
        act: () => customers.start(2, { acks, min_in_sync: least, idempotent: true, slow_followers: true }),
      };
    }
    return sentOf(tally) < orders_before_kill || tally.leader < 0
      ? { words: 'The customers are ordering …' }
      : {
          words: `Node ${tally.leader} leads the topic. How many acknowledged orders will its death lose?`,
          button: `Kill node ${tally.leader}`,
          act: () => orders.give('kill', { node: tally.leader }),
        };
  }

  /** @param {Step} step */
  async take({ act }) {
    if (this.isBusy || !act) return;
    this.isBusy = true;
    await act();
    this.isBusy = false;
    this.layout.app.redraw();
  }

  /** @param {ClusterNode[]} nodes */
  view(nodes) {
    const { current } = this.layout;
    if (!['single', 'two-brokers'].includes(current)) return undefined;
    const step =
      current === 'two-brokers'
        ? this.next(nodes)
        : {
            words:
              'It needs a second broker, and a controller that survives them. Your broker stops, and keeps its data.',
            button: 'Start two brokers',
            act: () => this.layout.switchTo('two-brokers'),
          };
    const { lost } = this.kept;
    /** @type {(round: typeof rounds[0], at: number) => unknown} */
    const row = ({ title, lesson }, at) =>
      h(
        'li',
        { 'aria-current': at === lost.length && 'step' },
        h('code', null, title),
        at < lost.length && [
          ' ',
          h('b', { class: lost[at] > 0 ? 'bad' : '' }, `lost ${count(lost[at], 'acknowledged order')}.`),
          ' ',
          at === 0 && lost[at] === 0 ? 'That was luck: the follower had just fetched.' : lesson,
        ],
      );
    return h(
      'section',
      { class: 'experiment', 'aria-label': 'Experiment' },
      h('h2', null, 'Experiment: what is lost when the leader dies?'),
      current === 'two-brokers' && h('ol', null, rounds.map(row)),
      h(
        'p',
        null,
        h(
          'button',
          { class: 'plain strong', 'aria-disabled': `${this.isBusy || !step.act}`, onclick: () => this.take(step) },
          step.button ?? 'Wait …',
        ),
        h('span', { role: 'status' }, step.words),
      ),
    );
  }
}
