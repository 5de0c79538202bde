// ACLs: /acls. Who may do what, as the cluster lists it.
import { get } from '../api.mjs';
import { LongList } from '../parts/long_list.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const columns = [
  ['Principal', ''],
  ['Permission', ''],
  ['Operation', ''],
  ['Resource', ''],
  ['Pattern', ''],
  ['Name', 'wide'],
  ['From host', ''],
];

/**
 * @typedef {Record<'principal' | 'permission' | 'operation' | 'resource_type' | 'pattern_type' | 'resource_name' | 'host', string>} Acl
 * @typedef {{ redraw: () => void, waiting: (text: string) => unknown, doubt?: string }} App
 */

/** @type {(acl: Acl) => unknown[]} */
const cellsOf = (acl) => [
  acl.principal,
  acl.permission === 'DENY' ? h('b', { class: 'bad' }, '✕ DENY') : acl.permission,
  acl.operation,
  acl.resource_type,
  acl.pattern_type,
  acl.resource_name,
  acl.host,
];

export default class AclsPlace {
  title = 'ACLs';
  layout = 'of-list';
  /** @type {{ authorizer: boolean, acls: Acl[] } | null} */
  answer = null;

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    this.list = new LongList(app.redraw);
    this.refresh = new Refresh(app, async () => {
      this.answer = await get('/api/acls');
      app.redraw();
    });
    this.ready = this.refresh.now();
  }

  close() {
    this.refresh.stop();
  }

  view() {
    if (!this.answer) return this.app.waiting('Loading the ACLs …');
    const { authorizer, acls } = this.answer;
    return h(
      'main',
      { class: 'list-place' },
      h('h1', null, 'ACLs', authorizer && h('small', null, `${acls.length}`)),
      acls.length > 0
        ? this.list.view('ACLs', columns, acls, cellsOf)
        : h(
            'p',
            { class: 'soft' },
            this.app.doubt ??
              (authorizer
                ? ['No ACLs yet. ', h('code', null, 'kafka-acls.sh --add'), ' adds one.']
                : [
                    'This cluster has no authorizer, so every client may do everything. ',
                    h('code', null, 'authorizer.class.name'),
                    ' turns one on.',
                  ]),
          ),
    );
  }
}
