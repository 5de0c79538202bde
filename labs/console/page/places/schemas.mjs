// The subjects of the schema registry: /schemas.
import { get, path } from '../api.mjs';
import { LongList } from '../parts/long_list.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const columns = [
  ['Subject', 'wide'],
  ['Type', ''],
  ['Latest version', 'n'],
  ['Schema ID', 'n'],
  ['Compatibility', ''],
];

/** @typedef {{ name: string, type: string, version: number, id: number, level: string, deleted: boolean }} Subject */

/** @type {(subject: Subject) => unknown[]} */
const cellsOf = ({ name, type, version, id, level, deleted }) => [
  [h('a', { href: path('schemas', name) }, name), ' ', deleted && h('span', { class: 'tag' }, 'deleted')],
  type,
  version,
  id,
  level,
];

export default class SchemasPlace {
  title = 'Schemas';
  layout = 'of-list';
  /** @type {{ registry: boolean, subjects: Subject[] } | null} */
  answer = null;

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    this.list = new LongList(app.redraw);
    this.refresh = new Refresh(app, async () => {
      this.answer = await get('/api/schemas');
      app.redraw();
    });
    this.ready = this.refresh.now();
  }

  close() {
    this.refresh.stop();
  }

  view() {
    if (!this.answer) return this.app.waiting('Loading the schemas …');
    const { registry, subjects } = this.answer;
    return h(
      'main',
      { class: 'list-place' },
      h('h1', null, 'Schemas', registry && h('small', null, `${subjects.length}`)),
      subjects.length > 0
        ? this.list.view('Subjects', columns, subjects, cellsOf)
        : h(
            'p',
            { class: 'soft' },
            this.app.doubt ??
              (registry
                ? "No schemas yet. A producer's serializer registers its schema before its first message."
                : [
                    'This cluster has no topic _schemas, so it has no schema registry. ',
                    this.app.console.labs !== false && [h('code', null, './lab up --registry'), ' starts one.'],
                  ]),
          ),
    );
  }
}
