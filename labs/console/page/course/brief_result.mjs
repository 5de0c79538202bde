// A run's result below the editor. It leaves out what the step and the editor show already.
import { t, withCode } from '../labels.mjs';
import { fact, hasFailed, programFacts, verdict } from '../parts/verdict.mjs';
import { h } from '../view.mjs';
import { detailOf, findingView, sawView } from './finding_view.mjs';
import { folding } from './folding.mjs';
import { headline, readingFor, stepAfter } from './result.mjs';
import { runPicture, showsSomething } from './run_picture.mjs';
import { capitalized } from './words.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('./types.mjs').Ending} Ending */
/** @typedef {import('../places/lab.mjs').default} LabPlace */

// Links to the error's line, unless the lines may have moved since the run.
/** @type {(place: LabPlace, ended: Ending) => unknown} */
function errorLink({ editor, result, answer: lab, own }, { first_error: error }) {
  const onclick = () => editor?.reveal(error);
  const isThere =
    editor?.workspace.files.some(({ name }) => name === error.file) && lab && !result.isOutdated(lab, own);
  return isThere && h('button', { class: 'link', onclick }, t('{}, line {}', error.file, error.line));
}

/** @type {(place: LabPlace, ended: Ending, ...more: unknown[]) => unknown} */
function failureView(place, ended, ...more) {
  const link = errorLink(place, ended);
  return headline(
    '✕',
    [h('b', { class: 'bad' }, capitalized(ended.ending_text)), link],
    programFacts(ended, !link),
    more,
  );
}

/** @type {(key: string, summary: string, player: any, lab: Lab) => unknown} */
const foldedReasons = (key, summary, player, lab) =>
  folding(
    { key, class: 'folded-reasons' },
    false,
    h('summary', null, summary),
    findingView(findingOf(player), player, { hidesFix: player.run.verdict.run === lab.lesson_run }),
  );

/** @type {(player: any) => any} */
const findingOf = ({ run, rule }) => run.findings.find((/** @type {{ rule: string }} */ each) => each.rule === rule);

// Whether the step on the screen asks the learner about the problem that its run shows.
/** @type {(place: LabPlace, lab: Lab) => boolean} */
const isLookedAt = ({ cursor }, lab) =>
  lab.questions.some(({ kind, step }) => kind === 'look' && step === cursor.current(lab));

// The first rule that fails belongs to a later step, so the result leads with what the current step lacks.
/** @type {(lab: Lab, player: any) => unknown} */
function unfinishedView(lab, player) {
  const { checks } = lab.checklist[lab.steps_done];
  const failed = checks.find(({ state }) => state === 'not-met');
  const lacking = failed ?? checks.find(({ state }) => state !== 'met');
  return headline(
    '→',
    t('Step {} is not done yet.', lab.steps_done + 1),
    lacking &&
      h(
        'dl',
        { class: 'reasons' },
        fact(failed ? t('Not met') : t('Not reached'), withCode(lacking.text)),
        fact(t('So far'), detailOf(lacking)),
      ),
    foldedReasons(player.run.verdict.run, t('What the run shows about a later step'), player, lab),
  );
}

/** @type {(place: LabPlace, lab: Lab, player: any) => unknown} */
function verdictView(place, lab, player) {
  const { verdict: judged } = player.run;
  const finding = findingOf(player);
  const hidesFix = judged.run === lab.lesson_run;
  const kind = place.result.kindOf(lab, place.own, place.cursor.isFinished(lab), place.isRunUntried(lab));
  if (kind === 'own-error') {
    const isRuleReached = finding && !judged.ended_early;
    return failureView(
      place,
      judged,
      isRuleReached && foldedReasons(judged.run, t('What the grader expected'), player, lab),
    );
  }
  if (kind === 'finished') {
    return isLookedAt(place, lab) && finding
      ? headline('', t('Your run: {}.', finding.headline), sawView(finding))
      : headline('', t('Your run'));
  }
  if (kind === 'later-step') return unfinishedView(lab, player);
  const link = errorLink(place, judged);
  const facts = [programFacts(judged, !link), link && h('p', { class: 'happened' }, link)];
  if (kind === 'next-step') {
    const words = t('Step {} is about this problem: {}.', stepAfter(lab, judged.run), finding.headline);
    return headline('→', words, facts, findingView(finding, player, { hidesFix, isTask: true }));
  }
  const explain = () => findingView(finding, player, { hidesFix });
  return verdict(player, { isEnglish: lab.language === 'en', isBrief: true, facts, explain });
}

/** @type {(place: LabPlace, lab: Lab) => unknown} */
export function briefResult(place, lab) {
  const { result, own: grading } = place;
  const own = result.inView(lab, grading);
  const id = result.runOf(lab, grading);
  if (!result.requested && (id ? result.isOfOldFiles(lab, grading) : !own)) return undefined;
  const player = result.playerOf(lab, grading);
  const judged = player?.run.verdict;
  const ended = result.endingOf(lab, grading);
  const kind = result.kindOf(lab, grading, place.cursor.isFinished(lab), place.isRunUntried(lab));
  const hasRequests = player?.beat && !judged?.ended_early && !(own?.trial && !player.run.cast.clients.length);
  const isReplaying = hasRequests && result.replayed === id;
  const hasPicture = isReplaying || (hasRequests && kind !== 'own-error' && showsSomething(player.run));
  const hasReasons = kind === 'rule' || kind === 'next-step';
  const isExplained = hasReasons || (kind === 'finished' && isLookedAt(place, lab));
  const predicted = lab.questions.find(
    (asked) => kind === 'finished' && asked.kind === 'predict' && asked.step === place.cursor.current(lab),
  );
  const lacksErrorLine = !ended?.first_error.text || ended.ending === 'did-not-compile';
  const needsOutput =
    kind === 'own-error' ? lacksErrorLine && !(ended && errorLink(place, ended)) : Boolean(own?.trial);
  const replay = (/** @type {boolean} */ isOn) => {
    result.replayed = isOn ? (id ?? '') : '';
    place.app.redraw();
  };
  const onclick = (/** @type {{ target: Element }} */ { target }) => {
    if (place.editor) place.editor.hasTyped = false;
    replay(isReplaying !== target.matches('.replay') || target.matches('a[href^="#f"]'));
  };
  return h(
    'div',
    {
      // A new run has a new key, so its result starts scrolled to the top.
      key: `result ${own?.began_ms}`,
      class: `under-editor ${isExplained ? 'with-reasons' : ''} ${isReplaying ? 'replaying' : ''}`,
      onclick,
    },
    h(
      'div',
      { class: 'account', lang: lab.language },
      result.outdatedNote(lab, grading),
      judged
        ? verdictView(place, lab, player)
        : own?.trial && !result.requested && hasFailed(own.trial.ending)
          ? failureView(place, own.trial)
          : result.undecided(own, id),
    ),
    hasPicture && runPicture(player, isExplained ? findingOf(player) : undefined, isReplaying, predicted?.rows),
    !result.requested &&
      h(
        'div',
        { key: 'ways', class: 'ways' },
        hasRequests && [
          h('button', { class: 'link replay', 'aria-expanded': `${isReplaying}` }, t('Replay')),
          h('a', { href: `/lab/${lab.id}/result` }, t('What the broker saw')),
        ],
        hasReasons && !judged.graded_by && readingFor(lab, player.rule),
        own && result.outputView(needsOutput, ended, t('Output')),
      ),
  );
}
