// What a response of /api/cluster means, in the words of the page. Pure.
import { plural, t } from '../labels.mjs';
import { isElecting, leaderOf, runningVotersOf } from './quorum.mjs';
import { number } from './text.mjs';

/**
 * @typedef {object} Broker
 * @property {number} id
 * @property {string} [host]
 * @property {number} [port]
 * @property {string | null} [rack]
 * @property {string} [state] One of running, killed, paused and cut. An absent node has no state.
 * @property {string} [roles] The node's process.roles. Only nodes of ./lab cluster have it.
 * @property {boolean} answers
 * @property {boolean} fenced
 * @property {string | null} problem
 * @property {number} partitions
 * @property {number} leads
 * @property {number} out_of_sync
 * @property {number} lag
 * @property {object} without_internal The four counts above, without internal topics.
 *
 * @typedef {Broker & { is: string, word: string }} ClusterNode
 * @typedef {{ id: number, log_end_offset?: number, lag?: number | null, fetched_ms_ago?: number | null,
 *             host?: string, port?: number, node?: ClusterNode }} Voter
 * @typedef {{ leader: number, epoch: number, high_watermark: number, voters: Voter[], observers: Voter[] }} ToldQuorum
 * @typedef {{ leader: number | null, voters: Voter[], sentence: string, next?: string, isBad?: boolean }} Quorum
 * @typedef {{ from: number, to: number, cut: boolean }} Link
 * @typedef {{ node: number, in_sync: boolean, eligible: boolean, deposed: boolean, end: number | null,
 *             lag: number | null, adding?: boolean, removing?: boolean }} Replica
 * @typedef {{ topic: string, index: number, leader: number, epoch: number, high_watermark: number | null,
 *             min_in_sync: number | null, replicas: Replica[] }} Partition
 * @typedef {Record<'count' | 'internal' | 'under_replicated' | 'offline' | 'matching', number>} Counts
 * @typedef {{ cluster_id: string, commands: boolean, brokers: Broker[], absent: Broker[], links: Link[],
 *             quorum: ToldQuorum | null, last_quorum?: ToldQuorum | null,
 *             quorum_hidden?: { error: string, next: string },
 *             partitions: Counts & { shown: Partition[], without_internal: Counts } }} Cluster
 */

/** @type {(count: number) => string} */
export const partitionsOf = (count) => plural('{} partition', '{} partitions', count);

const remembered_ms = 30_000; // A leader is labeled as new for this long after its election.
const moving_ms = 2000; // A replica that has grown within this time counts as catching up.

/**
 * Returns a node's condition and its label. `is` is 'up', 'down', or 'apart' if the node runs but
 * takes no part, or may only be slow.
 * @param {Broker} broker
 */
function conditionOf({ state, roles, answers, fenced, problem }) {
  if (state === 'killed') return { is: 'down', word: `✕ ${t('dead')}` };
  if (state === 'paused') return { is: 'apart', word: `‖ ${t('paused')}` };
  if (state === 'cut') return { is: 'apart', word: `✕ ${t('cut off')}` };
  if (!answers && fenced && !state) return { is: 'down', word: `✕ ${t('offline')}` };
  if (roles === 'controller') return { is: 'up', word: t('✓ controller') };
  if (!answers) return { is: 'apart', word: problem ? t('✕ unreachable') : t('! no response') };
  return fenced ? { is: 'apart', word: t('! fenced') } : { is: 'up', word: t('✓ running') };
}

/** @type {(cluster: Cluster, hasInternal: boolean) => ClusterNode[]} */
export const nodesOf = ({ brokers, absent }, hasInternal) =>
  [...brokers, ...absent]
    .map((node) => ({ ...node, ...(hasInternal ? {} : node.without_internal), ...conditionOf(node) }))
    .sort((a, b) => a.id - b.id);

/**
 * Each controller of ./lab cluster is a voter. Elsewhere only a leader can name them.
 * @param {Cluster} cluster
 * @returns {Voter[]}
 */
function votersOf({ quorum, last_quorum: last, commands, brokers }) {
  return (
    quorum?.voters ??
    (commands ? brokers.filter(({ roles }) => roles !== 'broker') : (last?.voters ?? [])).map(({ id }) => ({ id }))
  );
}

/**
 * Describes the quorum. A leader's last response outlives it by a moment, so a node that is known
 * to be dead or paused does not count as the leader.
 * @param {Cluster} cluster
 * @param {ClusterNode[]} nodes
 * @param {import('./quorum.mjs').Picture | null} [recorded] The present, by the nodes' recording.
 * @returns {Quorum}
 */
export function quorumOf(cluster, nodes, recorded) {
  const { quorum, quorum_hidden: hidden } = cluster;
  const voters = votersOf(cluster)
    .map((voter) => ({ ...voter, node: nodes.find(({ id }) => id === voter.id) }))
    .sort((a, b) => a.id - b.id);
  const majority = Math.floor(voters.length / 2) + 1;
  const stopped = voters.filter(({ node }) => ['killed', 'paused'].includes(node?.state ?? ''));
  const leader = quorum && !stopped.some(({ id }) => id === quorum.leader) ? quorum.leader : null;
  const known = { leader, voters };
  if (hidden) return { ...known, sentence: t('The console has no access. {}', hidden.error), next: hidden.next };
  const largest = largestGroup(
    cluster,
    voters.filter((voter) => !stopped.includes(voter)),
  );
  // Without ./lab cluster, only a voter that asks in vain shows that the others are gone.
  const asks = leader === null && recorded && isElecting(recorded);
  const present = cluster.commands || !asks ? largest : runningVotersOf(recorded).length;
  if ((cluster.commands || asks) && present < majority && voters.length > 0) {
    return {
      ...known,
      leader: null,
      isBad: true,
      sentence: t(
        '✕ The quorum is lost: it needs {} of {}, and has {}.',
        majority,
        plural('{} voter', '{} voters', voters.length),
        present,
      ),
      next: frozen(),
    };
  }
  if (leader !== null)
    return {
      ...known,
      sentence: t(
        "Node {} leads in epoch {}. It is the controller, and chooses each partition's leader.",
        leader,
        `${quorum?.epoch}`,
      ),
    };
  return { ...known, isBad: true, ...withoutResponse(cluster, recorded) };
}

/**
 * Describes a quorum whose leader has not responded. The console asks through the brokers, so that
 * alone does not show that there is no leader.
 * @param {Cluster} cluster
 * @param {import('./quorum.mjs').Picture | null} [recorded]
 * @returns {{ sentence: string, next?: string }}
 */
function withoutResponse({ cluster_id: id, quorum: ofStoppedLeader }, recorded) {
  const leader = recorded && leaderOf(recorded);
  if (!leader && (ofStoppedLeader || (recorded && isElecting(recorded)))) {
    return { sentence: t('! No leader: the voters are electing one.'), next: frozen() };
  }
  const sentence = id
    ? t('! No leader responds through the brokers.')
    : t('? The console reaches no broker, so it cannot ask who leads the quorum.');
  if (leader)
    return { sentence, next: t('By its recording, node {} leads in epoch {}.', leader.id, `${leader.epoch}`) };
  return { sentence, next: id && t('The quorum may have no leader, or the brokers may be cut off from it.') };
}

/**
 * Whether the quorum works now, and would not without this node or, with `other`, without this link.
 * @param {Cluster} cluster
 * @param {{ node?: number, other?: number }} lost
 */
export function losesQuorum(cluster, { node, other }) {
  const voters = cluster.brokers.filter(({ roles }) => roles !== 'broker');
  const running = voters.filter(({ state }) => state === 'running');
  const links = other && node ? [...cluster.links, { from: node, to: other, cut: true }] : cluster.links;
  const after = largestGroup(
    { ...cluster, links },
    running.filter(({ id }) => other || id !== node),
  );
  return 2 * largestGroup(cluster, running) > voters.length && 2 * after <= voters.length;
}

const frozen = () => t('Without an active controller, leaders and in-sync replicas cannot change.');

/**
 * Returns how many running voters the best-connected one reaches, including itself.
 * @param {Cluster} cluster
 * @param {Voter[]} voters
 */
const largestGroup = (cluster, voters) =>
  Math.max(0, ...voters.map(({ id }) => voters.filter((other) => !isCut(cluster, id, other.id)).length));

/**
 * @param {Cluster} cluster
 * @param {number} a
 * @param {number} b
 */
const isCut = ({ links }, a, b) =>
  links.some(({ from, to, cut }) => cut && from === Math.min(a, b) && to === Math.max(a, b));

/**
 * Returns the partition's followers that could replace its leader now. A follower that has copied
 * nothing does not count, although it stays in the ISR for a while.
 * @type {(partition: Partition, nodes: ClusterNode[]) => Replica[]}
 */
export const successorsOf = ({ leader, replicas }, nodes) =>
  replicas.filter(
    ({ node, in_sync: isInSync, end }) =>
      node !== leader && isInSync && (end ?? 0) > 0 && nodes.some(({ id, is }) => id === node && is === 'up'),
  );

// Summarizes the partitions' health. An internal partition without a leader is always mentioned,
// because it stops its groups.
/** @type {(cluster: Cluster, nodes: ClusterNode[], hasInternal: boolean) => { text: string, isBad?: boolean }} */
export function healthOf({ cluster_id: id, partitions }, nodes, hasInternal) {
  if (!id) return { isBad: true, text: t('✕ No broker responds') };
  const { count: all, under_replicated: under, offline } = hasInternal ? partitions : partitions.without_internal;
  const hidden = partitions.offline - offline;
  const troubles = [
    under > 0 && t('{} of {} under-replicated', number(under), partitionsOf(all)),
    offline > 0 && t('{} without a leader', number(offline)),
    hidden > 0 && t('{} without a leader', plural('{} internal partition', '{} internal partitions', hidden)),
  ].filter(Boolean);
  if (troubles.length > 0) return { isBad: true, text: `! ${troubles.join(', ')}` };
  if (all === 0) return { text: t('no known partitions') };
  // The ISR shrinks only some time after a failure.
  const apart = nodes.filter((node) => node.is !== 'up' && node.partitions > 0).map((node) => node.id);
  if (apart.length === 0) return { text: t('✓ {}, all in sync', partitionsOf(all)) };
  const named =
    apart.length === 1
      ? t('node {} is out of reach, but still in the ISR', apart[0])
      : t('nodes {} are out of reach, but still in the ISR', apart.join(', '));
  return { isBad: true, text: `! ${partitionsOf(all)}; ${named}` };
}

// What changed in the shown partitions from one response to the next.
export class Changes {
  /** @type {Map<string, { leader: number, replicas: Replica[], grewAt: Map<number, number>, electedAt: number }>} */
  known = new Map();
  now = 0;

  /**
   * @param {Partition[]} partitions
   * @param {number} now
   */
  take(partitions, now) {
    this.now = now;
    this.known = new Map(
      partitions.map((partition) => {
        const before = this.of(partition);
        const { leader, replicas } = partition;
        const isNew = before && leader >= 0 && leader !== before.leader;
        const grewAt = new Map(
          replicas.map(({ node, end }) => {
            const was = before?.replicas.find((replica) => replica.node === node)?.end ?? Infinity;
            return [node, (end ?? 0) > was ? now : (before?.grewAt.get(node) ?? 0)];
          }),
        );
        return [placeOf(partition), { leader, replicas, grewAt, electedAt: isNew ? now : (before?.electedAt ?? 0) }];
      }),
    );
  }

  /** @param {Partition} partition */
  of(partition) {
    return this.known.get(placeOf(partition));
  }

  /** @param {Partition} partition */
  hasNewLeader(partition) {
    return this.now - (this.of(partition)?.electedAt ?? 0) < remembered_ms;
  }

  /**
   * @param {Partition} partition
   * @param {number} node
   */
  isGrowing(partition, node) {
    return this.now - (this.of(partition)?.grewAt.get(node) ?? 0) < moving_ms;
  }
}

/** @param {Partition} partition */
export const placeOf = ({ topic, index }) => `${topic}[${index}]`;

// Describes how much a replica has copied. Without its lag, the leader's log end is unknown.
/** @param {Replica} replica */
function progressOf({ end, lag }) {
  if (end === null) return t('log end unknown');
  if (lag === null) return t('end offset {}', number(end));
  return end + lag > 0 ? t('{} % copied', Math.floor((100 * end) / (end + lag))) : t('starting to copy');
}

/**
 * Describes a replica as { kind, role, detail }, where kind is leads, follows, joins, behind or
 * silent.
 * @param {Partition} partition
 * @param {Replica} replica
 * @param {ClusterNode} node
 * @param {Changes} changes
 */
export function replicaOf(partition, replica, node, changes) {
  const { in_sync: isInSync, eligible, deposed, end, lag } = replica;
  const leads = partition.leader === node.id;
  if (!node.answers) {
    const listed = leads ? t('still the leader') : isInSync ? t('still in the ISR') : eligible && t('eligible');
    return {
      kind: 'silent',
      role: node.word,
      detail: [listed, end !== null && t('last seen at {}', number(end))].filter(Boolean).join(' · '),
    };
  }
  if (replica.adding && !isInSync) {
    return { kind: 'joins', role: t('→ moves here'), detail: progressOf(replica) };
  }
  const ends = replica.removing
    ? t('leaves after the move')
    : end === null
      ? t('log end unknown')
      : t('end offset {}', number(end));
  if (leads)
    return { kind: 'leads', role: changes.hasNewLeader(partition) ? t('new leader') : t('leader'), detail: ends };
  if (deposed) return { kind: 'behind', role: t('! thinks it leads'), detail: ends };
  const detail = lag ? t('{} behind', number(lag)) : ends;
  if (isInSync && node.state === 'cut') return { kind: 'silent', role: `! ${t('still in the ISR')}`, detail };
  if (isInSync) return { kind: 'follows', role: t('in sync'), detail };
  const role = changes.isGrowing(partition, node.id) ? t('! catching up') : t('! out of sync');
  return { kind: 'behind', role, detail: eligible ? `${t('eligible')} · ${detail}` : detail };
}

/**
 * Lists the partition's problems that a producer or a consumer notices.
 * @param {Partition} partition
 */
export function problemsOf({ leader, replicas, min_in_sync: least, high_watermark: committed }) {
  const inSync = replicas.filter((replica) => replica.in_sync).length;
  if (leader < 0) return [t('✕ no leader')];
  const end = replicas.find(({ node }) => node === leader)?.end ?? 0;
  const isShort = inSync < Math.min(least ?? 0, replicas.length);
  const due = replicas.filter((replica) => replica.in_sync || !replica.adding).length;
  return [
    inSync < due && t('! {} of {} in sync', inSync, due),
    isShort && t('✕ acks=all is refused'),
    isShort && committed !== null && end > committed && t('! {} not committed', number(end - committed)),
  ].filter(Boolean);
}

/**
 * Describes the partition's reassignment in progress, or returns an empty string.
 * @param {Partition} partition
 */
export function moveOf({ replicas }) {
  /** @type {(which: 'adding' | 'removing') => string} */
  const nodes = (which) =>
    replicas
      .filter((replica) => replica[which])
      .map(({ node }) => node)
      .join(', ');
  if (!nodes('adding')) return '';
  return nodes('removing')
    ? t('moves from node {} to {}', nodes('removing'), nodes('adding'))
    : t('gets a replica on node {}', nodes('adding'));
}
