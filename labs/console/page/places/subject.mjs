// One subject: /schemas/NAME, and /schemas/NAME/VERSION. It shows what a version changed.
import { get, path } from '../api.mjs';
import { differences, linesOf } from '../model/schema_text.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const versions_shown = 40;

/**
 * @typedef {{ version: number, id: number, type: string, text: string,
 *             references: { name: string, subject: string, version: number }[] }} Schema
 * @typedef {{ level: string, versions: { version: number, deleted: boolean }[], shown: Schema, before: Schema | null }} Subject
 */

/** @type {(level: string) => string} */
function meaningOf(level) {
  const earlier = level.endsWith('_TRANSITIVE') ? 'every earlier version' : 'the version before it';
  const rules = [
    /^(BACKWARD|FULL)/.test(level) && `read the records of ${earlier}`,
    /^(FORWARD|FULL)/.test(level) && `be readable by ${earlier}`,
  ].filter(Boolean);
  return rules.length > 0 ? `a new version must ${rules.join(', and ')}` : 'a new version is not checked';
}

/** @type {(schema: Schema) => string[]} */
const textOf = (schema) => [
  ...schema.references.map(({ name, subject, version }) => `// ${name}: version ${version} of ${subject}`),
  ...linesOf(schema),
];

/** @type {(answer: Subject) => unknown} */
const changesView = ({ shown, before }) =>
  h(
    'pre',
    { class: 'schema', tabindex: 0, 'aria-label': `Version ${shown.version}` },
    differences(textOf(before ?? shown), textOf(shown)).map(({ change, text }) =>
      h({ '+': 'ins', '-': 'del', ' ': 'span' }[change], { 'data-change': change }, `${text}\n`),
    ),
  );

export default class SubjectPlace {
  layout = 'of-list';
  /** @type {Subject | null} */
  answer = null;

  /**
   * @param {import('../place.mjs').App} app
   * @param {string[]} parts
   */
  constructor(app, [name, version]) {
    this.app = app;
    this.title = name;
    this.refresh = new Refresh(app, async () => {
      /** @type {Subject} */
      const answer = await get(path('api', 'schemas', name) + (version ? `?${new URLSearchParams({ version })}` : ''));
      if (answer.shown.id !== this.answer?.shown.id || answer.before?.id !== this.answer.before?.id) {
        this.changes = changesView(answer);
      }
      this.answer = answer;
      app.redraw();
    });
    this.ready = this.refresh.now();
  }

  close() {
    this.refresh.stop();
  }

  view() {
    if (!this.answer) return this.app.waiting('Loading the subject …');
    const { level, versions, shown, before } = this.answer;
    const here = versions.findIndex(({ version }) => version === shown.version);
    const near = versions.filter(
      (_, at) => Math.abs(at - here) <= versions_shown / 2 || at === 0 || at === versions.length - 1,
    );
    return h(
      'main',
      { class: 'list-place' },
      h('h1', null, this.title, h('small', null, shown.type)),
      h('p', { class: 'soft' }, `${level}: ${meaningOf(level)}.`),
      h(
        'div',
        { class: 'tools', role: 'group', 'aria-label': 'Versions' },
        'Version',
        near.map(({ version, deleted }) =>
          h(
            'a',
            {
              class: 'choice',
              href: path('schemas', this.title, version),
              title: deleted ? 'deleted' : undefined,
              'aria-current': version === shown.version ? 'page' : undefined,
            },
            deleted ? h('s', null, version) : version,
          ),
        ),
      ),
      h(
        'p',
        null,
        `Version ${shown.version} has the id ${shown.id}. `,
        versions[here].deleted && 'It is deleted, but its records can still be read. ',
        before && `It added the lines with +, and removed those with −, from version ${before.version}.`,
      ),
      this.changes,
    );
  }
}
