// Customers: the console's own producer and consumer (labs/console/cluster/customers.h), and what became
// of their orders. Also the switch for Apache Kafka's slow failover.
import { get, path, send } from '../api.mjs';
import { isContainer } from '../experiments/requirements.mjs';
import { plural, t, withCode } from '../labels.mjs';
import { number } from '../model/text.mjs';
import { h } from '../view.mjs';
import { flowsView } from './flows.mjs';

/**
 * @typedef {import('../model/cluster.mjs').ClusterNode} ClusterNode
 * @typedef {import('./flows.mjs').Flow} Flow
 * @typedef {Record<'acknowledged' | 'waiting' | 'refused' | 'lost' | 'repeated' | 'read' | 'unread' | 'replicas' | 'leader' | 'min_in_sync', number> &
 *           { state: string, topic: string, acks: string, idempotent: boolean, slow_followers: boolean,
 *             first_lost: number | null, refusal: string, problem: string }} Tally
 */

/** @type {() => ['acknowledged' | 'waiting' | 'refused' | 'lost' | 'repeated', string, string][]} */
const counters = () => [
  [
    'acknowledged',
    t('The broker acknowledged these orders. With acks=0, every order that was sent counts'),
    t('acknowledged'),
  ],
  ['waiting', t('The producer is waiting for an acknowledgement, or is retrying'), t('waiting')],
  ['refused', t('The producer stopped retrying. These orders may still be in the log'), t('given up')],
  ['lost', t('These orders were acknowledged, but are missing from the log'), t('lost')],
  ['repeated', t('The consumer read these orders more than once'), t('repeated')],
];

/** @param {Tally} tally */
function lessonOf({ lost, first_lost: first, repeated, refused, refusal, acks, problem, state, read, unread }) {
  if (lost > 0) {
    const why =
      {
        0: t('With acks=0, the producer does not wait for a response.'),
        1: t('With acks=1, the leader responded before a follower had a copy.'),
      }[acks] ?? t('acks=all waits only for the replicas that are in sync.');
    return `✕ ${plural('{} acknowledged order is gone, from order {} on.', '{} acknowledged orders are gone, from order {} on.', lost, `${first}`)} ${why}`;
  }
  if (problem) return t('The consumer cannot read: {}.', problem);
  if (repeated > 0) return t('! The producer sent orders again that were stored already. Idempotence prevents that.');
  if (refused > 0) return t('The producer gave up on some orders: {}', refusal);
  if (read === 0) return t('The consumer has read no order. It gets one only when all in-sync replicas have it.');
  if (state !== 'finished') {
    return t('No order is lost so far. The consumer gets an order only when all in-sync replicas have it.');
  }
  return unread > 0
    ? t('? The consumer did not reach the end of the log, so it is unknown whether orders were lost.')
    : t('✓ The consumer read every acknowledged order once.');
}

export class Customers {
  /** @type {Tally | null} */
  tally = null;
  /** @type {boolean | null} Whether the cluster uses slow failover, or null until that is known. */
  isFailoverSlow = null;
  isStarting = false;
  isLoaded = false;
  /** @type {Promise<unknown>} */
  queue = Promise.resolve();
  wanted = { acks: '1', replicas: 0, idempotent: true, slow_followers: true };

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    // If this request fails, the failover switch stays hidden. The page's request for the cluster
    // reports the error.
    get('/api/failover').then(
      ({ slow }) => {
        this.isFailoverSlow = slow;
      },
      () => {},
    );
  }

  // Loads the counts, and does not draw them. The page loads the logs next, and draws both, so that
  // it does not show an acknowledged order that the leader's log seems to lack.
  load() {
    return this.update(() => get('/api/customers'));
  }

  // Requests take turns, so that an older state never replaces the result of a command.
  /** @type {(request: () => Promise<Tally>) => Promise<Tally>} */
  async update(request) {
    const response = this.queue.then(request, request);
    this.queue = response;
    const tally = await response;
    if (!this.tally && tally.state !== 'none') {
      const { acks, replicas, idempotent, slow_followers: slow } = tally;
      this.wanted = { acks, replicas, idempotent: idempotent || acks !== 'all', slow_followers: slow };
    }
    this.tally = tally.state === 'none' ? null : tally;
    this.isLoaded = true;
    return tally;
  }

  async stop() {
    await this.update(() => send('POST', '/api/customers/stop'));
    this.app.redraw();
  }

  /** @type {(replicas: number, settings?: object) => Promise<Tally>} */
  async start(replicas, settings = { min_in_sync: 0 }) {
    Object.assign(this.wanted, settings);
    this.isStarting = true;
    this.app.redraw();
    try {
      return await this.update(() => send('POST', '/api/customers/start', { ...this.wanted, replicas }));
    } finally {
      this.isStarting = false;
      this.app.redraw();
    }
  }

  /** @param {boolean} slow */
  async setFailover(slow) {
    this.isFailoverSlow = slow;
    if (!(await this.app.try(() => send('POST', '/api/failover', { slow })))) this.isFailoverSlow = !slow;
  }

  // The lines of the customers' producer and consumer in the picture. They need no recording.
  /** @returns {Flow[]} */
  get flows() {
    if (!this.tally || this.tally.state === 'finished') return [];
    const { leader: node, topic, state, problem } = this.tally;
    return [
      { client: 'customers', writes: true, node, topic, isMoving: state === 'ordering' && !problem },
      { client: 'shop', writes: false, node, topic, isMoving: !problem },
    ];
  }

  /**
   * @param {ClusterNode[]} nodes
   * @param {import('./orders.mjs').Orders | false} orders
   * @param {{ tally?: Tally | null, isQuiet?: boolean, mayKill?: boolean }} options With `isQuiet`,
   *   the form's button is not highlighted. With `mayKill`, the view suggests killing the leader.
   */
  view(nodes, orders, { tally = this.tally, isQuiet = false, mayKill = false } = {}) {
    if (this.app.console.read_only && !tally) return undefined;
    const running = nodes.filter(({ is }) => is === 'up');
    const leader = mayKill && tally?.state === 'ordering' && running.find(({ id }) => id === tally.leader);
    return h(
      'section',
      { class: 'customers', 'aria-label': t('Customers') },
      h(
        'div',
        null,
        !this.app.console.read_only && this.form(nodes, isQuiet),
        tally
          ? this.counts(tally)
          : h(
              'p',
              { class: 'soft' },
              running.length > 1
                ? t(
                    'Customers send 50 orders a second to a new topic, and a shop reads them. Start them, and kill the leader.',
                  )
                : t('Customers send 50 orders a second to a new topic, and a shop reads them.'),
            ),
        tally &&
          h(
            'p',
            { class: 'lesson' },
            leader &&
              (orders
                ? orders.button('kill', t('Kill the leader of the orders, node {}', leader.id), { node: leader.id })
                : h(
                    'span',
                    { class: 'soft' },
                    isContainer(leader)
                      ? withCode(
                          t('Node {} leads. Kill it; in a container: `docker kill {}`.', leader.id, `${leader.host}`),
                        )
                      : t('Node {} leads. Kill it.', leader.id),
                  )),
            ' ',
            h('span', { role: 'status', class: tally.lost > 0 ? 'bad' : '' }, lessonOf(tally)),
          ),
      ),
    );
  }

  // The view during a guided round. It has no controls, and omits the lesson that the learner is
  // asked to predict.
  /** @type {(nodes: ClusterNode[], tally: Tally, flows: Flow[], rejected?: number) => unknown} */
  guidedView(nodes, tally, flows, rejected = 0) {
    const leader = nodes.find(({ id, is }) => id === tally.leader && is === 'up');
    return h(
      'section',
      { class: 'customers', 'aria-label': t('Customers') },
      flowsView(flows, nodes, leader?.id ?? -1),
      h(
        'div',
        null,
        this.counts(tally),
        rejected > 0 &&
          h(
            'p',
            { class: 'bad' },
            '✕ ',
            withCode(
              plural(
                'The leader has rejected {} request with `NOT_ENOUGH_REPLICAS`.',
                'The leader has rejected {} requests with `NOT_ENOUGH_REPLICAS`.',
                rejected,
              ),
            ),
          ),
        tally.problem && h('p', null, t('The consumer cannot read: {}.', tally.problem)),
      ),
    );
  }

  /** @type {(nodes: ClusterNode[], isQuiet: boolean) => unknown} */
  form(nodes, isQuiet) {
    const { wanted } = this;
    const isOrdering = this.tally?.state === 'ordering';
    const replicas = wanted.replicas || Math.min(nodes.filter(({ is }) => is === 'up').length, 3);
    const set = (/** @type {object} */ values) => {
      Object.assign(wanted, values);
      this.app.redraw();
    };
    /** @type {(name: string, values: string[], value: string, chosen: (value: string) => void) => unknown} */
    const select = (name, values, value, chosen) =>
      h(
        'label',
        null,
        `${name} `,
        h(
          'select',
          {
            value,
            disabled: isOrdering,
            onchange: (/** @type {{ target: HTMLSelectElement }} */ { target }) => chosen(target.value),
          },
          values.map((each) => h('option', { value: each }, each)),
        ),
      );
    /** @type {(words: string, title: string, checked: boolean, disabled: boolean, chosen: (is: boolean) => void) => unknown} */
    const box = (words, title, checked, disabled, chosen) =>
      h(
        'label',
        { title },
        h('input', {
          type: 'checkbox',
          checked,
          disabled,
          onchange: (/** @type {{ target: HTMLInputElement }} */ { target }) => chosen(target.checked),
        }),
        ` ${words}`,
      );
    return h(
      'div',
      { class: 'tools' },
      h(
        'button',
        {
          class: `plain ${isOrdering || isQuiet ? '' : 'strong'}`,
          disabled: this.isStarting,
          onclick: () => this.app.try(async () => (isOrdering ? this.stop() : this.start(replicas))),
        },
        isOrdering ? t('Stop the customers') : t('Start customers'),
      ),
      select('acks', ['0', '1', 'all'], wanted.acks, (acks) => set({ acks })),
      select(
        t('replicas'),
        nodes.map((_, place) => `${place + 1}`),
        `${replicas}`,
        (value) => set({ replicas: Number(value) }),
      ),
      box(
        t('idempotent'),
        t('The broker recognizes a retry. Idempotence needs acks=all'),
        wanted.idempotent && wanted.acks === 'all',
        isOrdering || wanted.acks !== 'all',
        (idempotent) => set({ idempotent }),
      ),
      box(
        t('slow followers'),
        t("kraftlab's followers fetch once a second. Otherwise they replicate so quickly that a loss is rare"),
        wanted.slow_followers,
        isOrdering,
        (slow) => set({ slow_followers: slow }),
      ),
      this.isFailoverSlow !== null &&
        box(
          t("Apache Kafka's slow failover"),
          t(
            'The cluster notices a dead node only when its session expires, after 9 s. This applies until you turn it off',
          ),
          this.isFailoverSlow,
          false,
          (slow) => this.setFailover(slow),
        ),
    );
  }

  /** @param {Tally} tally */
  counts(tally) {
    return h(
      'dl',
      { class: 'counts' },
      counters().map(([name, title, label]) =>
        h(
          'div',
          { title, class: name === 'lost' && tally.lost > 0 ? 'bad' : '' },
          h('dt', null, label),
          h('dd', null, number(tally[name])),
        ),
      ),
      h(
        'div',
        null,
        h(
          'dt',
          null,
          `${t('read from')} `,
          h('a', { href: path('t', tally.topic), translate: 'no' }, tally.topic),
          tally.state === 'finishing' && ' …',
        ),
        h('dd', null, number(tally.read)),
      ),
      tally.state !== 'finished' &&
        h(
          'div',
          { title: t('The consumer gets acknowledged orders when all in-sync replicas have them') },
          h('dt', null, t('not read yet')),
          h('dd', null, number(tally.unread)),
        ),
    );
  }
}
