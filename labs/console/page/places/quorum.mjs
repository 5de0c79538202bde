// The experiment with the quorum: /quorum. During the rounds, the guide has the only buttons that act on the nodes.
import { get } from '../api.mjs';
import { ClusterState } from '../cluster/cluster_state.mjs';
import { Orders } from '../cluster/orders.mjs';
import { Guide } from '../experiments/guide.mjs';
import { guideView } from '../experiments/guide_view.mjs';
import { script } from '../experiments/quorum_rounds.mjs';
import { isContainer, perform } from '../experiments/requirements.mjs';
import { t, withCode } from '../labels.mjs';
import { nodesOf } from '../model/cluster.mjs';
import { leaderOf, withNodes } from '../model/quorum.mjs';
import { copyable } from '../parts/copyable.mjs';
import { meaningOfEpoch } from '../quorum/legend.mjs';
import { LiveTimeline } from '../quorum/live_timeline.mjs';
import { quorumPicture, sentenceOf } from '../quorum/picture.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../model/quorum.mjs').Picture} Picture */

const every_ms = 500;

export default class QuorumPlace {
  layout = 'of-list';
  /** @type {{ node: number, output: string } | undefined} */
  status;

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    this.state = new ClusterState(app, { every_ms });
    this.timeline = new LiveTimeline(app);
    this.guide = new Guide({
      script: () => script(this.state.canControl || Boolean(this.state.layouts.current)),
      state: this.state,
      observe: () => ({ now: this.now, steps: this.timeline.shown }),
      onAct: () => this.timeline.seek(),
      refresh: () => this.timeline.refresh.now(),
      capture: (scene) => this.seekResult(scene),
      onLeave: () => this.restore(),
    });
    this.timeline.cursor = this.guide.progress.notes.finding?.moment ?? null;
    this.orders = new Orders(app, () => {
      this.timeline.seek();
      return this.state.refresh.now();
    });
    this.statusRefresh = new Refresh(app, () => this.loadStatus());
    this.ready = Promise.all([this.timeline.ready, this.state.refresh.now()]).then(() => {
      this.statusRefresh.now();
    });
  }

  get title() {
    return t('Quorum');
  }

  close() {
    this.state.close();
    this.timeline.close();
    this.statusRefresh.stop();
  }

  /** @param {string} key */
  key(key) {
    return this.timeline.key(key);
  }

  get now() {
    const { now, clock_us: clock } = this.timeline;
    return now && this.state.present(withNodes(now, []), clock);
  }

  /**
   * Moves the cursor to the step that a result is about, and returns that step's time.
   * @param {import('../experiments/quorum_rounds.mjs').Scene} scene
   */
  seekResult(scene) {
    const { guide, timeline } = this;
    const { focus } = /** @type {import('../experiments/quorum_rounds.mjs').Round} */ (guide.round);
    timeline.seek((guide.isAtAnswer && focus(scene)) || scene.steps.findLast(({ kind }) => kind === 'lead'));
    return timeline.cursor;
  }

  // The task asks for a node that is a follower when the task begins.
  /** @param {Picture} now */
  chooseWanted(now) {
    const { isFinished, notes } = this.guide.progress;
    const leader = leaderOf(now);
    if (isFinished && !notes.wanted && leader)
      this.guide.note({ wanted: now.voters.findLast((id) => id !== leader.id) });
  }

  taskControls() {
    const { state } = this;
    /** @type {(id: number, controls: unknown) => unknown} */
    const row = (id, controls) =>
      h(
        'div',
        { key: id, class: 'tools', role: 'group', 'aria-label': t('Node {}', id) },
        h('b', null, t('node {}', id)),
        controls,
      );
    if (state.canControl && state.cluster) {
      return nodesOf(state.cluster, true).map((node) => row(node.id, this.orders.ofNode(node, false)));
    }
    return state.nodes
      .filter(isContainer)
      .map(({ id, host, isReady }) => row(id, copyable(`docker ${isReady ? 'kill' : 'start'} ${host}`)));
  }

  // The live controller that is asked for the quorum's status. The round's first leader is the most
  // instructive one, even when it is cut off.
  get askedNode() {
    const alive = this.state.nodes.filter(({ isVoter, condition }) => isVoter && ['', 'cut'].includes(condition));
    const wanted = [this.guide.isRunning && this.guide.progress.notes.leader, this.now && leaderOf(this.now)?.id];
    return (
      wanted.map((id) => alive.find((node) => node.id === id)).find(Boolean) ??
      alive.find(({ condition }) => !condition) ??
      alive.at(0)
    );
  }

  async loadStatus() {
    const node = this.state.canControl ? this.askedNode?.id : undefined;
    this.status = node ? { node, ...(await get(`/api/quorum/status?node=${node}`)) } : undefined;
    this.app.redraw();
  }

  async restore() {
    this.timeline.seek();
    if (this.state.canControl) await this.app.try(() => perform(this.state, { name: 'restore' }));
  }

  statusView() {
    const { askedNode: node, timeline } = this;
    const status = this.status?.node === node?.id ? this.status : undefined;
    const tool = 'kafka-metadata-quorum.sh';
    /** @type {(...children: unknown[]) => unknown} */
    const panel = (...children) => h('section', { class: 'quorum-status', 'aria-label': t('Status') }, children);
    if (!this.state.canControl) {
      const { quorum, last_quorum: last } = this.state.cluster ?? {};
      const voter = (quorum ?? last)?.voters.find(({ id }) => id === node?.id);
      return (
        voter &&
        isContainer(voter) &&
        panel(
          h('span', { class: 'soft' }, t("Kafka's own tool shows the same:")),
          copyable(
            `docker exec ${voter.host} ${tool} --bootstrap-controller localhost:${voter.port} describe --status`,
          ),
        )
      );
    }
    return panel(
      h('code', null, `${tool} describe --status`),
      !node
        ? h('span', { class: 'bad' }, t('No controller is running.'))
        : timeline.step
          ? h('b', null, t('node {} now, not at the replayed step', node.id))
          : h('span', { class: 'soft' }, t('asking node {}, now', node.id)),
      h('pre', { tabindex: 0, class: status?.output.includes('LeaderId:') ? '' : 'failed' }, status?.output),
    );
  }

  /** @param {Picture} now */
  pictureView(now) {
    const { timeline } = this;
    const { step } = timeline;
    const told = step ?? timeline.shown.at(-1);
    const { cluster } = this.state;
    const { isBad, sentence } = cluster && !step ? this.state.quorumOf(cluster, now) : {};
    const hasLeader = leaderOf(now) !== undefined;
    return [
      h(
        'section',
        { class: 'quorum', 'aria-label': t('Quorum') },
        h(
          'div',
          { class: 'quorum-head' },
          h(
            'p',
            { class: 'sentence' },
            isBad && !hasLeader ? h('b', { class: 'bad' }, sentence) : told && sentenceOf(told),
          ),
          timeline.controls(),
        ),
        h(
          'div',
          { class: 'beside' },
          quorumPicture(step ? withNodes(step.picture, []) : now, { step }),
          this.statusView(),
        ),
      ),
      timeline.list(),
      h(
        'div',
        { class: 'quorum-notes soft' },
        h('p', null, h('b', null, t('Epoch.')), ' ', meaningOfEpoch()),
        h(
          'p',
          null,
          withCode(
            t(
              "kraftlab replaces a killed leader sooner than Apache Kafka: a follower starts an election as soon as the leader's connection and port have closed. In Apache Kafka, it waits for `controller.quorum.fetch.timeout.ms` (2 s by default).",
            ),
          ),
        ),
      ),
    ];
  }

  view() {
    const { app, guide, timeline, state, now } = this;
    if (state.layouts.wanted) return app.waiting(t('Starting the nodes …'));
    if (now === undefined || !state.isLoaded) return app.waiting(t('Loading the quorum …'));
    timeline.from_us = guide.isRunning ? (guide.progress.notes.from_us ?? Infinity) : 0;
    if (now) this.chooseWanted(now);
    return h(
      'main',
      { class: 'list-place quorum-place' },
      now || guide.obstacle
        ? guideView(guide, () => guide.progress.isFinished && this.taskControls())
        : h(
            'p',
            { class: 'empty' },
            withCode(t("The experiment needs the nodes' recording, which the console's option `--live` names.")),
          ),
      now && this.pictureView(now),
    );
  }
}
