// What a rule found, below the editor. Frames and the rule's number are under "Details".
import { t } from '../labels.mjs';
import { adviceOf, fact, reasons } from '../parts/verdict.mjs';
import { h } from '../view.mjs';
import { folding } from './folding.mjs';

const frame_sign = '\x1f';
// In every language, a frame is cited as "frame 7: " or "frames 7 and 9: " before a clause, or as
// "(frame 7)" after one.
const frames = `[\\p{L}\\p{M}]+ ${frame_sign}(?: ?[\\p{L}\\p{M}–]+ ?${frame_sign})?`;
const citation = new RegExp(`(?<=^|[;:] )${frames}: | \\(${frames}\\)`, 'gu');

/**
 * Returns the sentence without its citations of frames, or '' if a frame is part of the sentence itself.
 * @param {(string | number)[]} parts The sentence's pieces, in which a number stands for a frame.
 */
export function withoutFrames(parts) {
  const marked = parts.map((part) => (typeof part === 'number' ? frame_sign : part)).join('');
  const text = marked.replace(citation, '');
  return text.includes(frame_sign) ? '' : text;
}

/**
 * Returns what the latest grade showed about a step's check, if possible without its frames.
 * @param {import('./types.mjs').Check} check
 */
export const detailOf = ({ detail, linked = [] }) =>
  withoutFrames(linked.map((part, at) => (at % 2 ? Number(part) : part))) || detail;

/**
 * Draws only what the grader saw, without the advice that would answer a question about it.
 * @type {(finding: any) => unknown}
 */
export const sawView = (finding) =>
  h('dl', { class: 'reasons' }, fact(t('Saw'), withoutFrames(finding.linked.saw) || finding.saw));

/**
 * Draws a finding. `isTask` means that the learner has not tried this step yet, so nothing was expected of the program.
 * @type {(finding: any, player: any, options: { hidesFix: boolean, isTask?: boolean }) => unknown[]}
 */
export function findingView(finding, player, { hidesFix, isTask = false }) {
  const saw = withoutFrames(finding.linked.saw);
  const hint = adviceOf({ ...finding, advice: withoutFrames(finding.linked.advice) || finding.advice }, hidesFix);
  return [
    isTask
      ? h('dl', { class: 'reasons' }, fact(t('So far'), saw), fact(t('Hint'), hint))
      : h(
          'dl',
          { class: 'reasons' },
          fact(t('Expected'), finding.expected),
          fact(t('Saw'), saw),
          fact(t('Hint'), hint),
        ),
    finding.bytes && h('pre', { class: 'bytes' }, finding.bytes),
    folding(
      { key: `details ${player.run.verdict.run}`, class: 'folded-reasons' },
      !isTask && saw === '' && finding.saw !== '',
      h('summary', null, finding.fault ? t('Details, and the fault that the lab injected') : t('Details')),
      h(
        'p',
        { class: 'happened' },
        t('Rule {}: {}. A frame is one request with its response.', finding.rule, finding.sentence),
      ),
      reasons({ ...finding, expected: isTask ? finding.expected : '', advice: '', bytes: '' }, player, false),
    ),
  ];
}
