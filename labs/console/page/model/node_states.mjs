// Which nodes the cluster has, and which of them run, by a response of /api/cluster. Pure.
//
// Of the nodes of ./lab cluster, the console knows the processes. Any other node is `offline` when it
// does not respond, and either its connection has failed or the controller has fenced it.

/**
 * @typedef {import('./cluster.mjs').Cluster} Cluster
 * @typedef {import('./quorum.mjs').Picture} Picture
 * @typedef {object} NodeState
 * @property {number} id
 * @property {string} condition One of dead, paused, cut and offline, or empty if the node has no
 *   known problem.
 * @property {boolean} isReady Whether the node responds and takes part in the cluster.
 * @property {boolean} isBroker
 * @property {boolean} isVoter
 * @property {string} [host]
 * @property {number} [port]
 * @typedef {{ isTotal: boolean, nodes: NodeState[], links: import('./cluster.mjs').Link[] }} Outage
 *   `links` has the cut links between nodes that are not cut off entirely.
 */

// A voter that has not fetched for this long is not ready. A running one fetches twice a second.
const fetch_ms_max = 5000;

/** @type {Record<string, string>} */
const conditions = { killed: 'dead', paused: 'paused', cut: 'cut' };

/** @type {(cluster: Cluster, isUnreachable: boolean) => NodeState[]} */
function describedStates({ brokers, absent, quorum, last_quorum: last }, isUnreachable) {
  const voters = (quorum ?? last)?.voters ?? [];
  const known = [...brokers, ...absent];
  const ids = [...new Set([...known, ...voters].map(({ id }) => id))];
  const areVotersBrokers = voters.some((voter) => known.some(({ id }) => id === voter.id));
  return ids.map((id) => {
    const broker = known.find((each) => each.id === id);
    const voter = voters.find((each) => each.id === id);
    const hasFetched = quorum && (id === quorum.leader || (voter?.fetched_ms_ago ?? Infinity) < fetch_ms_max);
    // A dead broker without replicas drops out of the metadata, but stays a voter.
    const isOffline = broker
      ? isUnreachable || (!broker.answers && (broker.fenced || broker.problem))
      : areVotersBrokers && !hasFetched;
    return {
      id,
      condition: isOffline ? 'offline' : '',
      isReady: !isUnreachable && Boolean(broker ? broker.answers && !broker.fenced : hasFetched),
      isBroker: Boolean(broker),
      isVoter: Boolean(voter),
      host: broker?.host ?? voter?.host,
      port: broker?.port ?? voter?.port,
    };
  });
}

/** @type {(cluster: Cluster) => NodeState[]} */
const localStates = ({ brokers }) =>
  brokers.map(({ id, state = '', roles, answers, fenced }) => ({
    id,
    condition: conditions[state] ?? '',
    isReady: state === 'running' && (roles === 'controller' || (answers && !fenced)),
    isBroker: roles !== 'controller',
    isVoter: roles !== 'broker',
  }));

/**
 * Returns the nodes' states. `isUnreachable` means that no broker has responded since `cluster` was
 * received.
 * @type {(cluster: Cluster, isUnreachable: boolean) => NodeState[]}
 */
export const statesOf = (cluster, isUnreachable) =>
  (cluster.commands ? localStates(cluster) : describedStates(cluster, isUnreachable)).sort((a, b) => a.id - b.id);

/**
 * Returns the nodes and links that are down, or undefined if there are none.
 * @type {(all: NodeState[], cluster: Cluster | undefined, isUnreachable: boolean) => Outage | undefined}
 */
export function outageOf(all, cluster, isUnreachable) {
  const isSilentController = (/** @type {NodeState} */ node) => !cluster?.commands && !node.isBroker && !node.isReady;
  const nodes = all
    .map((node) => (isSilentController(node) ? { ...node, condition: 'offline' } : node))
    .filter(({ condition }) => condition);
  const isCutOff = (/** @type {number} */ node) =>
    nodes.some(({ id, condition }) => id === node && condition === 'cut');
  const links = cluster?.links.filter(({ from, to, cut }) => cut && !isCutOff(from) && !isCutOff(to)) ?? [];
  return isUnreachable || nodes.length + links.length > 0 ? { isTotal: isUnreachable, nodes, links } : undefined;
}

/**
 * The name of the layout, as ./lab switch has it, or "other". Empty if too few nodes respond to tell.
 * @type {(nodes: NodeState[], bootstrapCount: number) => string}
 */
export function layoutOf(nodes, bootstrapCount) {
  const voters = nodes.filter(({ isVoter }) => isVoter);
  if (voters.length === 3 && nodes.length === 3) return 'three-nodes';
  const hasOwnController = voters.length === 1 && !voters[0].isBroker;
  if (hasOwnController && nodes.length === 3) return 'two-brokers';
  return voters.length === 0 || (hasOwnController && nodes.length <= bootstrapCount) ? '' : 'other';
}

/**
 * Adds the nodes' current conditions to a picture. A recording has only what ./lab cluster did to a
 * node, and simply ends if the node is killed in another way.
 * @type {(picture: Picture, nodes: NodeState[], links: import('./cluster.mjs').Link[]) => Picture}
 */
export const withConditions = (picture, nodes, links) => ({
  ...picture,
  nodes: picture.nodes.map((member) => ({
    ...member,
    condition: nodes.find(({ id, condition }) => id === member.id && condition !== 'cut')?.condition ?? '',
    cut_from: links
      .filter(({ from, to, cut }) => cut && (from === member.id || to === member.id))
      .map(({ from, to }) => (from === member.id ? to : from)),
  })),
});
