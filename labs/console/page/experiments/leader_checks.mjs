// Whether the two brokers can do what the leader experiment shows. The console sees no network, and a
// follower that is cut off stays in the ISR, so the evidence is how far the follower has copied.
import { t } from '../labels.mjs';
import { successorsOf } from '../model/cluster.mjs';
import { number } from '../model/text.mjs';

/** @typedef {import('./leader_rounds.mjs').Scene} Scene */

// Customers send this many orders in eight seconds. A slow follower holds an order back for two.
const held_back_max = 400;

/** @type {(scene: Scene) => string} */
const networkAdvice = ({ isCompose }) =>
  isCompose
    ? t(
        'If you have disconnected `kafka2`, reconnect it: `docker network connect --alias kafka2.replication replication kafka2`.',
      )
    : t('Check the network between the brokers.');

// Whether the follower has a copy of some orders, and could take over.
/** @type {(scene: Scene) => boolean} */
export const isCopying = ({ tally, partition, brokers }) =>
  tally.read > 0 &&
  tally.waiting + tally.unread <= held_back_max &&
  partition !== undefined &&
  successorsOf(partition, brokers).length > 0;

// Says that the follower has stopped copying, or returns false if that is not known.
/** @type {(scene: Scene) => string | false} */
export function stallOf(scene) {
  const { tally, partition } = scene;
  const follower = partition?.replicas.find(({ node }) => node !== partition.leader);
  if (!follower || tally.waiting + tally.unread + tally.refused <= held_back_max || isCopying(scene)) return false;
  const facts = follower.lag
    ? t('The follower on node {} does not copy the orders: it is {} behind.', follower.node, number(follower.lag))
    : t('The orders do not reach the shop.');
  return `${facts} ${networkAdvice(scene)}`;
}

// Says that the restarted broker has not caught up, or returns false if it has. A slow follower of a
// busy leader may stay outside the ISR, unless the leader rejects the orders until it is back.
/** @type {(scene: Scene) => string | false} */
export function catchingUpOf(scene) {
  const { tally, partition, killed } = scene;
  const { in_sync: isInSync, lag } = partition?.replicas.find(({ node }) => node === killed) ?? {};
  const isNear = tally.min_in_sync < 2 && (lag ?? Infinity) <= held_back_max / 4;
  return !isInSync && !isNear && `${t('Node {} is back, but has not caught up yet.', killed)} ${networkAdvice(scene)}`;
}
