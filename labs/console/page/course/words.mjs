// How the pages of the course write states, times and a program's output.
import { t } from '../labels.mjs';

/** @type {(state: string) => string} */
export const stateWord = (state) => ({ passed: t('✓ Passed'), begun: t('Started') })[state] ?? '';

/** @type {(outcome: string) => string} */
const outcomeWord = (outcome) => ({ PASS: t('✓ Passed'), FAIL: t('✕ Failed') })[outcome] ?? t('? Inconclusive');

/**
 * A run that completed a step is no failure.
 * @param {import('./types.mjs').Lab} lab
 * @param {import('./types.mjs').ListedRun} run
 */
export const outcomeOf = ({ step_runs: steps }, { id, outcome }) =>
  steps[id]
    ? { words: `✓ ${t('Step {} is done', steps[id])}`, isBad: false }
    : { words: outcomeWord(outcome), isBad: outcome === 'FAIL' };

/** @type {(minutes: number) => string} */
export const duration = (minutes) => (minutes < 120 ? t('{} min', minutes) : t('{} h', Math.round(minutes / 60)));

/** @type {(clause: string) => string} */
export const capitalized = (clause) => clause.charAt(0).toUpperCase() + clause.slice(1);

/* eslint-disable no-control-regex -- a terminal's control characters are the subject */
const escapes = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]*(?:\x07|\x1b\\)|[ -/]*[0-~])/g;
const controls = /[\x00-\x08\x0b-\x1f\x7f]/g;
/* eslint-enable no-control-regex */

/**
 * Removes colors and other terminal control codes. Of a line that was overwritten, only the last
 * form stays.
 * @param {string} text
 */
export const plainOutput = (text) =>
  text
    .replace(escapes, '')
    .split('\n')
    .map((line) => line.split('\r').findLast(Boolean) ?? '')
    .join('\n')
    .replace(controls, '');

/**
 * Returns the grader's latest "lab: ..." message in the output.
 * @param {string} output
 */
export const announcement = (output) => [...output.matchAll(/^(?:kraft)?lab: (.*)/gm)].at(-1)?.[1];
