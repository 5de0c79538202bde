// The page for an unknown address.
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

export default class MissingPlace {
  get title() {
    return t('Not found');
  }

  view() {
    return h(
      'main',
      { class: 'welcome' },
      h('h1', null, this.title),
      h('p', null, withCode(t('The console has no page at `{}`.', location.pathname))),
    );
  }
}
