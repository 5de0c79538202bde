// The last page of the learner's path: /course/end. It says what they can do after the steps that are done, and
// offers the other paths.
import { allPaths, loadedPath, nextStep, takePathButton } from '../course/path.mjs';
import { deeper, pathCards } from '../course/path_cards.mjs';
import { t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

/** @type {() => Record<string, string>} by the id of the step that teaches it */
const skills = () => ({
  'start-experiment': t('Send a message to a topic, and read it again.'),
  'partitions-experiment': t('Say which partition gets a record, and where a group goes on reading.'),
  '01': t('Create a topic, and write and read its records from a program.'),
  '02': t('Write a producer that checks each delivery, and a consumer that commits its offsets.'),
  '04': t('Keep the records of one key in order.'),
  'delivery-experiment': t('Explain how a crash loses or repeats a record.'),
  'group-experiment': t('Predict how a group shares partitions when a consumer joins or dies.'),
  10: t('Write consumers that share the work, and take over from one that has died.'),
  'leader-experiment': t('Say which acknowledged records are lost when a leader dies.'),
  13: t('Choose `acks` and `min.insync.replicas` so that no acknowledged record is lost.'),
  'drill-porto': t('Find the cause of a complaint on a running cluster, and repair it without losing an order.'),

  '07': t('Count a record as stored only when the broker has acknowledged it.'),
  '08': t('Let a producer retry without duplicating or reordering its records.'),
  11: t('Place a commit so that a crash loses no record, or so that it repeats none.'),
  21: t('Retry a failing record later, and set it aside without holding up the others.'),
  30: t('Make slow calls in parallel, and commit only the work that is finished.'),
  12: t('Write results and commit offsets in one transaction.'),
  31: t('Restore the state of a partition when it moves to another instance.'),
  'fault-search': t('Search a service for the bugs that only a fault reveals.'),

  '03': t('Set up listeners, so that clients reach a broker from inside and outside a container network.'),
  'retention-experiment': t('Say when retention or compaction removes a record.'),
  '06': t('Configure a topic to keep a week of records, or the latest record of each key.'),
  25: t('Replace a broker and restart a cluster while clients keep writing.'),
  'quorum-experiment': t('Explain which controller becomes the next leader of the quorum.'),
  15: t('Find out which controller leads, and say what still works without a majority.'),
  14: t('Decide for each topic whether it should lose records or wait when its last in-sync replica dies.'),
  17: t('Find out why a consumer lags, and let it catch up.'),
  'second-drill': t('Trace an unfamiliar complaint to its cause, and repair it without losing an order.'),
});

export default class CourseEnd {
  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
  }

  get title() {
    return t('What you can do now');
  }

  // Leads back to an open step, or on to the next open path, or else to the list of everything.
  /** @type {(others: import('../course/path.mjs').Path[], hasLabs: boolean) => unknown} */
  onward(others, hasLabs) {
    const next = nextStep();
    if (next) return h('a', { class: 'plain strong', href: next.address }, t('Continue: {} →', next.title));
    const open = others.find(({ steps }) => steps.some(({ done }) => !done));
    if (open) return takePathButton(open, t('Next path: {} →', open.title));
    const [href, words] = hasLabs ? ['/labs', t('All labs')] : ['/experiments', t('All experiments')];
    return h('a', { class: 'plain strong', href }, `${words} →`);
  }

  view() {
    const steps = loadedPath()?.steps;
    if (!steps) return this.app.waiting(t('Loading the course …'));
    const hasLabs = this.app.console.labs !== false;
    const [own, ...others] = allPaths();
    const finished = steps.filter(({ done }) => done);
    const isFinished = Boolean(own) && finished.length === steps.length;
    return h(
      'main',
      { class: 'welcome path' },
      h(
        'div',
        { class: 'path-head' },
        h('h1', null, isFinished ? t('You have finished “{}”', own.title) : this.title),
        this.onward(others, hasLabs),
      ),
      isFinished && h('h2', null, this.title),
      h(
        'ul',
        { class: 'skills', 'aria-label': this.title },
        finished.filter(({ id }) => id in skills()).map(({ id }) => h('li', null, withCode(skills()[id]))),
      ),
      own && finished.length === 0 && h('p', { class: 'lead' }, t('Each step that you finish adds a line here.')),
      pathCards(others),
      !hasLabs && [
        h('h2', null, t('What to take next')),
        h(
          'p',
          { class: 'lead' },
          withCode(
            t(
              'This console has no labs. For those, run `docker compose down`, and then `docker compose -f compose/workbench.yml up` in the directory of kraftlab.',
            ),
          ),
        ),
      ],
      deeper(hasLabs),
    );
  }
}
