// Draws the checks of a step, or of a run in progress.
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

/** @typedef {import('./types.mjs').Check} Check */

/** @type {(signAndName: string[]) => unknown} */
const icon = ([sign, name]) => h('i', { role: 'img', 'aria-label': name, title: name }, sign);

/** @param {Check[]} checks */
export function checksView(checks) {
  const icons = { met: ['✓', t('Met')], 'not-met': ['✕', t('Not met')], 'not-reached': ['○', t('Not reached')] };
  const check = (/** @type {Check} */ { state, text, detail }) =>
    h('li', { class: state }, icon(icons[state]), withCode(text), detail && h('small', null, detail));
  return checks.length > 0 && h('ul', { class: 'checks', 'aria-label': t('Checks') }, checks.map(check));
}
