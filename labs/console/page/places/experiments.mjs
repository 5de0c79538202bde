// All guided experiments: /experiments.
import { ClusterState } from '../cluster/cluster_state.mjs';
import { experiments } from '../experiments/catalog.mjs';
import { missingComposeFile } from '../experiments/requirements.mjs';
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

export default class ExperimentsPlace {
  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.state = new ClusterState(app);
    this.informed();
  }

  get title() {
    return t('Experiments');
  }

  // With the labs, each experiment starts the nodes that it needs.
  informed() {
    if (this.state.app.console.labs === false) this.state.refresh.now();
  }

  close() {
    this.state.close();
  }

  /** @param {ReturnType<typeof experiments>[number]} experiment */
  card({ address, layout, title, question, text }) {
    const file = missingComposeFile(this.state, layout);
    return h(
      'li',
      null,
      h(
        'a',
        { href: address },
        h('small', null, title),
        h('h2', null, question),
        h('p', null, text),
        file && h('p', null, withCode(t('It cannot run on this cluster. It needs `{}`.', file))),
        h('b', null, `${file ? t('See how to start it') : t('Open the experiment')} →`),
      ),
    );
  }

  view() {
    return h(
      'main',
      { class: 'welcome' },
      h('h1', null, this.title),
      h(
        'p',
        { class: 'lead' },
        t('Predict what Kafka will do, and then watch real brokers and clients do it. You write no code.'),
      ),
      h(
        'ul',
        { class: 'ways-on' },
        experiments().map((experiment) => this.card(experiment)),
      ),
    );
  }
}
