// Where a file's text is typed: CodeMirror, or a plain text area without its package.
import { indentedPaste } from './paste.mjs';
import { codeMirror, modeOf } from './syntax.mjs';

/**
 * @typedef {import('./workspace.mjs').WorkFile} WorkFile
 * @typedef {{ changed: () => void, save: () => void, grade: () => void }} Handlers
 * @typedef {object} CodeArea
 * @property {HTMLElement} element
 * @property {(file: WorkFile, handlers: Handlers) => void} show
 * @property {(line: number, error?: string) => void} mark Marks a line until the text changes.
 * @property {() => void} unmark
 */

const lines_above_mark = 8;

// Both kinds of editor use \n between lines. A file from Windows gets its \r\n back in put().
/** @type {(text: string) => string} */
const typed = (text) => text.replace(/\r\n?/g, '\n');
/** @type {(file: WorkFile, text: string) => void} */
const put = (file, text) => {
  file.text = file.stored.text?.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text;
};

/** @type {(event: KeyboardEvent, handlers: Handlers) => void} */
function obey(event, { save, grade }) {
  const isOrder = (event.ctrlKey || event.metaKey) && (event.code === 'KeyS' || event.key === 'Enter');
  if (!isOrder) return;
  event.preventDefault();
  (event.key === 'Enter' ? grade : save)();
}

/** @returns {CodeArea} */
function plainArea() {
  const element = Object.assign(document.createElement('textarea'), { spellcheck: false, wrap: 'off' });
  element.onpaste = (event) => {
    const { value, selectionStart, selectionEnd } = element;
    const text = typed(event.clipboardData?.getData('text/plain') ?? '');
    const indented = indentedPaste(text, value.slice(0, selectionStart), value.slice(selectionEnd));
    // Unlike setRangeText, execCommand keeps the undo history.
    if (indented !== text && document.execCommand('insertText', false, indented)) event.preventDefault();
  };
  return {
    element,
    show(file, handlers) {
      if (element.value !== typed(file.text)) element.value = typed(file.text);
      element.ariaLabel = file.name;
      element.onkeydown = (event) => obey(event, handlers);
      element.oninput = () => {
        put(file, element.value);
        handlers.changed();
      };
    },
    mark(line, error) {
      const lines = element.value.split('\n');
      const end = lines.slice(0, line).join('\n').length;
      element.setSelectionRange(end - (lines[line - 1]?.length ?? 0), end);
      element.scrollTop = (line - 1 - lines_above_mark) * parseFloat(getComputedStyle(element).lineHeight);
      if (error) element.focus();
    },
    unmark() {},
  };
}

/** @implements {CodeArea} */
class MirrorArea {
  element = document.createElement('div');
  /**
   * A CodeMirror document for each file, so that each keeps its cursor and undo history.
   * @type {WeakMap<WorkFile, any>}
   */
  documents = new WeakMap();
  /** @type {{ file: WorkFile, handlers: Handlers } | undefined} */
  shown;
  unmark = () => {};

  /** @param {any} library */
  constructor(library) {
    this.library = library;
    // Tab indents only after a click or another key in the editor. So the keyboard can pass through it.
    let isEditing = false;
    this.element.addEventListener('focusout', () => {
      isEditing = false;
    });
    this.element.addEventListener('pointerup', () => {
      isEditing = true;
    });
    this.element.addEventListener(
      'keydown',
      (event) => {
        isEditing ||= !['Tab', 'Shift'].includes(event.key);
        if (!isEditing) event.stopPropagation();
      },
      true,
    );
    this.editor = library(this.element, {
      lineNumbers: true,
      lineWrapping: true,
      matchBrackets: true,
      theme: 'kraftlab',
      extraKeys: {
        Tab: () =>
          this.editor.execCommand(
            this.editor.somethingSelected()
              ? 'indentMore'
              : this.editor.getOption('indentWithTabs')
                ? 'insertTab'
                : 'insertSoftTab',
          ),
        'Shift-Tab': 'indentLess',
        Esc: () => /** @type {HTMLElement | null} */ (document.querySelector('.grade'))?.focus(),
      },
    });
    this.element.onkeydown = (event) => this.shown && obey(event, this.shown.handlers);
    this.editor.on('beforeChange', (/** @type {unknown} */ _, /** @type {any} */ change) => {
      if (change.origin !== 'paste') return;
      const { from, to, text } = change;
      const before = this.editor.getRange({ line: 0, ch: 0 }, from);
      const after = this.editor.getRange(to, { line: this.editor.lineCount(), ch: 0 });
      change.update(from, to, indentedPaste(text.join('\n'), before, after).split('\n'));
    });
    this.editor.on('change', (/** @type {unknown} */ _, /** @type {{ origin: string }} */ { origin }) => {
      this.unmark();
      if (!this.shown || origin === 'setValue') return;
      put(this.shown.file, this.editor.getValue());
      this.shown.handlers.changed();
    });
    new ResizeObserver(() => this.editor.refresh()).observe(this.element);
  }

  /** @type {CodeArea['show']} */
  show(file, handlers) {
    const { editor } = this;
    if (file !== this.shown?.file) {
      const ending = file.name.split('.').at(-1);
      if (!this.documents.has(file)) this.documents.set(file, this.library.Doc(file.text, modeOf(file.name)));
      this.unmark();
      editor.swapDoc(this.documents.get(file));
      const width = ending === 'py' || ending === 'go' ? 4 : 2;
      Object.entries({
        indentUnit: width,
        tabSize: width,
        indentWithTabs: ending === 'go',
        screenReaderLabel: file.name,
      }).forEach(([name, value]) => editor.setOption(name, value));
    }
    this.shown = { file, handlers };
    if (editor.getValue() === typed(file.text)) return;
    const cursor = editor.getCursor();
    editor.setValue(file.text);
    editor.setCursor(cursor);
  }

  /** @type {CodeArea['mark']} */
  mark(line, error) {
    this.unmark();
    const at = Math.min(line, this.editor.lineCount()) - 1;
    const words = Object.assign(document.createElement('div'), {
      className: 'error-at-line',
      textContent: `✕ ${error}`,
    });
    const handle = this.editor.addLineClass(at, 'background', error ? 'wrong-line' : 'todo-line');
    const widget = error && this.editor.addLineWidget(at, words);
    this.editor.setCursor(at, 0);
    this.editor.refresh();
    this.editor.scrollTo(0, this.editor.heightAtLine(Math.max(at - lines_above_mark, 0), 'local'));
    this.unmark = () => {
      this.unmark = () => {};
      this.editor.removeLineClass(handle, 'background');
      if (widget) widget.clear();
    };
  }
}

/** @type {Promise<CodeArea> | undefined} */
let area;

export const codeArea = () =>
  (area ??= codeMirror().then((library) => (library ? new MirrorArea(library) : plainArea())));
