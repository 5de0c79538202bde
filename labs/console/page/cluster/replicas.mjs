// A column for each node, with its replica of each partition. A bar is a log. It is
// hatched where the replica lacks what the in-sync replicas have.
import { path } from '../api.mjs';
import { t } from '../labels.mjs';
import { moveOf, placeOf, problemsOf, replicaOf } from '../model/cluster.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {import('../model/cluster.mjs').Changes} Changes
 * @typedef {import('../model/cluster.mjs').ClusterNode} ClusterNode
 * @typedef {import('../model/cluster.mjs').Partition} Partition
 */

/**
 * @param {Partition} partition
 * @param {ClusterNode} node
 * @param {Changes} changes
 */
function cell(partition, node, changes) {
  const replica = partition.replicas.find((each) => each.node === node.id);
  if (!replica) return h('td', { key: node.id });
  const { kind, role, detail } = replicaOf(partition, replica, node, changes);
  // A deposed leader can have a longer log, but it will lose that part.
  const counted = partition.replicas.filter((each) => each.in_sync || partition.leader < 0);
  const longest = Math.max(0, ...counted.map(({ end }) => end ?? 0));
  const lacks = replica.end === null || kind === 'leads' ? 0 : longest - replica.end;
  const percent = lacks > 0 ? (100 * lacks) / longest : 0;
  return h(
    'td',
    { key: node.id },
    h(
      'div',
      { class: `replica ${kind}` },
      h('b', null, role),
      ' ',
      h('span', null, detail),
      h('i', { class: lacks > 0 ? 'lacks' : '', style: { width: `${percent}%` } }),
    ),
  );
}

/**
 * @param {Partition} partition
 * @param {ClusterNode[]} nodes
 * @param {Changes} changes
 */
const row = (partition, nodes, changes) =>
  h(
    'tr',
    { key: placeOf(partition) },
    h(
      'th',
      { scope: 'row' },
      h('a', { href: path('t', partition.topic, partition.index), translate: 'no' }, placeOf(partition)),
      h('small', null, ` ${t('epoch {}', partition.epoch)}`),
      moveOf(partition) && h('div', { class: 'soft' }, moveOf(partition)),
      problemsOf(partition).map((problem) => h('div', { class: 'bad' }, problem)),
    ),
    nodes.map((node) => cell(partition, node, changes)),
  );

/**
 * @param {Partition[]} partitions
 * @param {ClusterNode[]} nodes
 * @param {Changes} changes
 */
export const replicaTable = (partitions, nodes, changes) =>
  h(
    'table',
    { class: 'replicas', 'aria-label': t('Replicas') },
    h(
      'thead',
      null,
      h(
        'tr',
        null,
        h('th', { scope: 'col' }, t('Partition')),
        nodes.map(({ id }) => h('th', { key: id, scope: 'col' }, t('on node {}', id))),
      ),
    ),
    h(
      'tbody',
      null,
      partitions.map((partition) => row(partition, nodes, changes)),
    ),
  );
