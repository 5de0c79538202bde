// The page's own words in the reader's language. The catalogs are labs/console/*.po; xgettext finds a
// label by the names t and plural, so its id is always a string literal.
import { h } from './view.mjs';

/**
 * A text, or a pattern followed by the phrases that fill it (labs/grader/story/phrase.h).
 * @typedef {string | any[]} Phrase
 */

/** @type {Map<string, string[]>} The translated forms (singular and plurals) of each label. */
let labels = new Map();
let language = 'en';

export const shownLanguage = () => language;

// Returns the reader's language. An empty string means that of the terminal which started the
// console.
export const preferredLanguage = () =>
  localStorage.getItem('language') ?? navigator.language.replace(/^en\b.*|-.*/, '');

/** @type {(text: string) => string} */
const unescaped = (text) =>
  text.replace(/\\(x..|.)/g, (_, sign) =>
    sign.length > 1 ? String.fromCharCode(parseInt(sign.slice(1), 16)) : sign === 'n' ? '\n' : sign,
  );

/**
 * @param {string} code
 * @param {string} catalog The text of a .po file in which each string has one line.
 */
export function useCatalog(code, catalog) {
  language = code;
  labels = new Map();
  /** @type {string[]} */
  let forms = [];
  for (const [, field, text] of catalog.matchAll(/^(msgid|msgstr)(?:\[\d\])? "(.*)"/gm)) {
    if (field === 'msgid') labels.set(unescaped(text), (forms = []));
    else forms.push(unescaped(text));
  }
}

/** @type {(pattern: string, values: (string | number)[]) => string} */
function filled(pattern, values) {
  let next = 0;
  return pattern.replace(/\{(\d?)\}/g, (_, place) => `${values[place === '' ? next++ : Number(place)]}`);
}

/**
 * Translates a label. Each {} takes the next value, and {1} the second one.
 * @type {(id: string, ...values: (string | number)[]) => string}
 */
export const t = (id, ...values) => filled(labels.get(id)?.[0] ?? id, values);

/**
 * Translates a label with plural forms. The count is the first value. A catalog has its forms in
 * the order one, few, many.
 * @type {(one: string, many: string, count: number, ...values: (string | number)[]) => string}
 */
export function plural(one, many, count, ...values) {
  const forms = labels.get(one) ?? [one, many];
  const category = new Intl.PluralRules(labels.has(one) ? language : 'en').select(count);
  return filled(forms.at(['one', 'few'].indexOf(category)) ?? many, [count.toLocaleString('en'), ...values]);
}

/** @type {(phrase: Phrase) => string} */
export const translated = (phrase) =>
  typeof phrase === 'string' ? phrase : t(`${phrase[0]}`, ...phrase.slice(1).map(translated));

// Turns text between backticks into <code> elements.
/** @type {(text: string) => unknown[]} */
export const withCode = (text) => text.split('`').map((part, place) => (place % 2 ? h('code', null, part) : part));
