// Which broker had which replicas when the topics were created, and which it has and leads at the cursor.
import { t } from '../labels.mjs';
import { isInternal } from '../model/text.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {{ topic: string, index: number, leader: number, isr: number[], replicas?: number[],
 *   firstReplicas?: number[] }} Placed
 */

/**
 * Lists partitions by topic, as in "orders 0, 1 · audit 0".
 * @type {(partitions: Placed[]) => string}
 */
const listOf = (partitions) =>
  [...Map.groupBy(partitions, ({ topic }) => topic)]
    .map(([topic, own]) => `${topic} ${own.map(({ index }) => index).join(', ')}`)
    .join(' · ');

/** @type {(run: any, node: number) => string} */
function nameOf({ cast, run }, node) {
  if (cast.spareNodes.includes(node)) return t('broker {} (new)', node);
  return run.acts?.[0]?.OLD_BROKER === `${node}` ? t('broker {} (old)', node) : t('broker {}', node);
}

/** @type {(run: any, state: any, node: number, time: number) => string} */
function conditionOf(run, state, node, time) {
  if (state.down.has(node)) return t('stopped');
  if (state.isCut(node)) return t('cut off by the grader');
  /** @type {(life: { now: string, to: number }) => boolean} */
  const isEarlierStop = ({ now, to }) => now === 'dead' && to <= time;
  if (run.nodeLives.get(node).some(isEarlierStop)) return t('restarted');
  return run.cast.spareNodes.includes(node) && !state.started.includes(node) ? t('not started') : t('running');
}

/** @type {(run: any, state: any, node: number, partitions: Placed[], time: number) => unknown} */
function brokerRow(run, state, node, partitions, time) {
  const own = partitions.filter(({ replicas }) => replicas?.includes(node));
  const behind = own.filter(({ isr }) => !isr.includes(node));
  return h(
    'tr',
    null,
    h('th', { scope: 'row' }, nameOf(run, node)),
    h('td', null, conditionOf(run, state, node, time)),
    h(
      'td',
      null,
      listOf(partitions.filter(({ firstReplicas }) => firstReplicas?.includes(node))) || h('i', null, t('none')),
    ),
    h(
      'td',
      null,
      listOf(own) || h('i', null, t('none')),
      behind.length > 0 && h('p', { class: 'bad' }, t('! not in sync: {}', listOf(behind))),
    ),
    h('td', null, listOf(own.filter(({ leader }) => leader === node)) || h('i', null, t('none'))),
  );
}

/** @type {(run: any, time: number) => unknown} */
export function replicasTable(run, time) {
  const state = run.stateAt(time);
  /** @type {Placed[]} */
  const partitions = [...state.partitions.values()]
    .filter(({ topic }) => !isInternal(topic))
    .sort((a, b) => a.topic.localeCompare(b.topic) || a.index - b.index);
  /** @type {{ node: number, role: string }[]} */
  const nodes = run.cast.nodes;
  const titles = [t('partitions at first'), t('partitions now'), t('leads now')].map((title) =>
    h('th', { scope: 'col' }, title),
  );
  return h(
    'figure',
    { key: 'replicas', class: 'picture of-replicas', 'aria-label': t('Replicas') },
    h(
      'table',
      null,
      h('thead', null, h('tr', null, h('td', { colspan: 2 }), titles)),
      h(
        'tbody',
        null,
        nodes
          .filter(({ role }) => role !== 'controller')
          .map(({ node }) => brokerRow(run, state, node, partitions, time)),
      ),
    ),
  );
}
