// What an experiment needs of the cluster, and the steps that provide it. The console acts on the nodes of
// ./lab cluster itself. For any other node, a step shows the command to type, and waits for its effect.
import { send } from '../api.mjs';
import { t } from '../labels.mjs';

/**
 * @typedef {import('../cluster/cluster_state.mjs').ClusterState} ClusterState
 * @typedef {import('../model/node_states.mjs').NodeState} NodeState
 * @typedef {import('./guide.mjs').Step} Step
 * @typedef {{ name: 'kill' | 'cut' | 'heal' | 'revive' | 'restore', node?: number }} Order A
 *   command for one node. Only `restore` is for all nodes.
 * @typedef {Record<number, string>} Conditions The condition of each node that should not be
 *   running: dead or cut.
 */

/** @type {() => Record<string, { needs: string, button: string, folder: string }>} */
const layouts = () => ({
  'two-brokers': {
    needs: t('The experiment needs two brokers and a separate controller.'),
    button: t('Start two brokers'),
    folder: 'compose/two-brokers',
  },
  'three-nodes': {
    needs: t('The experiment needs three controllers.'),
    button: t('Start three nodes'),
    folder: 'compose/three-controllers',
  },
});

/**
 * The compose file that a console without ./lab needs for the layout, if another one is running.
 * @type {(state: ClusterState, layout?: string) => string | undefined}
 */
export const missingComposeFile = (state, layout) =>
  layout && state.app.console.labs === false && state.layout && state.layout !== layout
    ? `${layouts()[layout].folder}/docker-compose.yml`
    : undefined;

/**
 * The command that starts a console again. Only a console with a layout shows the brokers of
 * ./lab up, which stop together with it.
 * @type {(described: import('../place.mjs').App['console']) => string}
 */
export const consoleCommand = ({ labs, layout, layout_fixed: isFixed }) =>
  labs === false ? 'docker compose up -d' : layout === '' || isFixed ? './lab console' : './lab up';

/** @type {(state: ClusterState, words: string, command?: string) => Step} */
const startingAll = (state, words, command) =>
  state.app.console.labs === false
    ? {
        words: `${words} ${t('Run this in the directory of your compose file:')}`,
        command: command ?? 'docker compose start',
      }
    : { words: `${words} ${t('Run this in a terminal:')}`, command: command ?? './lab up' };

/**
 * Returns the step that provides the layout, or undefined if the experiment can run on this
 * cluster.
 * @type {(state: ClusterState, layout: string | undefined, beforeSwitch: () => void) => Step | undefined}
 */
export function layoutStep(state, layout, beforeSwitch) {
  if (state.app.console.read_only) {
    return { words: t('The experiment creates topics, so it needs a console without `--read-only`.'), isBlocked: true };
  }
  if (state.app.console.drill) {
    return { words: t('A drill is running. End it before you start an experiment.'), isBlocked: true };
  }
  if (!layout || state.layout === layout) return undefined;
  const { needs, button } = layouts()[layout];
  const file = missingComposeFile(state, layout);
  if (file) {
    return {
      words: `${needs} ${t('Stop these containers with `docker compose down`, and run this in the directory of kraftlab:')}`,
      command: `docker compose -f ${file} up -d`,
    };
  }
  if (state.app.console.labs === false) return startingAll(state, t('Not all nodes respond.'));
  if (!state.layouts.current || state.layouts.current === layout)
    return { words: needs, command: `./lab switch ${layout}` };
  const act = () => {
    beforeSwitch();
    return state.layouts.switchTo(layout);
  };
  return { words: `${needs} ${t('Your brokers stop, and keep their data.')}`, button, act };
}

/** @type {(node: NodeState) => string} */
const conditionOf = ({ condition }) => (condition === 'offline' ? 'dead' : condition);

/** @type {(order: Order, expected: Conditions) => Conditions} */
export function conditionsAfter({ name, node = -1 }, expected) {
  return name === 'restore' ? {} : { ...expected, [node]: name === 'kill' ? 'dead' : name === 'cut' ? name : '' };
}

/** @type {(state: ClusterState, order: Order) => NodeState[]} */
const targetsOf = (state, { name, node }) => state.nodes.filter(({ id }) => name === 'restore' || id === node);

// Whether the nodes are in the state that the order asks for, whoever caused that. The console sees
// a container's start only when its node is ready.
/** @type {(state: ClusterState, order: Order) => boolean} */
export function isDone(state, order) {
  const wanted = conditionsAfter(order, {});
  return targetsOf(state, order).every(
    (node) => conditionOf(node) === (wanted[node.id] ?? '') && (node.condition || node.isReady || state.canControl),
  );
}

/** @type {(node: NodeState) => string} */
function sentenceAbout({ id, condition }) {
  if (condition === 'dead') return t('Node {} is dead.', id);
  if (condition === 'paused') return t('Node {} is paused.', id);
  if (condition === 'cut') return t('Node {} is cut off.', id);
  return condition ? t('Node {} does not respond.', id) : t('Node {} is back too early.', id);
}

/**
 * How the nodes differ from what the round expects; empty if they do not. `order` may be under way.
 * @type {(state: ClusterState, expected: Conditions, order?: Order) => string}
 */
export function differenceFrom(state, expected, order) {
  const allowed = order ? conditionsAfter(order, expected) : expected;
  const differing = state.nodes.filter(
    (node) => ![expected, allowed].some((conditions) => conditionOf(node) === (conditions[node.id] ?? '')),
  );
  if (differing.length > 0) return differing.map(sentenceAbout).join(' ');
  const mayBeCut = (/** @type {number} */ id) => expected[id] === 'cut' || allowed[id] === 'cut';
  const link = state.cluster?.links.find(({ from, to, cut }) => cut && !mayBeCut(from) && !mayBeCut(to));
  return link ? t('The link between nodes {} and {} is cut.', link.from, link.to) : '';
}

/** @type {(nodes: NodeState[], cluster: ClusterState['cluster']) => boolean} */
const needsHealing = (nodes, cluster) =>
  nodes.some(({ condition }) => condition === 'paused') || Boolean(cluster?.links.some(({ cut }) => cut));

// Carries out an order. Dead nodes restart in parallel, because a node is ready only when a
// majority runs.
/** @type {(state: ClusterState, order: Order) => Promise<void>} */
export async function perform(state, { name, node }) {
  if (name !== 'restore') {
    await send('POST', `/api/cluster/${name}`, { node });
    return;
  }
  const { nodes, cluster } = state;
  if (needsHealing(nodes, cluster)) await perform(state, { name: 'heal' });
  const dead = nodes.filter(({ condition }) => condition === 'dead');
  await Promise.all(dead.map(({ id }) => perform(state, { name: 'revive', node: id })));
}

/**
 * Returns the shell command that restores all nodes.
 * @type {(state: ClusterState) => string}
 */
export function restoringCommand({ app, nodes, cluster }) {
  if (app.console.labs === false) return 'docker compose start';
  const dead = nodes.filter(({ condition }) => condition === 'dead');
  return [...(needsHealing(nodes, cluster) ? ['heal'] : []), ...dead.map(({ id }) => `restart ${id}`)]
    .map((words) => `./lab cluster ${words}`)
    .join('; ');
}

// Whether the node seems to run in a container. In the compose files, a node's host is its
// container's name.
/** @type {(node: { host?: string }) => boolean} */
export const isContainer = ({ host }) => /^(?!localhost$)[a-z][\w-]*$/i.test(host ?? '');

/** @type {(order: Order) => string} */
const buttonOf = ({ name, node = -1 }) =>
  ({
    kill: t('Kill node {}', node),
    cut: t('Cut off node {}', node),
    heal: t('Reconnect node {}', node),
    revive: t('Restart node {}', node),
    restore: t('Restore all nodes'),
  })[name];

/** @type {(state: ClusterState, order: Order, words: string) => Step} */
export function orderStep(state, order, words) {
  if (state.canControl) return { words, button: buttonOf(order), act: () => perform(state, order) };
  const isKill = order.name === 'kill';
  const nodes = targetsOf(state, order).filter(({ isReady }) => isKill || !isReady);
  const asking = `${words} ${t('{} in a terminal. The guide continues when it sees the change.', buttonOf(order))}`;
  if (nodes.length === 0 || !nodes.every(isContainer)) {
    return !isKill && state.app.console.labs === false ? startingAll(state, words) : { words: asking, isBlocked: true };
  }
  return { words: asking, command: `docker ${isKill ? 'kill' : 'start'} ${nodes.map(({ host }) => host).join(' ')}` };
}

/** @type {(state: ClusterState) => Step | undefined} */
function restoringStep(state) {
  const difference = differenceFrom(state, {});
  if (!difference) return undefined;
  return orderStep(state, { name: 'restore' }, `${difference} ${t('The round needs all nodes.')}`);
}

/**
 * Returns the step for nodes that do not respond, or undefined if the cluster can serve the round.
 * An experiment without a layout plans no death, and any node may lead its topic, so it needs all
 * nodes of ./lab cluster or of a compose file.
 * @type {(state: ClusterState, layout?: string) => Step | undefined}
 */
export function silenceStep(state, layout) {
  if (state.failure?.status === 0) {
    return startingAll(state, t('The console is not responding.'), consoleCommand(state.app.console));
  }
  const { nodes, failure } = state;
  if (!layout) {
    const restoring = state.canControl || (!failure && nodes.every(isContainer)) ? restoringStep(state) : undefined;
    if (restoring) return restoring;
    const isSilent = failure ?? nodes.every(({ isBroker, condition }) => !isBroker || condition);
    if (isSilent) return startingAll(state, t('No broker responds.'));
    if (!nodes.every(isContainer)) return undefined;
  }
  if (failure) return undefined; // The console reaches a controller only through a broker.
  const silent = nodes.find(({ isBroker, isReady, condition }) => !isBroker && !isReady && !condition);
  return silent && orderStep(state, { name: 'revive', node: silent.id }, t('Node {} does not respond.', silent.id));
}

/**
 * Returns the step that prepares the nodes for a round, or undefined if all are ready.
 * @type {(state: ClusterState) => Step | undefined}
 */
export function preparationStep(state) {
  const starting = state.nodes.find(({ isReady }) => !isReady);
  return restoringStep(state) ?? (starting && { words: t('Node {} is not ready yet …', starting.id) });
}
