// Cluster: /cluster. The network, the quorum, and each replica of each partition, as they change. Which
// partitions are shown is in the ?query: topic, under_replicated, internal, from. With ?experiment, the address
// is that of the experiment "A leader dies".
import { ClusterState } from '../cluster/cluster_state.mjs';
import { Customers } from '../cluster/customers.mjs';
import { News } from '../cluster/news.mjs';
import { nodesView } from '../cluster/nodes.mjs';
import { Orders } from '../cluster/orders.mjs';
import { replicaTable } from '../cluster/replicas.mjs';
import { LeaderPlace } from '../experiments/leader_place.mjs';
import { plural, t, withCode } from '../labels.mjs';
import { Changes, healthOf, nodesOf, partitionsOf, successorsOf } from '../model/cluster.mjs';
import { clock, number } from '../model/text.mjs';
import { Chart, clusterChart } from '../parts/chart.mjs';
import { LiveTimeline } from '../quorum/live_timeline.mjs';
import { h } from '../view.mjs';

const every_ms = 500;
const page_rows = 50;

// The router calls this with `new`, which returns the chosen place.
export default function placeFor(app) {
  return new URLSearchParams(location.search).has('experiment') ? new LeaderPlace(app) : new ClusterPlace(app);
}

class ClusterPlace {
  constructor(app) {
    Object.assign(this, { app, layout: 'of-list', query: new URLSearchParams(location.search), changes: new Changes() });
    this.state = new ClusterState(app, {
      every_ms,
      loadFirst: () => this.customers.load(),
      query: () => [...this.query, ['limit', page_rows]],
      received: ({ partitions }) => this.changes.take(partitions.shown, Date.now()),
    });
    this.refresh = this.state.refresh;
    this.orders = new Orders(app, () => {
      this.timeline?.seek();
      return this.refresh.now();
    });
    this.customers = new Customers(app);
    this.chart = new Chart(app, clusterChart);
    this.ready = this.refresh.now();
  }

  get title() { return t('Cluster'); }
  get cluster() { return this.state.cluster; }
  get isStale() { return Boolean(this.state.failure); }

  close() {
    this.state.close();
    this.chart.close();
    this.news?.close();
    this.timeline?.close();
  }

  choose(values) {
    for (const [name, value] of Object.entries({ from: 0, ...values })) {
      if (value) this.query.set(name, value === true ? 1 : value);
      else this.query.delete(name);
    }
    history.replaceState(null, '', this.query.size > 0 ? `/cluster?${this.query}` : '/cluster');
    this.refresh.now();
  }

  key(key) {
    if (key !== '/') return Boolean(this.timeline?.key(key));
    document.querySelector('input[type=search]')?.focus();
    return true;
  }

  view() {
    const { cluster, app, state } = this;
    const { layouts } = state;
    const hasExperiment = state.layout === 'two-brokers' || layouts.current === 'single';
    if (layouts.wanted) {
      this.timeline?.close();
      this.timeline = undefined;
      return app.waiting(t('Starting the brokers …'));
    }
    if (!state.isLoaded) return app.waiting(t('Loading the cluster …'));
    if (!cluster) return undefined;
    this.orders.cluster = cluster;
    if (app.console.live) this.news ??= new News(app);
    const nodes = nodesOf(cluster, this.query.has('internal'));
    if (app.console.live) this.timeline ??= new LiveTimeline(app);
    const quorum = state.quorumOf(cluster, this.timeline?.now && state.present(this.timeline.now, this.timeline.clock_us));
    const canOrder = state.canControl;
    const others = (this.news?.traffic.flows ?? []).filter(({ topic }) => topic !== this.customers.tally?.topic);
    const brokers = nodes.filter(({ roles }) => roles !== 'controller');
    return h('main', { class: `list-place cluster-place ${this.isStale ? 'stale' : ''}` },
      this.heading(nodes),
      layouts.view(),
      hasExperiment && h('p', { class: 'to-experiment' },
        h('a', { href: '/cluster?experiment' }, `${t('Experiment: what is lost when the leader dies?')} →`)),
      nodesView(state, nodes, { quorum, timeline: this.timeline, orders: canOrder && this.orders,
                                  flows: [...this.customers.flows, ...others] }),
      !app.console.drill && h('div', { class: 'activity' }, this.customers.view(brokers, canOrder && this.orders, { mayKill: this.mayKillLeader(brokers) }),
        this.news?.view(this.timeline?.steps)),
      h('div', { class: 'partitions-head' }, h('h2', null, t('Partitions')), h('span', { class: 'soft' },
        withCode(t('Each has its own leader. A follower that is behind stays in the in-sync replicas (ISR) for about `replica.lag.time.max.ms`, or until the controller fences its broker.')))),
      h('div', { class: 'tools' }, this.choices(), canOrder && [this.orders.ofLinks(cluster.links), this.orders.status()]),
      h('div', { class: `columns ${nodes.length > 4 ? 'narrow' : ''}`, style: { '--nodes': nodes.length } },
        cluster.partitions.shown.length > 0 && replicaTable(cluster.partitions.shown, nodes, this.changes)),
      this.pages(),
      this.chart.view(),
      !cluster.commands && !layouts.current && this.app.console.labs !== false &&
        h('p', { class: 'soft after' }, withCode(t('`./lab cluster 3` starts three nodes that this page can kill, pause and cut off.'))));
  }

  // Whether to suggest killing the customers' leader. The page's filter may hide their partition.
  mayKillLeader(brokers) {
    const { tally } = this.customers;
    if (!tally || this.isStale) return false;
    const partition = this.cluster.partitions.shown.find(({ topic }) => topic === tally.topic);
    return partition ? successorsOf(partition, brokers).length > 0 : tally.replicas > 1 && brokers.every(({ is }) => is === 'up');
  }

  heading(nodes) {
    const { cluster_id: id } = this.cluster;
    const { text, isBad } = this.isStale
      ? { isBad: true, text: `✕ ${t('Out of date: this is the cluster at {}', clock(this.state.time).slice(0, 8))}` }
      : healthOf(this.cluster, nodes, this.query.has('internal'));
    return h('h1', null, this.title, h('small', null, plural('{} node', '{} nodes', this.state.nodes.length), ' · ',
      h('span', { class: isBad ? 'bad' : '' }, text)), id && h('small', { class: 'aside', translate: 'no' }, `id ${id}`));
  }

  choices() {
    const { internal } = this.cluster.partitions;
    const box = (name, title) => h('label', null, h('input', {
      type: 'checkbox', checked: this.query.has(name),
      onchange: ({ target }) => this.choose({ [name]: target.checked }) }), ` ${title}`);
    return h('div', { key: 'choices', class: 'chosen-partitions' },
      h('input', { type: 'search', placeholder: t('Topic'), 'aria-label': t('Find partitions by topic'),
                   value: this.query.get('topic') ?? '',
                   oninput: ({ target }) => this.choose({ topic: target.value }) }),
      box('under_replicated', t('under-replicated')),
      internal > 0 && box('internal', t('{} internal', number(internal))));
  }

  pages() {
    const { count: all, internal, matching, shown } = this.cluster.partitions;
    const from = Number(this.query.get('from') ?? 0);
    if (matching === 0) {
      return this.cluster.cluster_id && h('p', { class: 'soft pages' }, all > internal ? t('No partition matches.')
        : this.app.doubt ?? h('span', null, t('No topics yet. Create one on the'), ' ', h('a', { href: '/t' }, t('Topics page')), '.'));
    }
    const page = (title, to, exists) =>
      h('button', { class: 'plain', disabled: !exists, onclick: () => this.choose({ from: to }) }, title);
    return shown.length < matching && h('p', { class: 'pages' },
      page(t('Previous'), Math.max(Math.min(from, matching) - page_rows, 0), from > 0),
      page(t('Next'), from + page_rows, from + page_rows < matching),
      h('span', { class: 'soft' }, shown.length === 0 ? plural('Only {} partition matches now', 'Only {} partitions match now', matching)
        : t('{}–{} of {}', number(from + 1), number(from + shown.length), partitionsOf(matching))));
  }
}
