// The quorum at the cursor of a run, or of the Wire page.
import { t } from '../labels.mjs';
import { isGone, majorityOf, unrecorded, withNodes } from '../model/quorum.mjs';
import { h } from '../view.mjs';
import { quorumPicture, sentenceOf } from './picture.mjs';

/**
 * Builds the picture from a recording of an earlier release, which recorded only the leader.
 * @type {(run: any, state: any, time: number) => import('../model/quorum.mjs').Picture}
 */
function pictureWithoutRoles(run, state, time) {
  /** @type {number[]} */
  const voters = run.cast.nodes
    .filter((/** @type {{ role: string }} */ { role }) => /controller/.test(role))
    .map((/** @type {{ node: number }} */ { node }) => node);
  const nodes = voters.map((id) =>
    unrecorded(id, {
      condition: /dead|offline|paused|cut/.exec(run.nodeAt(id, time))?.[0].replace('cut', 'cut off') ?? '',
      ...(id === state.quorum?.leader && { role: 'leader', epoch: state.quorum.epoch }),
    }),
  );
  return { time_us: time, voters, high_watermark: -1, nodes };
}

/** @type {(picture: import('../model/quorum.mjs').Picture) => string} */
function whoLeads(picture) {
  const running = picture.nodes.filter((node) => picture.voters.includes(node.id) && !isGone(node, picture));
  if (running.length < majorityOf(picture)) {
    return t(
      'Nobody leads. Running controllers: {} of {}. A leader needs {}.',
      running.length,
      picture.voters.length,
      majorityOf(picture),
    );
  }
  const epoch = Math.max(...running.map((node) => node.epoch ?? 0));
  const leader = running.find((node) => node.role === 'leader' && node.epoch === epoch);
  return leader ? t('Controller {} leads in epoch {}.', leader.id, epoch) : t('Nobody leads at this moment.');
}

/**
 * Draws the quorum at one moment of a lab's run, and says who leads.
 * @type {(run: any, time: number) => unknown}
 */
export function quorumAt(run, time) {
  /** @type {import('../model/quorum.mjs').Step[]} */
  const steps = run.quorum?.steps ?? [];
  const recorded = steps.findLast((step) => step.time_us <= time)?.picture;
  const picture = recorded ? withNodes(recorded, []) : pictureWithoutRoles(run, run.stateAt(time), time);
  return h(
    'section',
    { key: 'quorum', class: 'quorum', 'aria-label': 'Quorum' },
    h('h2', null, whoLeads(picture)),
    quorumPicture(picture),
  );
}

/** @type {(player: any, state: any) => unknown} */
export function quorumAtCursor({ run, beat, beats, quorum }, state) {
  /** @type {import('../model/quorum.mjs').Timeline | undefined} */
  const timeline = quorum ?? run.quorum;
  const isAtEnd = run.isLive && beat === beats.at(-1);
  const own = timeline?.steps.find(({ time_us: time }) => time === beat.time);
  // The last moment of a lab's run would otherwise show how the grader stops the nodes.
  const until = run.verdict ? Math.max(beat.time, Math.min(beat.settled, run.taskEnd)) : beat.settled;
  const step = isAtEnd ? undefined : (own ?? timeline?.steps.findLast(({ time_us: time }) => time <= until));
  const now = timeline?.now && { ...timeline.now, time_us: Math.max(timeline.now.time_us, timeline.clock_us ?? 0) };
  const picture = isAtEnd ? now : step?.picture;
  if (picture ? picture.voters.length < 2 : run.controllers < 2) return undefined;
  return h(
    'section',
    { class: 'quorum', 'aria-label': 'Quorum' },
    h(
      'h2',
      null,
      'Quorum',
      step && h('small', null, `after its last step, at ${run.when(Math.max(step.time_us, run.start), true)}`),
    ),
    step && h('p', { class: 'sentence' }, sentenceOf(step)),
    !picture && h('p', { class: 'soft' }, 'The recording does not have the roles, votes and logs of this moment.'),
    quorumPicture(picture ? withNodes(picture, []) : pictureWithoutRoles(run, state, beat.settled), { step }),
  );
}
