// Who writes to which node, and who reads from it. The leader experiment draws producers at the left and
// consumers at the right; a line moves while records pass.
import { t } from '../labels.mjs';
import { cut, isInternal } from '../model/text.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {{ client: string, writes: boolean, node: number, topic: string, isMoving: boolean }} Flow
 * @typedef {{ who?: string, verb?: string, object?: string, frames?: number[], tone?: string,
 *             id: number, answer?: string, is_routine?: boolean }} Row
 */

const moving_ms = 2500;
const remembered_ms = 10_000;
const requests_max = 2000;
const boxes_max = 5; // The most boxes in one column of the picture.
const width = 440;
const box = { width: 116, height: 30, gap: 6 };

// What the live recording has shown of clients lately.
export class Traffic {
  /**
   * The node that received each request, by the request's frame number.
   * @type {Map<number, number>}
   */
  nodes = new Map();
  /** @type {Map<string, Omit<Flow, 'isMoving'> & { seen: number, moved: number }>} */
  known = new Map();
  /**
   * Rejected Produce requests by row id, because a row is sent again when it grows.
   * @type {Map<number, Row>}
   */
  rejections = new Map();

  /** @type {(entries: { kind: string, frame: number, node: number }[], rows: Row[]) => void} */
  take(entries, rows) {
    entries.forEach(({ kind, frame, node }) => kind === 'exchange' && this.nodes.set(frame, node));
    for (const { who, verb, object = '', frames, tone, is_routine: isRoutine } of rows) {
      const node = this.nodes.get(frames?.at(-1) ?? 0);
      const isOfRecords = verb === 'Produce' || verb === 'Fetch' || verb === 'ShareFetch';
      if (!who?.startsWith('c:') || !isOfRecords || node === undefined || isInternal(object)) continue;
      const key = `${who} ${verb} ${node}`;
      const before = this.known.get(key);
      const seen = performance.now();
      this.known.set(key, {
        client: who.slice(2),
        writes: verb === 'Produce',
        node,
        seen,
        topic: object.split('[')[0] || (before?.topic ?? ''),
        moved: isRoutine || tone === 'error' ? (before?.moved ?? -Infinity) : seen,
      });
    }
    rows
      .filter(({ who, answer }) => who === 'c:customers' && answer?.startsWith('NOT_ENOUGH_REPLICAS'))
      .forEach((row) => this.rejections.set(row.id, row));
    if (this.nodes.size > requests_max) this.nodes = new Map([...this.nodes].slice(-requests_max / 2));
  }

  // How many requests of the customers were rejected for lack of in-sync replicas.
  /** @param {string} topic */
  rejectedIn(topic) {
    return [...this.rejections.values()].flatMap(({ object, frames }) => (object === `${topic}[0]` ? frames : []))
      .length;
  }

  /** @returns {Flow[]} */
  get flows() {
    const now = performance.now();
    this.known.forEach(({ seen }, key) => now - seen > remembered_ms && this.known.delete(key));
    return [...this.known.values()].map((flow) => ({ ...flow, isMoving: now - flow.moved < moving_ms }));
  }
}

/** @type {(x: number, y: number, title: string, below: string, classes?: string) => unknown} */
const boxAt = (x, y, title, below, classes = '') =>
  h(
    'g',
    { class: `flow-box ${classes}` },
    h('title', null, `${title}: ${below}`),
    h('rect', { x, y: y - box.height / 2, width: box.width, height: box.height, rx: 5 }),
    h('text', { class: 'strong', x: x + box.width / 2, y: y - 2 }, cut(title, 17)),
    h('text', { class: 'ink2', x: x + box.width / 2, y: y + 10 }, cut(below, 18)),
  );

/**
 * @param {Flow[]} flows
 * @param {import('../model/cluster.mjs').ClusterNode[]} all
 * @param {number} leader The node that leads the customers' topic.
 */
export function flowsView(flows, all, leader) {
  const nodes = all.slice(0, boxes_max);
  const clients = (/** @type {boolean} */ writes) => [
    ...new Set(flows.filter((flow) => flow.writes === writes).map(({ client }) => client)),
  ];
  const sides = [true, false].map((writes) => ({
    writes,
    names: clients(writes).slice(0, boxes_max),
    x: writes ? 0 : width - box.width,
  }));
  const height = Math.max(nodes.length, ...sides.map(({ names }) => names.length), 2) * (box.height + box.gap);
  const y = (/** @type {number} */ place, /** @type {number} */ of) =>
    height / 2 + (place - (of - 1) / 2) * (box.height + box.gap);
  const middle = (width - box.width) / 2;
  const line = (/** @type {Flow} */ { client, writes, node, isMoving }) => {
    const { names } = sides[writes ? 0 : 1];
    const at = nodes.length === 1 ? 0 : nodes.findIndex(({ id }) => id === node);
    if (at < 0 || !names.includes(client) || nodes[at].is === 'down') return undefined;
    const [own, its] = [y(names.indexOf(client), names.length), y(at, nodes.length)];
    return h('path', {
      key: `${client} ${writes} ${node}`,
      class: `flow ${isMoving ? 'moving' : ''}`,
      d: writes ? `M${box.width} ${own}L${middle} ${its}` : `M${middle + box.width} ${its}L${width - box.width} ${own}`,
    });
  };
  const words = flows.map(({ client, writes, node }) =>
    writes ? t('{} writes to node {}', client, node) : t('{} reads from node {}', client, node),
  );
  return h(
    'svg',
    {
      class: 'flows',
      width,
      height: height + 16,
      role: 'img',
      'aria-label': t('Clients. {}', words.join('; ') || t('None writes or reads')),
    },
    h('g', null, flows.map(line)),
    nodes.map(({ id, is, word }, place) =>
      boxAt(
        middle,
        y(place, nodes.length),
        t('node {}', id),
        is === 'up' && id === leader ? t('leads the orders') : word,
        is === 'up' && id === leader ? 'leads' : is,
      ),
    ),
    sides.map(({ writes, names, x }) => [
      names.map((name, place) =>
        boxAt(
          x,
          y(place, names.length),
          name,
          flows.find((flow) => flow.client === name && flow.writes === writes)?.topic ?? '',
        ),
      ),
      h(
        'text',
        { class: 'ink3', x: x + box.width / 2, y: height + 11 },
        (names.length === 0
          ? writes
            ? t('no producers')
            : t('no consumers')
          : writes
            ? t('producers')
            : t('consumers')) +
          (clients(writes).length > names.length ? `, ${t('{} more', clients(writes).length - names.length)}` : ''),
      ),
    ]),
  );
}
