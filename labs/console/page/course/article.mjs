// Converts HTML that md4c rendered into a view for view.mjs. Only Markdown's elements are kept,
// without their attributes. A link must lead to a text of the console or to the web; any other link
// becomes plain text.
import { copyable } from '../parts/copyable.mjs';
import { h } from '../view.mjs';
import { colored } from './syntax.mjs';

/** @typedef {import('./types.mjs').KnownText} KnownText */
/** @typedef {{ path: string, texts: KnownText[], inPlaceOf?: (code: string) => unknown }} Origin */

const elements = new Set([
  'p',
  'h1',
  'h2',
  'h3',
  'h4',
  'h5',
  'h6',
  'ul',
  'li',
  'blockquote',
  'hr',
  'br',
  'em',
  'strong',
  'thead',
  'tbody',
  'tr',
  'th',
  'td',
  'details',
  'summary',
]);

// Returns a heading's anchor as GitHub forms it, so that the same links work there and here.
/** @type {(heading: string) => string} */
const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

// Removes the language from a link's path, because the reader's language chooses the translation.
/** @type {(path: string) => string} */
const inEnglish = (path) => path.replace(/\.[a-z]{2,3}\.md$/, '.md');

const usual_console = 'http://127.0.0.1:8088/';

/**
 * @param {string} href
 * @param {Origin} origin
 */
function addressOf(href, { path, texts }) {
  // A link to the default console becomes relative, because this console may have another port.
  if (href.startsWith(usual_console)) return href.slice(usual_console.length).replace(/^[/\\]*/, '/');
  if (/^(https?:\/\/|#)/i.test(href)) return href;
  if (!/^\.{0,2}[\w./%-]+(#.*)?$/.test(href) || href.startsWith('/')) return undefined;
  const target = new URL(href, `file:///${path}`);
  const known = texts.find((text) => `/${text.path}` === inEnglish(target.pathname));
  return known && known.address + target.hash;
}

// Whether a code block is a drawing of box characters or arrows, or a hex dump.
/** @type {(block: Element) => boolean} */
const isDrawing = ({ localName, textContent }) =>
  localName === 'pre' && /[─-◿→←]|^[0-9a-f]{2}( [0-9a-f]{2})* {2}/m.test(textContent ?? '');

// The style sheet shrinks a wide block to fit a narrow column.
/** @type {(text: string) => object} */
const sized = (text) => ({ '--columns': Math.max(...text.split('\n').map((line) => line.length)) });

/** @type {(text: string) => unknown} */
const drawing = (text) => h('pre', { class: 'drawing', style: sized(text) }, text);

/** @type {(text: string, language: string) => unknown} */
export const codeBlock = (text, language) =>
  h('div', { style: sized(text) }, copyable(text, colored(text.trimEnd(), language)));

/**
 * @param {Node} node
 * @param {Origin} origin
 * @returns {unknown}
 */
function viewOf(node, origin) {
  const words = node.textContent ?? '';
  if (!(node instanceof Element)) return words;
  const tag = node.localName;
  const inside = () => [...node.childNodes].map((child) => viewOf(child, origin));
  if (tag === 'p' && /^<!--.*-->$/s.test(words)) return undefined;
  if (tag === 'img') {
    const [src, alt] = [node.getAttribute('src'), node.getAttribute('alt')];
    // In an <img>, an SVG runs no script and loads nothing (labs/cli/markdown.h).
    return src?.startsWith('data:image/svg+xml;base64,') ? h(tag, { src, alt }) : alt;
  }
  if (tag === 'ol') return h(tag, { start: Number(node.getAttribute('start') ?? 1) }, inside());
  const language = node.firstElementChild?.className.replace('language-', '') ?? '';
  if (tag === 'pre') return isDrawing(node) ? drawing(words) : codeBlock(words, language);
  if (tag === 'table') return h('div', { class: 'table' }, h(tag, null, inside()));
  if (tag === 'code') {
    // A lab's text names a note by its path, because it is also read as a file. Make that path a
    // link.
    const known = !node.closest('a') && origin.texts.find((text) => [text.path, text.shown].includes(inEnglish(words)));
    return known
      ? h('a', { href: known.address }, h(tag, null, known.path))
      : origin.inPlaceOf?.(words) || h(tag, null, words);
  }
  if (tag === 'a') {
    const href = node.getAttribute('href') ?? '';
    const address = addressOf(href, origin);
    if (!address) return h('span', { class: 'unlinked', title: href }, inside());
    return h(
      tag,
      /^http/i.test(address) ? { href: address, target: '_blank', rel: 'noreferrer' } : { href: address },
      inside(),
    );
  }
  if (!elements.has(tag)) return inside();
  return h(tag, /^h\d$/.test(tag) ? { id: anchorOf(words) } : null, inside());
}

// md4c leaves HTML as text. Only the two paragraphs around a folded part become elements, as on GitHub.
// An inner part is folded first.
/** @param {HTMLElement} body */
function foldDetails(body) {
  for (const opening of [...body.querySelectorAll('p')].reverse()) {
    const title = /^<details>\s*<summary>(.+)<\/summary>$/.exec(opening.textContent ?? '')?.[1];
    if (!title) continue;
    const details = body.ownerDocument.createElement('details');
    details.appendChild(body.ownerDocument.createElement('summary')).append(title);
    while (opening.nextSibling && opening.nextSibling.textContent !== '</details>') details.append(opening.nextSibling);
    opening.nextSibling?.remove();
    opening.replaceWith(details);
  }
}

// Removes a lab's goal from the body, and returns it. The goal begins with a bold label, such as
// "Goal.", in any language. It ends at a diagram or a heading. The text above it stays above it,
// because that text defines the goal's words.
/** @param {HTMLElement} body */
function takeGoal(body) {
  const isLabeled = (/** @type {Element} */ { innerHTML }) => /^<strong>\p{L}[\p{L}\p{M}]*\p{P}<\//u.test(innerHTML);
  const introduction = [...body.querySelectorAll(':scope > :not(h2, h2 ~ *)')];
  const first = introduction.findIndex(isLabeled);
  if (first < 0) return [];
  const end = introduction.findIndex((block, at) => at > first && (block.querySelector('img') || isDrawing(block)));
  return introduction.slice(0, end < 0 ? undefined : end).map((block) => body.removeChild(block));
}

// Returns the view of a step's item in the list, without its title and its examples. The server
// sends those apart (labs/cli/markdown.h).
/** @type {(item: Element, origin: Origin) => unknown[]} */
function stepText(item, origin) {
  const copy = /** @type {Element} */ (item.cloneNode(true));
  const title = copy.querySelector('strong');
  const words = title?.textContent ?? '';
  if (/[.।]$/.test(words) && copy.textContent?.trimStart().startsWith(words)) title?.remove();
  for (const example of copy.querySelectorAll('pre:has(code[class])')) example.remove();
  return [...copy.childNodes].map((node) => viewOf(node, origin));
}

/**
 * Splits a rendered text into views. `title` is the text of its first heading, `heading` the view
 * of that heading, and `body` the view of the rest, without the `goal`. In a lab's text,
 * `background` is the part of `body` above the heading of the steps, and `beforeSteps` is between
 * that heading and their list. `steps` has the text of each step.
 * @param {string} html
 * @param {Origin} origin
 * @param {{ hasGoal?: boolean, stepsHeadings?: string[] }} options
 */
export function readArticle(html, origin, { hasGoal = false, stepsHeadings = [] } = {}) {
  const { body } = new DOMParser().parseFromString(html, 'text/html');
  const heading = body.querySelector('h1');
  heading?.remove();
  foldDetails(body);
  const goal = hasGoal ? takeGoal(body) : [];
  const nodes = [...body.childNodes];
  const steps = nodes.findIndex((node) => node.nodeName === 'H2' && stepsHeadings.includes(node.textContent ?? ''));
  const list = nodes.findIndex((node, at) => at > steps && ['OL', 'H2'].includes(node.nodeName));
  const views = nodes.map((node) => viewOf(node, origin));
  const end = nodes.findIndex((node, at) => at > steps && node.nodeName === 'H2');
  const lists = steps < 0 ? [] : nodes.slice(steps, end < 0 ? undefined : end).filter((node) => node.nodeName === 'OL');
  const items = lists.flatMap((each) => [.../** @type {Element} */ (each).children]);
  return {
    title: heading?.textContent ?? '',
    heading: heading && viewOf(heading, origin),
    goal: goal.map((node) => viewOf(node, origin)),
    body: views,
    background: steps < 0 ? null : views.slice(0, steps),
    beforeSteps: steps < 0 || list < 0 ? [] : views.slice(steps + 1, list),
    steps: items.map((item) => stepText(item, origin)),
  };
}
