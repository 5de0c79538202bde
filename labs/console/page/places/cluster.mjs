// Cluster: /cluster. Nodes, who leads, the quorum, and the links between nodes. Each button stands for
// a command, and shows it.
import { get, send } from '../api.mjs';
import { count, number } from '../model/text.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const words = { running: '✓ running', killed: '✕ dead', paused: '‖ paused', cut: '✕ cut off' };
const commands = { kill: 'kill', pause: 'pause', resume: 'heal', revive: 'restart', cut: 'cut',
                   heal: 'heal' };

export default class ClusterPlace {
  constructor(app) {
    Object.assign(this, { app, title: 'Cluster', layout: 'of-list', cluster: null, done: null });
    this.refresh = new Refresh(app, async () => {
      this.cluster = await get('/api/cluster');
      app.redraw();
    });
    this.ready = this.refresh.now();
  }

  close() { this.refresh.stop(); }

  async order(name, body) {
    await this.app.try(async () => { this.done = await send('POST', `/api/cluster/${name}`, body); });
    await this.refresh.now();
  }

  // A button with the command that does the same.
  button(name, title, body) {
    const command = ['./lab cluster', commands[name], body.node, body.other].filter(Boolean).join(' ');
    return h('button', { class: 'plain order', onclick: () => this.order(name, body) },
             title, h('code', null, command));
  }

  view() {
    if (!this.cluster) return this.app.waiting('Asking for the cluster …');
    const { cluster_id: id, brokers, commands: hasCommands } = this.cluster;
    const canOrder = hasCommands && !this.app.console.read_only;
    return h('main', { class: 'list-place' },
      h('h1', null, 'Cluster', h('small', null, count(brokers.length, 'node'), id && ` · id ${id}`)),
      h('div', { class: 'nodes' }, brokers.map((broker) => this.node(broker, canOrder))),
      this.done && h('div', { class: 'note', role: 'status' },
        h('code', null, this.done.command), this.done.output && h('pre', null, this.done.output)),
      this.quorum(),
      this.links(canOrder),
      !hasCommands && h('p', { class: 'soft after' }, h('code', null, './lab cluster 3'),
        ' starts three nodes that this page can kill, pause and cut off.'));
  }

  stateOf(node) {
    const broker = this.cluster.brokers.find((each) => each.id === node);
    return broker ? broker.state ?? (broker.alive ? 'running' : 'killed') : 'running';
  }

  node({ id, host, port, rack, partitions, leads }, canOrder) {
    const now = this.stateOf(id);
    const isController = this.cluster.controller === id;
    return h('section', { key: id, class: `node ${now}`, 'aria-label': `Node ${id}` },
      h('h2', null, `Node ${id}`, isController && h('span', { class: 'tag' }, 'active controller')),
      h('p', { class: now === 'running' ? '' : 'bad' }, words[now] ?? now),
      h('p', null, this.share(now, partitions, leads)),
      h('p', { class: 'soft' }, `${host}:${port}${rack ? ` · rack ${rack}` : ''}`),
      canOrder && h('div', { class: 'orders' }, this.orders(id, now)));
  }

  share(now, partitions, leads) {
    if (!this.cluster.cluster_id) return 'partitions unknown: no broker answers';
    if (partitions === 0) return 'no partitions';
    return now === 'killed' ? `offline replica of ${count(partitions, 'partition')}`
      : `leads ${number(leads)} of its ${count(partitions, 'partition')}`;
  }

  orders(node, now) {
    if (now === 'killed') return this.button('revive', 'Restart', { node });
    if (now === 'paused') return this.button('resume', 'Resume', { node });
    return [this.button('kill', 'Kill', { node }), this.button('pause', 'Pause', { node }),
            now === 'cut' ? this.button('heal', 'Reconnect', { node })
              : this.button('cut', 'Cut off', { node })];
  }

  links(canOrder) {
    const { links = [] } = this.cluster;
    if (links.length === 0) return undefined;
    return [h('h2', null, 'Network'), h('div', { class: 'links' }, links.map(({ from, to, cut }) => [
      h('span', { key: `${from}-${to}`, class: cut ? 'bad' : '' },
        `node ${from} ${cut ? '╌ ✕ ╌' : '───'} node ${to}`),
      h('span', { key: `${from}-${to}+` }, canOrder && (cut
        ? this.button('heal', 'Heal', { node: from })
        : this.button('cut', 'Cut', { node: from, other: to })))]))];
  }

  quorum() {
    const { quorum } = this.cluster;
    if (!quorum) return undefined;
    const { leader, epoch, voters } = quorum;
    return [h('h2', null, 'Quorum', h('small', null,
      leader >= 0 ? `node ${leader} leads epoch ${epoch}` : 'no leader')),
    h('div', { class: 'voters' }, voters.map((voter) => {
      const now = this.stateOf(voter.id);
      const [kind, word] = now !== 'running' ? [now === 'killed' ? 'off' : 'apart', words[now]]
        : voter.id === leader ? ['leads', 'leader']
          : ['', `follower, ${voter.lag > 0 ? `${count(voter.lag, 'record')} behind` : 'caught up'}`];
      return h('span', { class: kind }, h('b', null, `node ${voter.id}`), ` ${word}`);
    }))];
  }
}
