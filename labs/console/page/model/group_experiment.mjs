// The response of /api/experiment, arranged by group and partition. Pure.

/**
 * @typedef {{ from: number, to: number }} Range A range of offsets. `to` is exclusive.
 * @typedef {{ name: string, group: string, state: string, slow: boolean, assigned_ms: number, exited_ms: number,
 *             processed: (Range & { partition: number })[], problem: string }} Consumer
 * @typedef {{ topic: string, partition: number, committed: number | null, member: string | null }} Offset
 * @typedef {{ id: string, state?: string, members?: { id: string, client_id: string }[], offsets?: Offset[] }} Described
 * @typedef {{ state: string, started_ms: number, topic: string, receipts: string, keys: string, paused: boolean,
 *             ends: (number | null)[], consumers: Consumer[], groups: Described[], problem: string }} Run
 * @typedef {ReturnType<typeof partitionOf>} Partition
 * @typedef {ReturnType<typeof groupOf>} Group
 * @typedef {Group['consumers'][0]} Member
 */

/** @type {(ranges: Range[]) => number} */
export const lengthOf = (ranges) => ranges.reduce((sum, { from, to }) => sum + to - from, 0);

/** @type {(consumer: Consumer) => string} */
export const clientIdOf = ({ name }) => `consumer-${name}`;

// The offsets that are in more than one range.
/** @type {(ranges: Range[]) => Range[]} */
function overlapsOf(ranges) {
  /** @type {Range[]} */
  const overlaps = [];
  let reached = 0;
  for (const range of [...ranges].sort((a, b) => a.from - b.from)) {
    const [from, to] = [Math.max(range.from, overlaps.at(-1)?.to ?? 0), Math.min(range.to, reached)];
    if (from < to) overlaps.push({ from, to });
    reached = Math.max(reached, range.to);
  }
  return overlaps;
}

/**
 * @param {Run} run
 * @param {Described} group
 * @param {number} index
 */
function partitionOf(run, { id, members = [], offsets = [] }, index) {
  const offset = offsets.find(({ topic, partition }) => topic === run.topic && partition === index);
  const processed = run.consumers
    .filter(({ group }) => group === id)
    .flatMap((consumer) => consumer.processed.map((range) => ({ ...range, consumer })))
    .filter(({ partition }) => partition === index);
  const [end, committed] = [run.ends[index], offset?.committed ?? null];
  const position = Math.max(committed ?? 0, ...processed.map(({ to }) => to));
  return {
    index,
    owner: members.find((member) => member.id === offset?.member)?.client_id,
    end,
    committed,
    position,
    lag: end === null || committed === null ? null : end - committed,
    waiting: end === null ? null : end - position,
    processed,
    repeated: overlapsOf(processed),
  };
}

/**
 * @param {Run} run
 * @param {string} name
 */
export function groupOf(run, name) {
  const id = `${run.topic}-${name}`;
  const described = run.groups.find((group) => group.id === id) ?? { id };
  const partitions = run.ends.map((_, index) => partitionOf(run, described, index));
  const consumers = run.consumers
    .filter(({ group }) => group === id)
    .map((consumer) => ({
      ...consumer,
      isMember: (described.members ?? []).some((member) => member.client_id === clientIdOf(consumer)),
      owned: partitions.filter(({ owner }) => owner === clientIdOf(consumer)).map(({ index }) => index),
    }));
  return {
    id,
    name,
    state: described.state,
    partitions,
    consumers,
    repeated: lengthOf(partitions.flatMap(({ repeated }) => repeated)),
    // The group is settled if no rebalance is running or due.
    isSettled:
      described.state === 'Stable' && consumers.every(({ state, isMember }) => isMember === (state === 'running')),
  };
}
