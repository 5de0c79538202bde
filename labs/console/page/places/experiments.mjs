// All guided experiments: /experiments.
import { ClusterState } from '../cluster/cluster_state.mjs';
import { isDone } from '../course/path.mjs';
import { experiments } from '../experiments/catalog.mjs';
import { missingComposeFile } from '../experiments/requirements.mjs';
import { sketchView } from '../experiments/sketch.mjs';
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

  // Only a console without ./lab needs the cluster's state. Otherwise, each experiment starts the
  // nodes that it needs.
  informed() {
    if (this.state.app.console.labs === false) this.state.refresh.now();
  }

  close() {
    this.state.close();
  }

  /** @type {(experiment: ReturnType<typeof experiments>[number], index: number) => unknown} */
  card({ id, address, layout, minutes, sketch, title, question, text }, index) {
    const file = missingComposeFile(this.state, layout);
    return h(
      'li',
      null,
      h(
        'a',
        { href: address },
        sketchView(sketch),
        h(
          'small',
          null,
          `${index + 1}. ${title} · ${t('{} min', minutes)}`,
          isDone(id) && h('span', { class: 'tag' }, `✓ ${t('done')}`),
        ),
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
        'ol',
        { class: 'ways-on ordered' },
        experiments().map((experiment, index) => this.card(experiment, index)),
      ),
    );
  }
}
