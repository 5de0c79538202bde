// The rounds of the consumer group experiment. Each round starts with the same topic and consumers, and
// each step changes one thing. A step sends a command, and then waits until it can observe the effect.
import { plural, t } from '../labels.mjs';
import { clientIdOf, groupOf, lengthOf } from '../model/group_experiment.mjs';
import { number } from '../model/text.mjs';
import { correct, notYet, outcome, solved, wrong } from './script.mjs';

/**
 * @typedef {import('../model/group_experiment.mjs').Group} Group
 * @typedef {object} GroupStep
 * @property {(seen: any[]) => string} words Returns the step's text from the observations of the
 *   earlier steps.
 * @property {string} button
 * @property {[string, Record<string, unknown>]} command
 * @property {string} during
 * @property {(group: Group, before: Snapshot) => unknown} observe Returns what the step caused, or
 *   false until that is visible.
 * @typedef {ReturnType<typeof snapshotOf>} Snapshot
 * @typedef {{ title: string, intro: string, question: string, choices: import('./script.mjs').Choice[], steps: GroupStep[],
 *             result: (seen: any[]) => import('./script.mjs').Outcome }} Plan
 * @typedef {import('../model/group_experiment.mjs').Run} Run
 * @typedef {{ run: Run, execute: (command: string, body: object) => Promise<Run>, stage: number,
 *             started_ms: number, seen?: unknown[], before: Snapshot }} Scene
 */

const first_consumers = 3;
const orders_to_watch = 150;
const visible_backlog = 50;

/** @param {Group} group */
const snapshotOf = ({ partitions, repeated }) => ({
  sent: partitions.reduce((sum, { end }) => sum + (end ?? 0), 0),
  backlog: Math.max(...partitions.map(({ waiting }) => waiting ?? 0)),
  repeated,
});

/** @type {() => GroupStep} */
const start = () => ({
  words: () => t('The round gets a new topic.'),
  button: t('Start three consumers'),
  command: ['start', { partitions: 3, consumers: first_consumers, keys: 'many' }],
  during: t('The consumers join the group, start processing, and commit their offsets …'),
  observe: (group) => group.isSettled && group.partitions.every(({ committed }) => committed) && snapshotOf(group),
});

/** @type {(words: GroupStep['words']) => GroupStep} */
const addConsumer = (words) => ({
  words,
  button: t('Add consumer D'),
  command: ['add', { group: 'packing' }],
  during: t('The group rebalances: it assigns the partitions again. Watch what consumer D gets …'),
  observe: (group, before) =>
    group.isSettled &&
    snapshotOf(group).sent >= before.sent + orders_to_watch && {
      ...snapshotOf(group),
      owned: group.consumers[3].owned.length,
      processed: lengthOf(group.consumers[3].processed),
    },
});

// Observes how the others take over from the consumer `name`. The count of duplicates is final when
// they have passed everything that it had processed.
/** @type {(name: string) => GroupStep['observe']} */
const takeoverFrom = (name) => (group, before) => {
  const gone = group.consumers.find((consumer) => consumer.name === name);
  if (!gone || gone.state === 'running' || !group.isSettled) return false;
  const ms = Math.max(...group.consumers.map((consumer) => consumer.assigned_ms)) - gone.exited_ms;
  const isPassed = gone.processed.every(({ partition, to }) => group.partitions[partition].position > to);
  return ms >= 0 && isPassed && { seconds: (ms / 1000).toFixed(1), repeated: group.repeated - before.repeated };
};

/** @type {(takeover: { seconds: string, repeated: number }) => string} */
const effectOf = ({ seconds, repeated }) =>
  t(
    'paused the partition for {} s, and {}',
    seconds,
    plural('{} order was processed twice', '{} orders were processed twice', repeated),
  );

/** @type {() => Plan[]} */
const plans = () => [
  {
    title: t('A fourth consumer'),
    intro: t(
      'Customers send 30 orders a second to three partitions, and one consumer can process 20. The consumers of a group are its members. The member that reads a partition is its owner.',
    ),
    question: t(
      'Three consumers in one group read a topic with three partitions. What happens when a fourth consumer joins the group?',
    ),
    choices: [
      wrong(
        t('Each consumer gets a quarter of the orders.'),
        t('A consumer group assigns whole partitions. It does not distribute single records.'),
      ),
      wrong(
        t('The new consumer gets a copy of every order.'),
        t('That would happen in another group. The members of one group divide the work.'),
      ),
      correct(
        t('One of the four consumers gets no orders.'),
        t(
          'Each partition has one owner in a group, so three partitions keep at most three consumers busy. The idle consumer can take over if another one fails.',
        ),
      ),
    ],
    steps: [start(), addConsumer(() => t('Each consumer owns one partition.'))],
    result: ([, { owned, processed }]) =>
      outcome(
        owned === 0,
        t(
          'consumer D got {}, and processed {}.',
          plural('{} partition', '{} partitions', owned),
          plural('{} order', '{} orders', processed),
        ),
      ),
  },
  {
    title: t('A clean stop and a kill'),
    intro: t(
      'A consumer sends the broker a heartbeat, a short request that shows that it is alive. Here, it does so every second. A kill ends a process at once, like a crash.',
    ),
    question: t(
      'The consumers commit the offsets of processed orders every 5 s. You stop one consumer cleanly, and later kill another one. What is different after the kill?',
    ),
    choices: [
      wrong(
        t('Nothing, because the broker notices the closed connection.'),
        t(
          'A closed connection does not remove a member. The broker waits for its heartbeats until `session.timeout.ms` has passed.',
        ),
      ),
      correct(
        t('Its partition waits longer, and some orders are processed twice.'),
        t(
          'A consumer that stops cleanly commits and leaves the group. A killed consumer does neither, so the group waits for its session timeout, and then resumes from its last commit.',
        ),
      ),
      wrong(
        t('Its partition waits longer, and the uncommitted orders are lost.'),
        t('Reading removes nothing from a partition. The next owner reads every order from the committed offset on.'),
      ),
    ],
    steps: [
      start(),
      {
        words: () => t('Watch partition 0, which consumer A owns.'),
        button: t('Stop consumer A'),
        command: ['stop', { consumer: 'A' }],
        during: t('Consumer A commits, and leaves the group …'),
        observe: takeoverFrom('A'),
      },
      addConsumer(([, stop]) => t('The stop {}. For a fair comparison, go back to three consumers.', effectOf(stop))),
      {
        words: () => t('Watch partition 0 again, which consumer B now owns.'),
        button: t('Kill consumer B'),
        command: ['kill', { consumer: 'B' }],
        during: t('Consumer B sends no more heartbeats. Its `session.timeout.ms` is 10 s; the default is 45 s …'),
        observe: takeoverFrom('B'),
      },
    ],
    result: ([, stop, , kill]) =>
      outcome(
        kill.repeated > 0 && Number(kill.seconds) > Number(stop.seconds),
        t('the stop {}. The kill {}.', effectOf(stop), effectOf(kill)),
      ),
  },
  {
    title: t('A hot key'),
    intro: t('A hot key is a key that has a large share of all records.'),
    question: t(
      'Three consumers can process 20 orders a second each, and 30 arrive. The key is the customer. What happens when one customer places 90% of the orders?',
    ),
    choices: [
      correct(
        t('One partition falls behind, even with a fourth consumer.'),
        t(
          'All orders with one key go to one partition, which has one owner. You need a faster consumer, or a finer key such as the order ID, which gives up the ordering per customer.',
        ),
      ),
      wrong(
        t('One partition falls behind until you add a fourth consumer.'),
        t('Two members of a consumer group never share a partition, however large its lag is.'),
      ),
      wrong(
        t('The group keeps up, because it can process 60 orders a second.'),
        t("The key's hash selects the partition. Kafka does not move records to consumers that have spare time."),
      ),
    ],
    steps: [
      start(),
      {
        words: () => t('The orders come from many customers. Watch the column "Not processed".'),
        button: t('Make one key hot'),
        command: ['orders', { keys: 'hot' }],
        during: t('The rate is the same, but nine of ten orders now have the same key …'),
        observe: (group, before) => snapshotOf(group).backlog >= before.backlog + visible_backlog && snapshotOf(group),
      },
      addConsumer(() => t('One partition is falling behind. Try to help it with another consumer.')),
    ],
    result: ([even, hot, helped]) =>
      outcome(
        helped.backlog > hot.backlog,
        t(
          'the busiest partition had {} with many keys, {} with the hot key, and {} after consumer D joined.',
          plural('{} unprocessed order', '{} unprocessed orders', even.backlog),
          number(hot.backlog),
          number(helped.backlog),
        ),
      ),
  },
];

/** @type {(step: GroupStep, index: number) => import('./script.mjs').Stage<Scene>[]} */
const stagesOf = ({ words, button, command, during, observe }, index) => [
  {
    isAutomatic: index === 0,
    words: ({ seen = [] }) => words(seen),
    button: () => button,
    act: async ({ execute }) => {
      const run = await execute(...command);
      return { started_ms: run.started_ms, before: snapshotOf(groupOf(run, 'packing')) };
    },
  },
  {
    words: () => during,
    until: ({ run, seen = [], before }) => {
      const observation = !run.ends.includes(null) && observe(groupOf(run, 'packing'), before);
      return Boolean(observation) && { seen: [...seen, observation] };
    },
  },
];

// Returns why the round cannot go on, or false. Another tab or a script can change the run and its
// consumers.
/** @type {(plan: Plan, scene: Scene) => string | false} */
function interruptionOf({ steps }, { stage, run, started_ms: started }) {
  if (stage === 0) return false;
  if (run?.started_ms !== started || run.state !== 'running') return t("This round's consumers have stopped.");
  const commands = steps.slice(0, Math.ceil(stage / 2)).map(({ command }) => command);
  const planned = commands.map(([, body]) => body.consumer);
  const gone = run.consumers.find(({ name, state }) => state !== 'running' && !planned.includes(name));
  if (gone) return t('Consumer {} has stopped.', gone.name);
  const ids = run.consumers.map(clientIdOf);
  const hasStranger = run.groups.some(({ members = [] }) => members.some(({ client_id: id }) => !ids.includes(id)));
  if (hasStranger || ids.length > first_consumers + commands.filter(([name]) => name === 'add').length) {
    return t('Something else has added a consumer.');
  }
  const keys = commands.findLast(([, body]) => body.keys)?.[1].keys;
  const isChanged = run.paused || run.keys !== keys || run.consumers.some(({ slow }) => slow);
  return isChanged && t('Something else has changed the orders or the speed of a consumer.');
}

/** @type {(scene: Scene) => import('./script.mjs').TaskState} */
function fourBusy({ run }) {
  if (run?.state !== 'running') return notYet(t('no consumers are running.'));
  const { state: phase, consumers, isSettled } = groupOf(run, 'packing');
  if (!phase) return notYet(t('the state of the group is unknown.'));
  if (!isSettled) return notYet(t('the group is rebalancing.'));
  const running = consumers.filter(({ state }) => state === 'running');
  const busy = running.filter(({ owned, processed }) => owned.length > 0 && processed.length > 0);
  const facts = t(
    'the topic has {}. Consumers that own a partition and have processed orders: {} of {}.',
    plural('{} partition', '{} partitions', run.ends.length),
    busy.length,
    running.length,
  );
  return busy.length >= 4 ? solved(facts) : notYet(facts);
}

/** @type {() => import('./script.mjs').Script<Scene>} */
export const script = () => ({
  id: 'group-experiment',
  title: t('Experiment: how does a group share the work?'),
  intro: t('In three rounds, you add, stop and kill real consumers. You predict each result first.'),
  rounds: plans().map((plan) => ({
    ...plan,
    setup: 2,
    stages: [...plan.steps.flatMap(stagesOf), { result: ({ seen = [] }) => plan.result(seen) }],
    interruption: (scene) => interruptionOf(plan, scene),
  })),
  rules: [
    t('In a group, each partition has one owner. A member without a partition is idle.'),
    t(
      "A killed consumer's partitions wait for its session timeout. The next owner repeats the work since the last commit.",
    ),
    t('All records of a hot key go to one partition, so more consumers do not help.'),
  ],
  task: {
    title: () => t('keep four consumers of one group busy'),
    text: t('You can stop this run, and start one with other settings.'),
    check: fourBusy,
  },
});
