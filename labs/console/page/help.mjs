// The keys, shown by "?".
import { t } from './labels.mjs';
import { tabs } from './pages.mjs';
import { h } from './view.mjs';

const byKey = () => tabs().filter(({ key }) => key).sort((a, b) => a.key.localeCompare(b.key));
const keys = () => [
  ['← →', t('one step back or forward')],
  ['Home End', t('the first or the last step; in a live recording, End follows it')],
  ['PgUp PgDn', t('ten steps back or forward')],
  ['r', t('show or hide routine requests')],
  ['/', t('search in the list or the messages')],
  ['g h', t('in a lab: grade it; show the next hint')],
  ['Ctrl-S Ctrl-Enter Esc', t('in the editor: save; save and grade; leave the editor')],
  [byKey().map(({ key }) => key).join(' '), byKey().map(({ name }) => name).join(', ')],
  ['d', t('light or dark')],
  ['Tab Enter', t('go to the next link or button; activate it')],
  ['?', t('this list')],
];

export function helpDialog(close) {
  const show = (dialog) => { if (!dialog.open) dialog.showModal(); };
  return h('dialog', { class: 'help', 'aria-label': t('Keyboard'), drawn: show, onclose: close },
    h('h2', null, t('Keyboard')),
    h('dl', null, keys().map(([names, does]) => [
      h('dt', null, names.split(' ').map((name) => [h('kbd', null, name), ' '])),
      h('dd', null, does)])),
    h('form', { method: 'dialog' }, h('button', { class: 'plain' }, t('Close'))));
}
