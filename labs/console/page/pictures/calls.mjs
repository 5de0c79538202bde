// Orders and their calls: which are unpaid, and whether the committed offset has passed one of them.
import { plural, t } from '../labels.mjs';
import { h } from '../view.mjs';
import { classes, frameLink, ifPast, latest, past } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').Timed & { frame: number }} Request
 * @typedef {import('./scene.mjs').LogRecord & { calls: (Request & { answered_us: number | null,
 *   abandoned_us: number | null })[], paid: Request | null }} Order
 * @typedef {{ topic: string, records: Order[], commits: (Request & { offset: number })[],
 *   signals: { time_us: number, name: string }[] }} Calls
 */

const signs = { waiting: '○', open: '●', answered: '◐', paid: '✓' };

/** @type {(order: Order, scene: Scene) => keyof typeof signs} */
function stateOf({ calls, paid }, scene) {
  if (paid && ifPast(paid, scene)) return 'paid';
  const call = latest(calls, scene);
  if (!call || (call.abandoned_us ?? Infinity) < scene.time) return 'waiting';
  return (call.answered_us ?? Infinity) <= scene.time ? 'answered' : 'open';
}

const stateNames = () => ({
  waiting: t('waits'),
  open: t('call is open'),
  answered: t('answered, no receipt yet'),
  paid: t('paid'),
});

/** @type {(order: Order, committed: number, scene: Scene) => object} */
function card(order, committed, scene) {
  const state = stateOf(order, scene);
  const calls = past(order.calls, scene);
  const label = `${order.offset}, ${order.key}, ${order.value}: ${stateNames()[state]}`;
  // A crash may repeat calls, so only an order that the verdict names shows its value and its repeats.
  const isNamed = scene.quoted.includes(order.value ?? '');
  const repeats = isNamed && calls.length > 1 && `${plural('{} call', '{} calls', calls.length)} `;
  return frameLink(
    (calls.at(-1) ?? order).frame,
    scene,
    {
      class: classes(`is-${state}`, order.offset < committed && 'committed', isNamed && 'quoted'),
      'aria-label': label,
      title: label,
    },
    h('small', null, order.offset, h('b', null, repeats, signs[state])),
    h('span', null, order.key, isNamed && ` · ${order.value}`),
  );
}

/** @type {(picture: Calls, heading: string, scene: Scene) => object[]} */
function ordersAt({ records, commits }, heading, scene) {
  const committed = latest(commits, scene)?.offset ?? 0;
  const orders = past(records, scene);
  const passed = orders.filter((order) => order.offset < committed && stateOf(order, scene) !== 'paid');
  return [
    h('h2', null, heading, h('small', null, committed ? t('committed offset: {}', committed) : t('no commit yet'))),
    h(
      'div',
      { class: 'orders' },
      records.map((order) => (orders.includes(order) ? card(order, committed, scene) : h('span'))),
    ),
    h(
      'p',
      { class: 'bad' },
      passed.length > 0 &&
        t(
          'Unpaid below the committed offset, so a restart skips them: {}',
          passed.map(({ offset }) => offset).join(', '),
        ),
    ),
  ];
}

/** @type {(signal: string) => string} */
const momentOf = (signal) =>
  signal === 'SIGKILL' ? t('Earlier, when the grader killed the program') : t('Earlier, at {}', signal);

/** @type {(picture: Calls, scene: Scene) => unknown} */
export function calls(picture, scene) {
  const names = stateNames();
  return [
    ordersAt(picture, picture.topic, scene),
    h(
      'p',
      { class: 'legend' },
      Object.entries(signs).map(([state, sign]) =>
        h('span', null, `${sign} ${names[/** @type {keyof typeof signs} */ (state)]}`),
      ),
      h('span', { class: 'committed' }, t('below the committed offset')),
      h('span', { class: 'skipped' }, t('unpaid below it')),
    ),
    past(picture.signals, scene).map(({ time_us: time, name }) =>
      ordersAt(picture, momentOf(name), { ...scene, time }),
    ),
  ];
}
