// A database's tables, next to the topics. Each scrolls to the row that the verdict names, or else
// to its latest change.
import { count, cut } from '../model/text.mjs';
import { h } from '../view.mjs';
import { classes, isQuoted, past, valueText } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').Timed & { frame: number, place: number, values: (string | null)[],
 *                                           is_duplicate: boolean, until_us?: number }} Row
 * @typedef {{ name: string, is_topic: boolean, columns: string[], rows: Row[] }} Table
 */

const letters_max = 24; // The maximum width of a column, in characters.
const rows_max = 500;

/** @type {(picture: { tables: Table[] }, scene: Scene) => unknown} */
export function tables(picture, scene) {
  // Only a value's first word, its id, is the same in all tables. Quoted words that match no row
  // are dropped, because they are not data.
  const ids = scene.quoted.map((words) => words.split(' ')[0]);
  const quoted = ids.filter((words) =>
    picture.tables.some(({ rows }) => rows.some(({ values }) => isQuoted(values, { ...scene, quoted: [words] }))),
  );
  return picture.tables.map((each) => table(each, { ...scene, quoted }));
}

/** @type {(table: Table, scene: Scene) => object} */
function table({ name, is_topic: isTopic, columns, rows }, scene) {
  const present = past(rows, scene).filter((row) => (row.until_us ?? Infinity) > scene.time);
  const named = present.findLast(({ values }) => isQuoted(values, scene));
  const newest = present.at(-1);
  const shown = present.slice(-rows_max).sort((a, b) => a.place - b.place);
  const focus = shown.findIndex((row) => row === (named ?? newest));
  // The widths come from the rows of the whole run, so that the columns do not move with the
  // cursor.
  const widths = columns.map(
    (column, at) =>
      1.5 +
      Math.min(
        letters_max,
        rows.reduce((most, { values }) => Math.max(most, values[at]?.length ?? 0), column.length),
      ),
  );
  const twice = present.filter((row) => row.is_duplicate).length;
  const notes = [
    present.length > rows_max && `the latest ${rows_max}`,
    scene.quoted.length > 0 && !named && `no "${cut(scene.quoted[0], letters_max)}"`,
    twice > 0 && `! ${count(twice, 'duplicate')}`,
  ];
  return h(
    'div',
    { style: { 'flex-basis': `${widths.reduce((sum, width) => sum + width, 2)}ch` } },
    h('h2', null, name, h('small', null, count(present.length, isTopic ? 'record' : 'row'))),
    h(
      'div',
      { class: classes('table-rows', isTopic && 'of-topic'), tabindex: 0, drawn: scrollsTo(focus) },
      h(
        'table',
        { 'aria-label': name },
        h(
          'thead',
          null,
          h(
            'tr',
            null,
            columns.map((column, at) => h('th', { style: { width: `${widths[at]}ch` } }, column)),
          ),
        ),
        h(
          'tbody',
          null,
          shown.map((row) => tableRow(row, row.time_us === newest?.time_us, scene)),
        ),
      ),
    ),
    h('p', { class: 'bad' }, notes.filter(Boolean).join(' · ')),
  );
}

/** @type {(row: Row, isNewest: boolean, scene: Scene) => object} */
const tableRow = ({ values, frame, is_duplicate: isDuplicate }, isNewest, scene) =>
  h(
    'tr',
    {
      class: classes(
        isNewest && 'newest',
        scene.frames.has(frame) && 'current',
        isDuplicate && 'bad',
        isQuoted(values, scene) && 'quoted',
      ),
    },
    values.map((value, at) => h('td', { title: value }, valueText(value), isDuplicate && at === 0 && ' !')),
  );

/**
 * Scrolls the table to a row, but only when that row changes, because the reader may scroll too.
 * @type {(index: number) => (box: HTMLElement) => void}
 */
const scrollsTo = (index) => (box) => {
  if (box.dataset.row !== `${index}`) {
    box.dataset.row = `${index}`;
    box.scrollTop = (index - 2) * (box.querySelector('td')?.offsetHeight ?? 0);
  }
};
