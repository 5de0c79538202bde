// A note or a page of the manual: /notes/topic.md.
import { readArticle } from '../course/article.mjs';
import { CoursePlace } from '../course/course_place.mjs';
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../course/types.mjs').Text} Text */

/** @extends {CoursePlace<Text>} */
export default class NotePlace extends CoursePlace {
  title = 'Notes';
  /** @type {unknown} */
  article = undefined;

  /**
   * @param {import('../course/types.mjs').App} app
   * @param {string[]} parts
   */
  constructor(app, parts) {
    super(app, '/api/notes', { text: parts.join('/') });
  }

  /** @param {Text} answer */
  loaded({ text, texts }) {
    const { title, heading, body } = readArticle(text.html, { path: text.path, texts });
    this.title = title;
    this.article = h('article', { class: 'article', lang: text.language }, heading, body);
  }

  about() {
    return this.busyLab();
  }

  view() {
    if (!this.answer) return this.waiting('Reading the note …');
    const lab = sessionStorage.getItem('lab');
    return this.main(
      h(
        'div',
        { class: 'note-page' },
        h(
          'div',
          { class: 'title-row' },
          h(
            'span',
            { class: 'ways' },
            lab && h('a', { href: `/lab/${lab}` }, t('← Lab {}', lab)),
            h('a', { href: '/notes/README.md' }, t('All notes')),
          ),
          this.languageChoice(),
        ),
        this.article,
      ),
    );
  }
}
