// Where to look for a drill's cause. The blue button leads to the evidence first, and only then to the check.
import { t, withCode } from '../labels.mjs';
import { copyable } from '../parts/copyable.mjs';
import { h } from '../view.mjs';
import { method_note } from './text.mjs';

/** @typedef {import('./types.mjs').Status} Status */

/** @type {Record<string, string | undefined>} The service whose log shows the symptom of each complaint. */
const service_of_complaint = { 'checkout-fails': 'checkout', 'checkout-slow': 'checkout', 'not-shipped': 'shipping' };

/** @type {(status: Status, evidence: string) => string} */
const keyOf = ({ name, seed }, evidence) => `drill ${name} ${seed} ${evidence}`;

/** @type {(status: Status, evidence: 'log' | 'cluster') => void} */
const noteLook = (status, evidence) => sessionStorage.setItem(keyOf(status, evidence), 'seen');

// Returns the blue button to the evidence that the learner has not seen yet, if there is any.
/** @type {(status: Status, services: import('./services.mjs').Services) => unknown} */
export function nextLook(status, services) {
  if (status.last_check) return undefined;
  const service = service_of_complaint[status.complaint];
  if (service && services.isOpen(service, 'logs')) noteLook(status, 'log');
  if (service && !sessionStorage.getItem(keyOf(status, 'log'))) {
    const onclick = () => services.toggle(service, 'logs');
    return h('button', { key: 'log', class: 'plain strong', onclick }, t('Read the log of {}', service));
  }
  const link = { key: 'cluster', class: 'plain strong', href: '/cluster', onclick: () => noteLook(status, 'cluster') };
  return !sessionStorage.getItem(keyOf(status, 'cluster')) && h('a', link, t('Look at the cluster'));
}

/** @type {(status: Status) => unknown} */
export function toolsView(status) {
  const { commands, folder, metrics } = status;
  return h(
    'section',
    { key: 'tools', class: 'drill-tools' },
    h('h2', null, t('Where to look')),
    h(
      'p',
      { class: 'drill-actions' },
      h('a', { href: '/cluster', onclick: () => noteLook(status, 'cluster') }, t('Cluster')),
      h('a', { href: '/t' }, t('Topics')),
      h('a', { href: '/groups' }, t('Groups')),
      h('a', { href: method_note }, t('How to find a cause')),
    ),
    h(
      'p',
      null,
      t(
        'On the Cluster page, a node is a Kafka server. The nodes are also the voters of the quorum, which elects one of them as the active controller. That controller fences a broker that no longer responds: it removes the broker from each ISR. A partition is under-replicated while its ISR lacks a replica.',
      ),
    ),
    h('p', { class: 'soft' }, t("In a terminal, Kafka's own tools work, too:")),
    copyable(commands.join('\n')),
    h(
      'p',
      { class: 'soft' },
      withCode(t('Each node has its `server.properties` and its `server.log` in a directory under `{}`.', folder)),
    ),
    h(
      'p',
      { class: 'soft' },
      t('The nodes serve their metrics here:'),
      metrics.map((address) => [' ', h('code', null, address)]),
    ),
  );
}
