// The choice of the reader's language.
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

/** @type {(code: string) => string | undefined} */
const nameOfLanguage = (code) => new Intl.DisplayNames([code, 'en'], { type: 'language' }).of(code);

/** @type {(languages: string[], language: string, choose: (code: string) => unknown) => unknown} */
export const languageMenu = (languages, language, choose) =>
  h(
    'select',
    {
      key: 'language',
      class: 'language',
      'aria-label': t('Language of the texts'),
      onchange: (/** @type {{ target: HTMLSelectElement }} */ { target }) => choose(target.value),
      value: languages.includes(language) ? language : 'en',
    },
    languages.map((code) => h('option', { value: code, lang: code }, nameOfLanguage(code))),
  );
