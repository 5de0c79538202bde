// The page of the experiment "A leader dies": /cluster?experiment. It shows only the customers' topic.
import { ClusterState } from '../cluster/cluster_state.mjs';
import { Customers } from '../cluster/customers.mjs';
import { News } from '../cluster/news.mjs';
import { Orders } from '../cluster/orders.mjs';
import { replicaTable } from '../cluster/replicas.mjs';
import { t } from '../labels.mjs';
import { Changes, nodesOf, successorsOf } from '../model/cluster.mjs';
import { h } from '../view.mjs';
import { Guide } from './guide.mjs';
import { guideView } from './guide_view.mjs';
import { isOwn, script } from './leader_rounds.mjs';

const every_ms = 500;
// The limit of the partition search. Other topics' names may contain that of the customers' topic.
const matches_max = 50;

export class LeaderPlace {
  layout = 'of-list';
  changes = new Changes();
  /** @type {News | undefined} */
  news;

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    const customers = new Customers(app);
    this.customers = customers;
    this.state = new ClusterState(app, {
      every_ms,
      loadFirst: () => customers.load(),
      query: () => (customers.tally ? Object.entries({ topic: customers.tally.topic, limit: `${matches_max}` }) : []),
      received: ({ partitions }) => this.changes.take(partitions.shown, Date.now()),
    });
    this.orders = new Orders(app, () => this.state.refresh.now());
    this.guide = new Guide({
      script,
      state: this.state,
      observe: () => {
        const { tally, partition, brokers } = this.present;
        return { customers, tally, partition, brokers, isCompose: app.console.labs === false };
      },
      capture: () => ({ ...this.present, flows: customers.flows.map((flow) => ({ ...flow, isMoving: false })) }),
      onFinish: () => Object.assign(customers.wanted, { acks: '1', idempotent: false }),
      onLeave: () => app.try(() => customers.stop()),
    });
    this.ready = this.state.refresh.now();
  }

  get title() {
    return t('A leader dies');
  }

  close() {
    this.state.close();
    this.news?.close();
  }

  get partition() {
    return this.state.cluster?.partitions.shown.find(({ topic }) => topic === this.customers.tally?.topic);
  }

  // Everything that the picture shows.
  get present() {
    const { cluster } = this.state;
    const { tally, flows } = this.customers;
    return {
      tally,
      flows,
      partition: this.partition,
      brokers: cluster ? nodesOf(cluster, false).filter(({ roles }) => roles !== 'controller') : [],
      rejected: tally ? this.news?.traffic.rejectedIn(tally.topic) : 0,
    };
  }

  /** @param {LeaderPlace['present']} moment */
  replicas({ partition, brokers }) {
    return (
      partition &&
      h(
        'div',
        { class: 'columns', style: { '--nodes': brokers.length } },
        replicaTable([partition], brokers, this.changes),
      )
    );
  }

  roundPicture() {
    const { guide } = this;
    const moment = guide.finding?.moment ?? this.present;
    const { tally, brokers, flows, rejected } = moment;
    if (!tally || tally.topic !== guide.progress.notes.topic) return undefined;
    return [this.customers.guidedView(brokers, tally, flows, rejected), this.replicas(moment)];
  }

  taskControls() {
    const { state, present } = this;
    const { partition, brokers } = present;
    const tally = isOwn(present.tally) ? present.tally : null;
    // The task needs one failover, so it suggests no second one.
    const mayKill = !state.failure && partition?.epoch === 0 && successorsOf(partition, brokers).length > 0;
    return [
      this.customers.view(brokers, state.canControl && this.orders, { tally, isQuiet: true, mayKill }),
      tally && this.replicas(present),
    ];
  }

  view() {
    const { app, state, guide } = this;
    if (state.layouts.wanted) return app.waiting(t('Starting the brokers …'));
    if (!state.isLoaded || !this.customers.isLoaded) return app.waiting(t('Loading the experiment …'));
    if (app.console.live) this.news ??= new News(app);
    return h(
      'main',
      { class: `list-place cluster-place ${state.failure && !guide.finding ? 'stale' : ''}` },
      h('h1', null, this.title),
      guideView(guide, () =>
        guide.progress.isFinished ? this.taskControls() : guide.isRunning && this.roundPicture(),
      ),
    );
  }
}
