// The page's own words in the reader's language. The catalogs are labs/console/*.po; xgettext finds a
// label by the name t, so its id is always a string literal.
import { h } from './view.mjs';

/** @type {Record<string, string>} */
let labels = {};

/** @param {Record<string, string>} chosen */
export function useLabels(chosen) {
  labels = chosen;
}

// Empty: that of the terminal which started the console.
export const preferredLanguage = () =>
  localStorage.getItem('language') ?? navigator.language.replace(/^en\b.*|-.*/, '');

/**
 * Each {} takes the next value, and {1} the second one.
 * @param {string} id
 * @param {(string | number)[]} values
 */
export function t(id, ...values) {
  let next = 0;
  return (Object.hasOwn(labels, id) ? labels[id] : id).replace(
    /\{(\d?)\}/g,
    (_, place) => `${values[place === '' ? next++ : Number(place)]}`,
  );
}

// What stands between backticks is code.
/** @type {(text: string) => unknown[]} */
export const withCode = (text) => text.split('`').map((part, place) => (place % 2 ? h('code', null, part) : part));
