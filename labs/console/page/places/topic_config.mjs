// A topic's configuration: /t/NAME/config, or ?find=retention with some of it. It asks no partition's
// leader, so a topic without one can be changed too.
import { get, path, send } from '../api.mjs';
import { plural, t } from '../labels.mjs';
import { settingQuestion } from '../parts/removal_question.mjs';
import { inUnitOf, sourceOf, unitAndMeaning, valueView, withoutTags } from '../parts/setting_value.mjs';
import { topicTabs } from '../parts/topic_tabs.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {import('../place.mjs').App} App
 * @typedef {import('../api.mjs').ApiError} ApiError
 * @typedef {import('../parts/setting_value.mjs').Value} Value
 * @typedef {Value & { default: Value | null, read_only: boolean, about: string }} Setting
 */

// The page polls, because a broker learns of a change a moment after the controller.
const every_ms = 1500;

/** @param {ApiError} error */
const refusalView = (error) =>
  h(
    'p',
    { class: 'refusal', role: 'alert' },
    h('b', { class: 'bad' }, `✕ ${error.message}`),
    error.next && h('span', null, error.next),
  );

export default class TopicConfigPlace {
  layout = 'of-list';
  /** @type {{ partitions: number, internal: boolean, settings: Setting[] } | null} */
  topic = null;
  find = new URLSearchParams(location.search).get('find') ?? '';
  // `editing`, `focus` and `refused.where` each hold a setting's name, 'partitions', or nothing.
  editing = '';
  focus = '';
  /** @type {string | undefined} The editor's text, once the user has changed it. */
  typed;
  /** @type {{ where: string, error: ApiError } | null} */
  refused = null;
  done = '';
  isBusy = false;
  /** @type {string[] | undefined} The topic's own settings when the page opened. An edit moves no row. */
  listedFirst;

  /**
   * @param {App} app
   * @param {string[]} parts
   */
  constructor(app, [name]) {
    this.app = app;
    this.name = name;
    this.refresh = new Refresh(
      app,
      async () => {
        this.topic = await get(path('api', 'topics', name, 'config'));
        app.redraw();
      },
      every_ms,
    );
    this.ready = this.refresh.now();
  }

  get title() {
    return t('{} · configuration', this.name);
  }

  close() {
    this.refresh.stop();
  }

  /** @param {string} key */
  key(key) {
    if (key !== '/') return false;
    /** @type {HTMLElement | null} */ (document.querySelector('input[type=search]'))?.focus();
    return true;
  }

  /** @param {object} values */
  set(values) {
    Object.assign(this, values);
    this.app.redraw();
  }

  /**
   * Sends a change. An error is shown at the field `where`, and the typed text stays.
   * @param {string} where
   * @param {string} what
   * @param {object} body
   * @param {string} done
   */
  async change(where, what, body, done) {
    if (this.isBusy) return;
    this.set({ isBusy: true, refused: null, done: t('Asking the controller …') });
    try {
      await send('POST', path('api', 'topics', this.name, what), body);
      this.set({ isBusy: false, editing: '', focus: where, done: `✓ ${done}` });
    } catch (error) {
      this.set({ isBusy: false, refused: { where, error }, done: '' });
    }
    await this.refresh.now();
  }

  /**
   * Changes a setting, after a question if that removes records. Null restores the default.
   * @type {(name: string, value: string | null, done: string) => Promise<void>}
   */
  async changeSetting(name, value, done) {
    const settings = this.topic?.settings ?? [];
    const fallback = settings.find((each) => each.name === name)?.default;
    const present = Object.fromEntries(settings.map((each) => [each.name, each.value]));
    const next = value ?? (fallback ? inUnitOf(name, fallback).value : null);
    const question = await settingQuestion(this.name, present, name, next);
    if (!question || confirm(question)) await this.change(name, 'config', { config: { [name]: value } }, done);
  }

  /** @param {string} where */
  edit(where) {
    this.set({ editing: where, focus: where, typed: undefined, refused: null, done: '' });
  }

  cancel() {
    this.set({ focus: this.editing, editing: '', refused: null });
  }

  /**
   * Returns a callback that focuses its element when `this.focus` is `where`.
   * @param {string} where
   * @param {(input: HTMLInputElement) => void} [prepare]
   */
  focused(where, prepare) {
    return (/** @type {HTMLInputElement} */ element) => {
      if (this.focus !== where) return;
      this.focus = '';
      element.focus();
      prepare?.(element);
    };
  }

  /**
   * @param {object} props
   * @param {(wanted: string) => unknown} submit
   * @param {unknown[]} children
   */
  form(props, submit, ...children) {
    return h(
      'form',
      {
        ...props,
        onkeydown: (/** @type {KeyboardEvent} */ { key }) => {
          if (key === 'Escape') this.cancel();
        },
        onsubmit: (/** @type {Event & { currentTarget: HTMLFormElement }} */ event) => {
          return submit(event.currentTarget.wanted.value);
        },
      },
      children,
      h('button', { class: 'plain', type: 'button', onclick: () => this.cancel() }, t('Cancel')),
    );
  }

  view() {
    if (!this.topic) return this.app.waiting(t('Loading the configuration …'));
    const { partitions, settings, internal } = this.topic;
    const own = settings.filter(({ source }) => source === 'topic');
    const listedFirst = (this.listedFirst ??= own.map(({ name }) => name));
    const shown = settings
      .filter(({ name }) => name.includes(this.find.trim()) || name === this.editing)
      .sort((one, other) => Number(listedFirst.includes(other.name)) - Number(listedFirst.includes(one.name)));
    this.canChange = this.app.console.read_only === false;
    return h(
      'main',
      { class: 'topic-place config-place' },
      h(
        'h1',
        null,
        this.name,
        h(
          'small',
          null,
          plural('{} partition', '{} partitions', partitions),
          ' · ',
          plural(
            '{1} of {0} setting set for this topic',
            '{1} of {0} settings set for this topic',
            settings.length,
            own.length,
          ),
        ),
        this.canChange &&
          !internal &&
          h(
            'button',
            {
              class: 'plain aside',
              'aria-expanded': `${this.editing === 'partitions'}`,
              drawn: this.editing === 'partitions' ? () => {} : this.focused('partitions'),
              onclick: () => (this.editing === 'partitions' ? this.cancel() : this.edit('partitions')),
            },
            t('Add partitions'),
          ),
      ),
      topicTabs(this.name, 'Configuration'),
      this.editing === 'partitions' && this.partitionForm(partitions),
      h(
        'div',
        { key: 'tools', class: 'tools' },
        h('input', {
          type: 'search',
          placeholder: t('Name'),
          'aria-label': t('Find settings by name'),
          value: this.find,
          oninput: (/** @type {{ target: HTMLInputElement }} */ { target }) => this.search(target.value),
        }),
        h('span', { role: 'status' }, this.done),
      ),
      shown.length === 0 ? h('p', { key: 'none', class: 'soft' }, t('No setting matches.')) : this.table(shown),
    );
  }

  /** @param {string} find */
  search(find) {
    const query = find ? `?${new URLSearchParams({ find })}` : '';
    history.replaceState(null, '', path('t', this.name, 'config') + query);
    this.set({ find });
  }

  /** @param {number} now */
  partitionForm(now) {
    /** @param {string} total */
    const add = (total) =>
      this.change(
        'partitions',
        'partitions',
        { partitions: Number(total) },
        plural('{1} has {0} partition now.', '{1} has {0} partitions now.', Number(total), this.name),
      );
    return h(
      'div',
      { key: 'partitions', class: 'box' },
      h(
        'p',
        { id: 'about-keys' },
        h('b', null, t('Many keys will move to another partition.')),
        ' ',
        t(
          "A producer picks the partition from the hash of the key and the number of partitions. Existing records stay where they are, so a consumer can get a key's new records before its old ones. Compaction does not remove a key's old value from its old partition. You cannot remove partitions later.",
        ),
      ),
      this.form(
        { class: 'inline' },
        add,
        h(
          'label',
          null,
          t('Partitions in total'),
          ' ',
          h('input', {
            name: 'wanted',
            type: 'number',
            min: now + 1,
            required: true,
            'aria-describedby': 'about-keys',
            drawn: this.focused('partitions', (input) => {
              input.value = `${now + 1}`;
              input.select();
            }),
          }),
        ),
        h('button', { class: 'plain strong' }, t('Add')),
      ),
      this.refused?.where === 'partitions' && refusalView(this.refused.error),
    );
  }

  /** @param {Setting[]} settings */
  table(settings) {
    return h(
      'table',
      { key: 'settings', class: 'settings' },
      h(
        'thead',
        null,
        h(
          'tr',
          null,
          [t('Setting'), t('Value'), t('Source'), t('Default'), this.canChange && t('Change')]
            .filter(Boolean)
            .map((title) => h('th', { scope: 'col' }, title)),
        ),
      ),
      h(
        'tbody',
        null,
        settings.flatMap((setting) => [this.row(setting), this.editor(setting)]),
      ),
    );
  }

  /** @param {Setting} setting */
  row(setting) {
    const { name, source, default: fallback, about } = setting;
    const isOwn = source === 'topic';
    /** @param {Value} of */
    const origin = (of) => [
      sourceOf(of.source),
      of.name !== name &&
        h('div', null, h('code', null, of.name, inUnitOf(name, of).value !== of.value && `=${of.value}`)),
    ];
    return h(
      'tr',
      { key: name, class: isOwn ? 'own' : '' },
      h('th', { scope: 'row', title: withoutTags(about) }, name),
      h('td', null, valueView(setting)),
      h(
        'td',
        { class: 'soft' },
        isOwn ? h('b', null, sourceOf(source)) : source === 'default' ? sourceOf(source) : origin(fallback ?? setting),
      ),
      h(
        'td',
        null,
        !isOwn
          ? h('span', { class: 'soft' }, t('the same'))
          : fallback
            ? [valueView(inUnitOf(name, fallback)), h('div', { class: 'soft' }, origin(fallback))]
            : h('span', { class: 'soft' }, t('not reported')),
      ),
      this.canChange && h('td', null, !setting.read_only && this.buttons(name, isOwn)),
    );
  }

  /**
   * @param {string} name
   * @param {boolean} isOwn
   */
  buttons(name, isOwn) {
    const reset = () => this.changeSetting(name, null, t('{} has its default again.', name));
    return h(
      'span',
      { class: 'buttons' },
      h(
        'button',
        {
          class: 'link',
          'aria-label': t('Edit {}', name),
          'aria-expanded': `${this.editing === name}`,
          drawn: this.editing === name ? () => {} : this.focused(name),
          onclick: () => (this.editing === name ? this.cancel() : this.edit(name)),
        },
        t('Edit'),
      ),
      isOwn &&
        h('button', { class: 'link', 'aria-label': t('Reset {} to its default', name), onclick: reset }, t('Reset')),
    );
  }

  /** @param {Setting} setting */
  editor({ name, value, about }) {
    const error = this.refused?.where === name && this.refused.error;
    const meaning = unitAndMeaning(name, this.typed ?? value ?? '');
    /** @param {string} wanted */
    const save = (wanted) =>
      this.changeSetting(name, wanted.trim(), t('{} is {} now.', name, wanted.trim() || t('empty')));
    return (
      (this.editing === name || error) &&
      h(
        'tr',
        { key: `${name}+`, class: 'details' },
        h(
          'td',
          { colspan: 5 },
          this.editing === name && [
            h('p', { class: 'soft', lang: 'en' }, withoutTags(about)),
            this.form(
              { class: 'inline' },
              save,
              h('input', {
                name: 'wanted',
                'aria-label': t('Value of {}', name),
                autocomplete: 'off',
                oninput: (/** @type {{ target: HTMLInputElement }} */ { target }) => this.set({ typed: target.value }),
                drawn: this.focused(name, (input) => {
                  input.value = value ?? '';
                  input.select();
                }),
              }),
              meaning && h('output', null, meaning),
              h('button', { class: 'plain strong' }, t('Save')),
            ),
          ],
          error && refusalView(error),
        ),
      )
    );
  }
}
