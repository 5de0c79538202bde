// CodeMirror 5, which the console serves from the system's package, and its colors for code that is
// only read. Without that package, code stays plain.
import { h } from '../view.mjs';

/**
 * CodeMirror's modes, by file extension or by a code block's language.
 * @type {Record<string, string>}
 */
const modes = {
  py: 'python',
  python: 'python',
  cc: 'text/x-c++src',
  cpp: 'text/x-c++src',
  h: 'text/x-c++src',
  java: 'text/x-java',
  go: 'go',
  sh: 'shell',
  bash: 'shell',
  run: 'shell',
  yml: 'yaml',
  yaml: 'yaml',
  properties: 'properties',
  txt: 'properties',
  env: 'properties',
};

/** @type {(name: string) => string | null} */
export function modeOf(name) {
  const ending = name.split('.').at(-1) ?? '';
  return Object.hasOwn(modes, ending) ? modes[ending] : null;
}

/** @type {(tag: string, properties: object) => Promise<unknown>} */
const load = (tag, properties) =>
  new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement(tag), properties, { onload, onerror }));
  });

/** @type {(name: string) => Promise<unknown>} */
const script = (name) => load('script', { src: `/codemirror/${name}.js` });

/** @type {any} */
let library = null;
/** @type {Promise<any> | undefined} */
let loading;

// Loads CodeMirror once. It resolves to null if the package is not installed.
export const codeMirror = () =>
  (loading ??= script('lib/codemirror')
    .then(() =>
      Promise.all([
        load('link', { rel: 'stylesheet', href: '/codemirror/lib/codemirror.css' }),
        script('addon/edit/matchbrackets'),
        script('addon/runmode/runmode'),
        ...['clike', 'go', 'properties', 'python', 'shell', 'yaml'].map((mode) => script(`mode/${mode}/${mode}`)),
      ]),
    )
    .then(
      () => (library = /** @type {any} */ (window).CodeMirror),
      () => null,
    ));

/** @type {(text: string, name: string) => unknown[][]} Returns the colored tokens of each line. */
export function coloredLines(text, name) {
  const mode = modeOf(name);
  if (!library || !mode) return text.split(/\r\n?|\n/).map((line) => [line]);
  /** @type {unknown[][]} */
  const lines = [[]];
  library.runMode(text, mode, (/** @type {string} */ token, /** @type {string | null} */ style) => {
    if (token === '\n') lines.push([]);
    else lines.at(-1)?.push(style ? h('span', { class: style.replace(/(^| )/g, '$1cm-') }, token) : token);
  });
  return lines;
}

/** @type {(text: string, name: string) => unknown[]} */
export const colored = (text, name) => coloredLines(text, name).map((line, at) => [at > 0 && '\n', line]);
