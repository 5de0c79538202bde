// A table of any length: only the rows that can be seen are in the document.
import { h, measured, sizeOf } from '../view.mjs';

const row_height = 30;
const extra = 10;  // rows above and below

export class LongList {
  constructor(redraw) {
    this.redraw = redraw;
    this.top = 0;
  }

  // columns: [[title, class]]; row(item): the cells.
  view(name, columns, items, row) {
    const { height } = sizeOf(name);
    const first = Math.max(Math.floor(this.top / row_height) - extra, 0);
    const shown = items.slice(first, first + Math.ceil((height || 600) / row_height) + 2 * extra);
    const after = items.length - first - shown.length;
    return h('div', { class: 'long-list', drawn: measured(name), tabindex: 0, 'aria-label': name,
                      onscroll: (event) => this.scroll(event.currentTarget.scrollTop) },
      h('table', { 'aria-rowcount': items.length + 1 },
        h('thead', null, h('tr', null,
          columns.map(([title, kind]) => h('th', { class: kind, scope: 'col' }, title)))),
        h('tbody', null,
          space(first * row_height),
          shown.map((item, place) => h('tr', { 'aria-rowindex': first + place + 2 },
            row(item).map((cell, column) => h('td', { class: columns[column][1] }, cell)))),
          space(after * row_height))));
  }

  scroll(top) {
    const isNear = Math.floor(top / row_height) === Math.floor(this.top / row_height);
    this.top = top;
    if (!isNear) this.redraw();
  }
}

const space = (height) =>
  height > 0 && h('tr', { class: 'space', 'aria-hidden': 'true', style: { height: `${height}px` } });
