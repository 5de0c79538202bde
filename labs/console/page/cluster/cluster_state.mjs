// ClusterState: the newest response of /api/cluster. Each page that says whether a node runs takes it from here.
import { get } from '../api.mjs';
import { nodesOf, quorumOf } from '../model/cluster.mjs';
import { layoutOf, statesOf, withConditions } from '../model/node_states.mjs';
import { Refresh } from '../refresh.mjs';
import { Layout } from './layout.mjs';

/**
 * @typedef {import('../model/cluster.mjs').Cluster} Cluster
 * @typedef {import('../model/quorum.mjs').Picture} Picture
 * @typedef {object} Options
 * @property {number} [every_ms]
 * @property {() => Promise<unknown>} [loadFirst] Loads the data that must not be newer than the
 *   cluster's state.
 * @property {() => string[][]} [query]
 * @property {(cluster: Cluster) => void} [received]
 * @property {boolean} [isSilentOnFailure] If true, load() stores a failure without throwing it,
 *   because the page reports its own.
 */

export class ClusterState {
  /** @type {Cluster | undefined} */
  cluster;
  /** @type {{ status?: number } | undefined} The error of the newest request, if it failed. */
  failure;
  time = 0; // When `cluster` was received.
  asked = 0;
  taken = 0;

  /**
   * @param {import('../place.mjs').App} app
   * @param {Options} options
   */
  constructor(app, options = {}) {
    this.app = app;
    this.options = options;
    this.layouts = new Layout(app);
    this.refresh = new Refresh(app, () => this.load(), options.every_ms);
  }

  close() {
    this.refresh.stop();
  }

  async request() {
    await this.options.loadFirst?.();
    return get(`/api/cluster?${new URLSearchParams(this.options.query?.())}`);
  }

  async load() {
    if (this.layouts.wanted) return;
    const turn = ++this.asked;
    const { cluster, failure } = await this.request().then(
      (response) => ({ cluster: response, failure: undefined }),
      (error) => ({ cluster: undefined, failure: error }),
    );
    if (turn < this.taken) return; // a later request has returned first
    const wasConsoleDown = this.failure?.status === 0;
    Object.assign(this, { failure, taken: turn });
    if (failure && !this.options.isSilentOnFailure) throw failure;
    if (failure) return this.app.redraw();
    // ./lab switch in a terminal replaces the cluster, and then the console.
    const isReplaced = wasConsoleDown || (this.cluster && cluster.cluster_id !== this.cluster.cluster_id);
    Object.assign(this, { cluster, time: Date.now() });
    this.options.received?.(cluster);
    this.app.redraw();
    if (isReplaced) await this.app.inform();
  }

  /** @param {ClusterState} other */
  copy({ cluster, failure, time }) {
    Object.assign(this, { cluster, failure, time });
  }

  get isLoaded() {
    return Boolean(this.cluster ?? this.failure) && this.app.console.cluster !== undefined;
  }

  // Whether this page can kill and restart the nodes.
  get canControl() {
    return Boolean(this.cluster?.commands) && !this.app.console.read_only;
  }

  get nodes() {
    return this.cluster ? statesOf(this.cluster, this.failure?.status === 503) : [];
  }

  get layout() {
    return layoutOf(this.nodes, this.app.console.bootstrap?.split(',').length ?? 0);
  }

  /**
   * Describes the quorum. After a failed request, `cluster` says nothing about the present, and
   * while the console itself does not respond, neither does the recording.
   * @param {Cluster} cluster
   * @param {Picture | null} [recorded] A result of present().
   */
  quorumOf(cluster, recorded) {
    const current = this.failure ? { ...cluster, cluster_id: '', quorum: null } : cluster;
    return quorumOf(current, nodesOf(cluster, true), this.failure?.status === 0 ? null : recorded);
  }

  /**
   * Updates a picture of the quorum with what is known about its nodes now. While no leader
   * responds, a node's silence is measured by the clock, because all recordings may have ended.
   * @type {(picture: Picture, clock_us?: number) => Picture}
   */
  present(picture, clock_us = 0) {
    const hasLeader = this.cluster?.quorum && !this.failure;
    const aged = hasLeader ? picture : { ...picture, time_us: Math.max(picture.time_us, clock_us) };
    return this.cluster ? withConditions(aged, this.nodes, this.cluster.links) : aged;
  }
}
