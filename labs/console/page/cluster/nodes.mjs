// The nodes of the Cluster page. Each has one row: its part in the quorum, its work as a broker, and its buttons.
import { plural, t } from '../labels.mjs';
import { partitionsOf } from '../model/cluster.mjs';
import { describedPicture, withNodes } from '../model/quorum.mjs';
import { number } from '../model/text.mjs';
import { quorumPicture, sentenceOf } from '../quorum/picture.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {import('../model/cluster.mjs').Cluster} Cluster
 * @typedef {import('../model/cluster.mjs').ClusterNode} ClusterNode
 * @typedef {import('./flows.mjs').Flow} Flow
 * @typedef {object} Parts
 * @property {import('../model/cluster.mjs').Quorum} quorum
 * @property {import('../quorum/live_timeline.mjs').LiveTimeline} [timeline]
 * @property {import('./orders.mjs').Orders | false} orders
 * @property {Flow[]} flows
 */

/** @type {(node: ClusterNode, isKnown: boolean) => string} */
function shareOf({ partitions, leads, answers, is, roles }, isKnown) {
  if (roles === 'controller') return t('not a broker');
  if (!isKnown) return t('partitions unknown');
  if (partitions === 0) return t('no partitions');
  return is === 'down' && !answers
    ? plural('offline replica of {} partition', 'offline replica of {} partitions', partitions)
    : t('leads {} of its {}', number(leads), partitionsOf(partitions));
}

/** @type {(node: ClusterNode, flows: Flow[]) => string} */
function clientsOf({ id, is }, flows) {
  const names = (/** @type {boolean} */ writes) => [
    ...new Set(flows.filter((flow) => flow.node === id && flow.writes === writes).map(({ client }) => client)),
  ];
  const parts = [true, false]
    .filter((writes) => is !== 'down' && names(writes).length > 0)
    .map((writes) => `${writes ? t('producers') : t('consumers')}: ${names(writes).join(', ')}`);
  return parts.join(' · ');
}

/** @type {(node: ClusterNode, cluster: Cluster, flows: Flow[]) => unknown} */
function brokerView(node, cluster, flows) {
  const { is, word, host, port, rack, out_of_sync: outOfSync, lag, answers, problem } = node;
  const clients = clientsOf(node, flows);
  return h(
    'div',
    { class: 'broker' },
    h(
      'p',
      null,
      h('span', { class: is === 'up' ? '' : 'bad', title: node.state !== 'killed' && problem }, word),
      h(
        'span',
        { class: 'soft' },
        ` · ${host ? `${host}:${port}` : t('address unknown')}`,
        rack && ` · ${t('rack {}', rack)}`,
      ),
    ),
    h('p', { class: 'soft' }, shareOf(node, cluster.cluster_id !== '')),
    h(
      'p',
      { class: 'soft clients', title: clients },
      answers &&
        outOfSync > 0 &&
        h(
          'span',
          { class: 'bad' },
          `! ${t('{} out of sync', number(outOfSync))}`,
          lag > 0 && `, ${t('{} behind', number(lag))}`,
          ' ',
        ),
      clients,
    ),
  );
}

// A controller that is no broker. Outside ./lab cluster, only the quorum's description names it,
// and the console gets that through the brokers.
/** @type {(node: import('../model/node_states.mjs').NodeState, isKnown: boolean) => unknown} */
const controllerView = ({ isReady, host, port }, isKnown) =>
  h(
    'div',
    { class: 'broker' },
    h(
      'p',
      null,
      !isKnown ? t('? state unknown') : isReady ? t('✓ running') : h('span', { class: 'bad' }, t('! no response')),
      host && h('span', { class: 'soft' }, ` · ${host}:${port}`),
    ),
  );

/** @type {(state: import('./cluster_state.mjs').ClusterState, nodes: ClusterNode[], parts: Parts) => unknown} */
export function nodesView(state, nodes, { quorum, timeline, orders, flows }) {
  const cluster = /** @type {Cluster} */ (state.cluster);
  const step = timeline?.step;
  const ids = nodes.map(({ id }) => id);
  const picture = step
    ? withNodes(step.picture, ids)
    : state.present(withNodes(timeline?.now ?? describedPicture(cluster, quorum), ids), timeline?.clock_us);
  const aside = (/** @type {number} */ id) => {
    const node = nodes.find((each) => each.id === id);
    if (!node) return state.nodes.filter((each) => each.id === id).map((each) => controllerView(each, !state.failure));
    return [
      brokerView(node, cluster, flows),
      orders && h('div', { class: 'orders' }, orders.ofNode(node, nodes.length === 1)),
    ];
  };
  const { sentence, next, isBad } = quorum;
  return h(
    'section',
    { class: `quorum ${step ? 'of-past' : ''} ${orders ? '' : 'without-orders'}`, 'aria-label': t('Quorum') },
    h(
      'div',
      { class: 'quorum-head' },
      h('h2', null, t('Quorum'), h('small', null, t('its leader is the active controller'))),
      timeline?.controls(),
    ),
    h(
      'p',
      { class: 'sentence', 'aria-live': 'polite' },
      step
        ? sentenceOf(step)
        : [h('span', { class: isBad ? 'bad' : '' }, sentence), next && h('span', { class: 'soft' }, ` ${next}`)],
    ),
    quorumPicture(picture, { step, aside }),
  );
}
