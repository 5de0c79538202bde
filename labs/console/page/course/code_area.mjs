// Where a file's text is typed: CodeMirror, or a plain text area without its package.
import { placedPaste } from './paste.mjs';
import { codeMirror, modeOf } from './syntax.mjs';

/**
 * @typedef {import('./workspace.mjs').WorkFile} WorkFile
 * @typedef {{ changed: () => void, save: () => void, grade: () => void }} Handlers
 * @typedef {object} CodeArea
 * @property {HTMLElement} element
 * @property {(file: WorkFile, handlers: Handlers) => void} show
 * @property {(line: number, error?: string) => void} mark Marks a line until the text changes.
 * @property {() => void} unmark
 * @property {() => void} focus
 */

const share_above_mark = 1 / 3; // The part of the editor's height that is above a marked line.
const cursor_margin_px = 24;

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
    const [before, after] = [value.slice(0, selectionStart), value.slice(selectionEnd)];
    const paste = placedPaste(text, before, after, selectionStart < selectionEnd);
    if (paste.text === text) return;
    event.preventDefault();
    element.setSelectionRange(selectionStart - paste.back, selectionEnd + paste.ahead);
    // Unlike setRangeText, execCommand keeps the undo history.
    document.execCommand('insertText', false, paste.text);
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
      const top = (line - 1) * parseFloat(getComputedStyle(element).lineHeight);
      element.scrollTop = top - element.clientHeight * share_above_mark;
      if (error) element.focus();
    },
    unmark() {},
    focus: () => element.focus(),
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
  height = 0; // The editor's height before its latest change of size.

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
      const [start, end] = [from, to].map((position) => this.editor.indexFromPos(position));
      const paste = placedPaste(text.join('\n'), before, after, start < end);
      const range = [start - paste.back, end + paste.ahead].map((index) => this.editor.posFromIndex(index));
      change.update(...range, paste.text.split('\n'));
    });
    this.editor.on('change', (/** @type {unknown} */ _, /** @type {{ origin: string }} */ { origin }) => {
      this.unmark();
      if (!this.shown || origin === 'setValue') return;
      put(this.shown.file, this.editor.getValue());
      this.shown.handlers.changed();
    });
    new ResizeObserver(() => this.resized()).observe(this.element);
  }

  // A result takes room from the editor. The cursor's line stays in view if it was in view.
  resized() {
    const { editor } = this;
    const above = editor.cursorCoords(null, 'local').top - editor.getScrollInfo().top;
    const wasInView = above >= 0 && above < this.height;
    editor.refresh();
    if (wasInView) editor.scrollIntoView(null, cursor_margin_px);
    this.height = this.element.clientHeight;
  }

  focus() {
    this.editor.focus();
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
    this.height = this.element.clientHeight;
    this.editor.scrollTo(0, this.editor.heightAtLine(at, 'local') - this.height * share_above_mark);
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
