// The rounds of the experiment with the quorum. A stage waits for what the nodes have recorded, so
// no result depends on how fast the learner clicks. Each result is read from the recording, too.
import { get, path, send } from '../api.mjs';
import { t } from '../labels.mjs';
import { isElecting, leaderOf } from '../model/quorum.mjs';
import { terms } from './quorum_terms.mjs';
import { correct, notYet, outcome, solved, wrong } from './script.mjs';

/**
 * @typedef {import('../model/quorum.mjs').Picture} Picture
 * @typedef {import('../model/quorum.mjs').Step} QuorumStep
 * @typedef {object} Notes
 * @property {number} leader The leader when the round began.
 * @property {number} epoch The epoch of that first leader.
 * @property {number} first One of the two followers when the round began.
 * @property {number} second The other follower.
 * @property {string} topic
 * @property {string | null} error The error of the request that creates the topic.
 * @property {string} produced
 * @property {boolean} isStored
 * @property {boolean} exists
 * @property {number} [wanted] The node that the final task asks to make the leader.
 * @typedef {Notes & { stage: number, now: Picture, steps: QuorumStep[] }} Scene `steps` has only
 *   the quorum's steps during this round.
 * @typedef {import('./script.mjs').Stage<Scene>} Stage
 * @typedef {import('./script.mjs').Round<Scene> & { focus: (scene: Scene) => QuorumStep | undefined }} Round
 *   `focus` returns the quorum's step that decides the question.
 * @typedef {import('./script.mjs').Outcome} Outcome
 */

/** @type {() => Promise<string[]>} */
const topicNames = async () =>
  (await get('/api/topics?names')).topics.map((/** @type {{ name: string }} */ { name }) => name);

/** @type {(stem: string) => Promise<string>} */
async function unusedName(stem) {
  const names = await topicNames();
  let name = stem;
  for (let number = 2; names.includes(name); ++number) name = `${stem}-${number}`;
  return name;
}

/** @type {(node: number, topic: string, cut?: boolean) => Promise<{ topic: string, error: string | null }>} */
const create = async (node, topic, cut) => ({
  topic,
  ...(await send('POST', '/api/quorum/topics', { node, broker: node, name: topic, cut })),
});

// Whether each node follows the leader, and has committed a record of its epoch.
/** @type {(picture: Picture) => boolean} */
function isSettled(picture) {
  const leader = leaderOf(picture);
  return (
    picture.nodes.length === picture.voters.length &&
    picture.nodes.every(
      (node) =>
        (node === leader || (node.role === 'follower' && node.leader === leader?.id)) &&
        node.log.some(({ epoch, from }) => epoch === leader?.epoch && from < node.high_watermark),
    )
  );
}

/** @type {(scene: Scene, id: number) => import('../model/quorum.mjs').Member} */
const nodeOf = ({ now }, id) => now.nodes.find((node) => node.id === id) ?? now.nodes[0];

/** @type {(scene: Scene, kind: string, node?: number) => QuorumStep | undefined} */
const stepOf = ({ steps }, kind, node) =>
  steps.find((step) => step.kind === kind && (node === undefined || step.node === node));

// The leader of a later epoch, once it has committed its first record.
/** @param {Scene} scene */
function successorOf({ now, epoch }) {
  const leader = leaderOf(now);
  const isActive = leader?.log.some((part) => part.epoch === leader.epoch && part.state === 'committed');
  return isActive && (leader?.epoch ?? 0) > epoch ? leader : undefined;
}

/** @type {(scene: Scene, id: number) => boolean} */
const hasTopic = (scene, id) =>
  nodeOf(scene, id).log.some(({ text, state }) => text === `create ${scene.topic}` && state !== 'removed');

/** @type {(notes: Notes) => string | null} */
const failureOf = ({ topic, error }) => error && t('Creating `{}` failed with `{}`.', topic, error);
// Says how far the election has come.
/** @param {Scene} scene */
function electing({ now }) {
  const leader = leaderOf(now);
  if (leader) return t('Node {} leads, but not all voters follow it yet …', leader.id);
  return isElecting(now) ? t('The voters are electing a leader …') : t('The recording shows no leader yet …');
}

/** @type {(node: number) => string} */
const waiting = (node) => t('Node {} is waiting for the leader …', node);

// Interrupts the round if a new leader is elected during its first `stages` stages.
/** @type {(stages: number) => Round['interruption']} */
const sameLeaderFor =
  (stages) =>
  ({ stage, now, epoch }) =>
    stage < stages && (leaderOf(now)?.epoch ?? 0) > epoch && t('The voters have elected a leader again.');

/** @type {(scene: Scene) => Outcome} */
function resultOfKill(scene) {
  const { first, second, topic, error } = scene;
  const { id = -1, epoch, granted = [] } = successorOf(scene) ?? {};
  const elected = t('node {} won epoch {} with the votes of nodes {}.', id, `${epoch}`, granted.join(', '));
  if (error) return outcome(false, elected, failureOf(scene));
  if (id !== first) return outcome(false, elected, t('That node had `{}`, too.', topic));
  return outcome(
    true,
    elected,
    stepOf(scene, 'refuse', first)?.candidate === second
      ? t('It refused node {}, whose log lacked `{}`.', second, topic)
      : t('Node {} lacked `{}`, but it asked too late to be refused for that.', second, topic),
  );
}

/** @type {(canCut: boolean) => Round} */
const killLeader = (canCut) => ({
  title: t('The leader dies'),
  question: t('One follower has missed a committed record. Then the leader dies. Who becomes the next leader?'),
  choices: [
    wrong(t('The follower that asks for votes first.'), t('Both ask, but only one of them can get a majority.')),
    correct(
      t('The follower that has the record.'),
      t(
        'A voter refuses a node whose log is behind its own. A committed record is on a majority, so a node that lacks it never gets a majority of the votes.',
      ),
    ),
    wrong(
      t('Nobody, until the old leader restarts.'),
      t('Two of three voters are a majority, so they can elect a leader.'),
    ),
  ],
  stages: [
    {
      words: ({ leader, second }) =>
        t('Node {} leads, and all logs are equal. Make node {} fall behind.', leader, second),
      order: ({ second }) => ({ name: canCut ? 'cut' : 'kill', node: second }),
    },
    {
      awaits: (scene) => canCut && !stepOf(scene, 'ask', scene.second) && waiting(scene.second),
      words: ({ second }) => t('Node {} has lost the leader. The other two are still a majority.', second),
      button: () => t('Create a topic'),
      act: async ({ leader }) => create(leader, await unusedName('invoices')),
    },
    {
      words: (scene) =>
        failureOf(scene) ??
        t('The topic `{}` is committed. Node {} does not have that record.', scene.topic, scene.second),
      order: ({ leader }) => ({ name: 'kill', node: leader }),
    },
    {
      awaits: (scene) => !stepOf(scene, 'ask', scene.first) && waiting(scene.first),
      words: ({ first }) =>
        canCut
          ? t(
              'Both followers ask for pre-votes ("would you vote for me?"), but they cannot reach each other. One of three is no majority.',
            )
          : t('Node {} asks for pre-votes ("would you vote for me?"), but one of three is no majority.', first),
      order: ({ second }) => ({ name: canCut ? 'heal' : 'revive', node: second }),
    },
    { words: electing, until: (scene) => Boolean(successorOf(scene)) && {} },
    { result: resultOfKill },
  ],
  interruption: sameLeaderFor(3),
  focus: (scene) => stepOf(scene, 'lead', successorOf(scene)?.id),
});

/** @type {(scene: Scene) => Outcome} */
function resultOfCut(scene) {
  const { leader, topic, error, exists, steps } = scene;
  if (exists || hasTopic(scene, leader)) return outcome(false, t('a majority got the record, so `{}` exists.', topic));
  const missing = t('`{}` does not exist.', topic);
  return steps.some(({ kind, text }) => kind === 'append' && text.includes(`"create ${topic}"`))
    ? outcome(
        true,
        missing,
        t('Node {} appended the record, returned `{}`, and later removed the record.', leader, `${error}`),
      )
    : outcome(false, missing, t('Node {} returned `{}`, and appended nothing.', leader, `${error}`));
}

/** @type {() => Round} */
const cutLeader = () => ({
  title: t('The leader is cut off'),
  question: t('You cut the leader off, and at once send it one request to create a topic. Does that topic ever exist?'),
  choices: [
    wrong(
      t('Yes, as soon as the leader has appended the record.'),
      t('A record counts only when it is committed, and that takes a majority.'),
    ),
    wrong(
      t('Yes, when the network is restored.'),
      t("By then the others have a new leader, and the old leader copies that node's log."),
    ),
    correct(
      t('No, the record is removed again.'),
      t(
        'Only one of three voters had the record, so it was never committed, and no client was told that it was. A client that retries can create the topic at the new leader.',
      ),
    ),
  ],
  stages: [
    {
      words: ({ leader }) => t('Node {} notices a cut after 3 s, so one click does both.', leader),
      button: ({ leader }) => t('Cut off node {}, and create a topic', leader),
      during: t('The client waits for a response. Watch the dashed record.'),
      act: async ({ leader }) => ({
        ...(await create(leader, await unusedName('refunds'), true)),
        expected: { [leader]: 'cut' },
      }),
    },
    {
      awaits: (scene) => Boolean(scene.error) && !successorOf(scene) && electing(scene),
      words: (scene) =>
        scene.error
          ? `${failureOf(scene)} ${t("Node {} leads now. Compare its log with node {}'s.", `${successorOf(scene)?.id}`, scene.leader)}`
          : t('The round took another course than planned.'),
      order: ({ leader }) => ({ name: 'heal', node: leader }),
    },
    {
      awaits: ({ now, leader }) => !isSettled(now) && waiting(leader),
      words: ({ topic }) => t('All logs are equal again. Does `{}` exist?', topic),
      button: () => t('List the topics'),
      act: async ({ topic }) => ({ exists: (await topicNames()).includes(topic) }),
    },
    { result: resultOfCut },
  ],
  interruption: sameLeaderFor(1),
  focus: (scene) => stepOf(scene, 'truncate', scene.leader),
});

/** @type {(scene: Scene) => Promise<Partial<Notes>>} */
async function produceAndCreate({ topic, leader }) {
  const record = { partition: 0, key: null, value: 'paid', headers: {} };
  const produced = await send('POST', path('api', 'topics', topic, 'records'), record).then(
    ({ offset }) => ({
      isStored: true,
      produced: t('the broker stored a record in `{}` at offset {}.', topic, offset),
    }),
    ({ message }) => ({ isStored: false, produced: t('producing to `{}` failed: {}.', topic, message) }),
  );
  return { ...produced, ...(await create(leader, await unusedName('returns'))) };
}

/** @type {(notes: Notes) => Outcome} */
const resultOfLoss = (notes) =>
  outcome(
    notes.isStored && Boolean(notes.error),
    notes.produced,
    failureOf(notes) ?? t('A majority was back, and created `{}`.', notes.topic),
  );

/** @type {() => Round} */
const loseMajority = () => ({
  title: t('Two of three nodes die'),
  question: t('The remaining node is the leader of the quorum, and has the only replica of a topic. What still works?'),
  choices: [
    wrong(
      t('Everything, because the leader is alive.'),
      t('A leader without a majority can commit nothing, and resigns.'),
    ),
    correct(
      t('You can produce to that topic, but cannot create another.'),
      t(
        'A broker stores records without a controller, but each change to the metadata needs a majority. A new idempotent producer can fail, too: if its broker has no unused producer IDs, it needs a controller to get more.',
      ),
    ),
    wrong(
      t('Nothing, until a second node restarts.'),
      t('A broker keeps serving the partitions that it already leads.'),
    ),
  ],
  stages: [
    {
      words: ({ leader }) => t('Node {} leads the quorum, and will survive.', leader),
      button: ({ leader }) => t('Create a topic on node {}', leader),
      act: async ({ leader }) => create(leader, await unusedName('receipts')),
    },
    {
      words: (scene) => failureOf(scene) ?? t('Node {} has the only replica of `{}`.', scene.leader, scene.topic),
      order: ({ second }) => ({ name: 'kill', node: second }),
    },
    {
      words: () =>
        t(
          'The high watermark still advances, but each record now needs both remaining voters. A quorum of two controllers is always in this situation.',
        ),
      order: ({ first }) => ({ name: 'kill', node: first }),
    },
    {
      awaits: (scene) =>
        nodeOf(scene, scene.leader).role === 'leader' &&
        t('Node {} still appends, but commits nothing …', scene.leader),
      words: ({ leader }) => t('Node {} has resigned, and nobody can grant it a vote.', leader),
      button: () => t('Produce a record, and create a topic'),
      act: produceAndCreate,
    },
    { result: resultOfLoss },
    { words: () => t('The quorum needs a second voter to elect a leader.'), order: () => ({ name: 'restore' }) },
    { words: electing, until: ({ now }) => isSettled(now) && {} },
    {
      result: ({ now }) =>
        outcome(
          true,
          t('node {} won epoch {} when the majority was back.', `${leaderOf(now)?.id}`, `${leaderOf(now)?.epoch}`),
        ),
    },
  ],
  interruption: sameLeaderFor(3),
  focus: (scene) => stepOf(scene, 'resign', scene.leader),
});

/** @type {Stage} */
const opening = {
  words: electing,
  until: ({ now }) => {
    const leader = leaderOf(now);
    const [first, second] = now.voters.filter((id) => id !== leader?.id);
    return isSettled(now) && { leader: leader?.id, epoch: leader?.epoch, first, second, from_us: now.time_us };
  },
};

/** @type {(scene: Scene) => import('./script.mjs').TaskState} */
function leadershipOfWanted({ now, wanted }) {
  const leader = leaderOf(now);
  if (!leader) return notYet(t('the recording shows no leader.'));
  const facts = t('node {} leads in epoch {}.', leader.id, `${leader.epoch}`);
  return leader.id === wanted ? solved(facts) : notYet(facts);
}

/**
 * Only ./lab cluster can cut a network at the moment that the second round needs.
 * @type {(canCut: boolean) => import('./script.mjs').Script<Scene>}
 */
export const script = (canCut) => ({
  id: 'quorum-experiment',
  layout: 'three-nodes',
  title: t('Experiment: how does the quorum decide?'),
  intro: canCut
    ? t('You kill and cut off controllers in three rounds, and step through each election.')
    : t('You kill and restart controllers from a terminal in two rounds, and step through each election.'),
  terms: terms(),
  opening,
  rounds: canCut ? [killLeader(true), cutLeader(), loseMajority()] : [killLeader(false), loseMajority()],
  rules: [
    t(
      'Elections and commits both need a majority, and any two majorities share a voter. Three controllers survive one failure, and five survive two.',
    ),
    t('A voter refuses a node whose log is behind its own, so a new leader has every committed record.'),
    t('Without a majority, the metadata cannot change, but a broker keeps serving its partitions.'),
  ],
  task: {
    title: ({ wanted }) => t('make node {} the leader', wanted ?? '…'),
    text: canCut
      ? t('Use the buttons of the nodes. One way needs no luck.')
      : t('Kill and restart nodes in a terminal. One way needs no luck.'),
    check: leadershipOfWanted,
  },
});
