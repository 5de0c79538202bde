// The verdict at the head of a run: what was expected, what the recording shows, what to look at.
import { t } from '../labels.mjs';
import { count } from '../model/text.mjs';
import { h } from '../view.mjs';

const signs = { PASS: '✓', FAIL: '✕' };

export const signOf = (outcome) => signs[outcome] ?? '?';

// A number among the parts of a text is a frame.
const linked = (parts, player) => parts.map((part) => (typeof part === 'number'
  ? h('a', { class: 'link', href: `#f${part}`, 'aria-label': `frame ${part}`, onclick: player.follow(part) }, `${part}`)
  : `${part}`));

function headline({ verdict }, finding) {
  if (verdict.ended_early) return t('Failed: {}', verdict.headline);
  if (finding?.outcome === 'FAIL') return t('Failed: {}', finding.headline);
  if (finding && verdict.outcome === 'FAIL') {
    return finding.outcome === 'PASS' ? t('Failed, but this rule passed: {}', finding.sentence)
      : t('Failed, and this rule was not decided: {}', finding.sentence);
  }
  if (finding) return finding.outcome === 'PASS' ? t('Passed: {}', finding.sentence) : t('Not decided: {}', finding.sentence);
  if (verdict.outcome === 'PASS') return t('Passed');
  if (verdict.outcome === 'FAIL') return t('Failed');
  return t('Inconclusive: {}', verdict.trouble || t('the recording does not decide it'));
}

function ruleButton(finding, player) {
  const isChosen = finding.rule === player.rule;
  return h('button', { class: finding.outcome === 'FAIL' ? 'rule by-bad' : 'rule',
                       'aria-pressed': `${isChosen}`, title: finding.sentence,
                       onclick: () => player.choose(isChosen && finding.outcome !== 'FAIL' ? null : finding.rule) },
           `${signOf(finding.outcome)} ${finding.rule}`);
}

const records = (step) => count(step.count, 'record');

const sentences = {
  twice: (step, client) => {
    const { retryOf: first } = step;
    const why = first?.fault && first.tone === 'lost' ? "The broker's response was lost, so " : '';
    return why ? `${why}${client} sent the same ${records(step)} again. The broker stored them twice.`
      : `The broker got the same ${records(step)} from ${client} again, and stored them twice.`;
  },
  error: (step, client) => `The broker rejected ${records(step)} of ${client}.` +
    (step.row.is_retried ? '' : ' They were not sent again.'),
  lost: (step, client) => `The broker got ${records(step)} of ${client}, and the response was lost.` +
    (step.row.is_retried ? '' : ' They were not sent again.'),
};

// The request that decided a rule, as a sentence for a reader who does not know Kafka yet. Undefined
// where the drawing says it better.
function happened(run, { frame, fault }, isBrief) {
  const step = run.steps.find((each) => each.frame === frame && !each.isLate && each.tone in sentences);
  return step?.api === 'Produce' && step.count > 0 && (fault || !step.fault)
    ? sentences[step.tone](step, isBrief && !run.hasRoles ? 'your program' : run.cast.nameOf(step.who)) : undefined;
}

const plainly = (sentence) => sentence && h('p', { class: 'happened' }, sentence);

export const fact = (name, value) => value && h('div', null, h('dt', null, name), h('dd', null, value));

export const adviceOf = ({ advice, saw }, hidesFix) => (hidesFix && advice
  ? h('details', { key: saw, class: 'fix' }, h('summary', null, t('Show the fix')), advice) : advice);

export function reasons(finding, player, hidesFix) {
  return [h('dl', { class: 'reasons' },
    fact(t('Expected'), finding.expected),
    fact(t('Saw'), linked(finding.linked.saw, player)),
    finding.outcome !== 'PASS' && fact(t('Hint'), adviceOf(finding, hidesFix)),
    fact(`◆ ${t('Planned by the lab')}`, finding.fault && linked(finding.linked.fault, player))),
  finding.bytes && h('pre', { class: 'bytes' }, finding.bytes)];
}

// What a verdict, or a run without one, says about the program itself.
export const programFacts = ({ ending, program, first_error: { text, file, line } }, showsLine = true) => [
  !(text && hasFailed(ending)) && plainly(program && t('Program: {}', program)),
  text && h('pre', { class: 'first-error' }, file && showsLine ? t('{}, line {}: {}', file, line, text) : text)];

// Why a prediction was wrong, in a run that has passed.
export const correctionOf = ({ correction }) => correction && t('Your prediction was wrong, but that does not fail the lab: {}.', correction);

export const hasFailed = (ending) => ['did-not-compile', 'could-not-start', 'crashed'].includes(ending);

// isEnglish: whether the verdict's texts are, so that a sentence of the page may stand among them.
// isBrief: without a button for each rule, and without what a pass proves.
// facts: in place of programFacts(). explain: in place of reasons().
// stepDone: the step that this run completed. The rule that fails is then the next step's task.
// isOfLaterStep: except in this case, where the rule belongs to a step after the next.
// nextStep: the number of the next step.
export function verdict(player,
  { isEnglish = true, isBrief = false, stepDone = 0, nextStep = stepDone + 1, isOfLaterStep = false, hidesFix = false,
    facts = /** @type {unknown} */ (null), explain = /** @type {Function} */ (reasons) } = {}) {
  const { run } = player;
  if (!run.verdict) return undefined;
  const { ended_early: endedEarly, proved } = run.verdict;
  const finding = endedEarly ? undefined : run.findings.find((each) => each.rule === player.rule);
  const outcome = run.verdict.outcome === 'FAIL' ? 'FAIL' : finding?.outcome ?? run.verdict.outcome;
  const isTask = stepDone > 0 && finding && !hasFailed(run.verdict.ending) && !run.verdict.is_own_error &&
    finding === run.findings.find((each) => each.outcome === 'FAIL');
  return h('section', { class: `verdict ${outcome === 'FAIL' && !isTask ? 'failed' : ''}`,
                        'aria-label': t('Verdict') },
    h('h1', null,
      h('i', { 'aria-hidden': 'true' }, signOf(isTask ? 'PASS' : outcome)),
      isTask ? t('Step {} is done', stepDone) : headline(run, finding),
      !endedEarly && !isBrief && h('span', { class: 'rules' }, run.findings.map((each) => ruleButton(each, player)))),
    run.verdict.graded_by && h('p', { class: 'graded-by' }, run.verdict.graded_by),
    isTask && !isOfLaterStep && plainly(t('Step {} is about this problem: {}.', nextStep, finding.headline)),
    !finding && !isBrief && plainly(proved),
    !finding && !isBrief && run.findings.map(correctionOf).map(plainly),
    facts ?? programFacts(run.verdict),
    isEnglish && finding?.outcome === 'FAIL' && plainly(happened(run, finding, isBrief)),
    finding && explain(finding, player, hidesFix));
}
