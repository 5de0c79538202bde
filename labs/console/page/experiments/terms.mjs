// The terms of an experiment, beside a drawing of three nodes. Each term's number marks its place in the drawing.
import { withCode } from '../labels.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {object} Box A node or a client in the drawing.
 * @property {string} name
 * @property {string} [role]
 * @property {boolean} [leads]
 * @property {string[]} [log]
 * @property {number} [committed] The number of committed records in `log`.
 * @property {number[]} marks The numbers of the terms that refer to this box.
 * @typedef {{ words: string, marks: number[] }} Arrow
 * @typedef {{ caption: string, drawing: (Box | Arrow)[], definitions: [string, string][] }} Terms
 *   The items of `drawing` are listed from top to bottom.
 */

/** @type {(marks: number[]) => unknown} */
const marksView = (marks) => marks.map((number) => h('i', { class: 'term-mark' }, `${number}`));

/** @type {(box: Box) => unknown} */
const boxView = ({ name, role, leads, log = [], committed = 0, marks }) =>
  h(
    'div',
    { class: `term-box ${leads ? 'leads' : ''}` },
    h('span', null, name, role && [' · ', h('b', null, role)], marksView(marks)),
    log.length > 0 &&
      h(
        'span',
        { class: 'term-log' },
        log.map((text, offset) => h('span', { class: offset < committed ? '' : 'uncommitted', translate: 'no' }, text)),
      ),
  );

/** @type {(arrow: Arrow) => unknown} */
const arrowView = ({ words, marks }) => h('div', { class: 'term-arrow' }, withCode(words), marksView(marks));

/** @type {(terms: Terms) => unknown} */
export const termsView = ({ caption, drawing, definitions }) =>
  h(
    'div',
    { class: 'terms' },
    h(
      'figure',
      null,
      drawing.map((part) => ('name' in part ? boxView(part) : arrowView(part))),
      h('figcaption', null, caption),
    ),
    h(
      'dl',
      null,
      definitions.map(([term, meaning], index) => [
        h('dt', null, marksView([index + 1]), withCode(term)),
        h('dd', null, withCode(meaning)),
      ]),
    ),
  );
