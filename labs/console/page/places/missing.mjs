// An address that names no place.
import { h } from '../view.mjs';

export default class MissingPlace {
  title = 'Not found';

  view() {
    return h(
      'main',
      { class: 'welcome' },
      h('h1', null, 'Not found'),
      h('p', null, 'The console has no page at ', h('code', null, location.pathname), '.'),
    );
  }
}
