// LiveTimeline: the quorum's steps from the live recording, and the reader's cursor in them.
import { get } from '../api.mjs';
import { t } from '../labels.mjs';
import { lastElectionIn } from '../model/quorum.mjs';
import { clock, moment } from '../model/text.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';
import { sentenceOf } from './picture.mjs';

/** @typedef {import('../model/quorum.mjs').Step} Step */

const every_ms = 400;
const steps_max = 400;
// The server may still reorder steps this recent (labs/console/live/live_quorum.h).
const unsettled_us = 10_000_000;

export class LiveTimeline {
  /**
   * The current picture, which is undefined until the console has responded.
   * @type {import('../model/quorum.mjs').Picture | null | undefined}
   */
  now;
  /** @type {Step[]} */
  steps = [];
  /** @type {number | null} The time of the step at the cursor, or null for the present. */
  cursor = null;
  clock_us = 0; // The console's clock at its last response.
  settled_us = 0; // The steps before this time are final.
  from_us = 0; // The cursor can reach only the steps after this time.
  /** @type {Promise<unknown>} */
  queue = Promise.resolve();

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
    // Requests take turns, so that an older state never replaces a newer one.
    const load = () => this.load();
    this.refresh = new Refresh(app, () => (this.queue = this.queue.then(load, load)), every_ms);
    this.ready = this.refresh.now();
  }

  close() {
    this.refresh.stop();
  }

  async load() {
    const from = this.settled_us;
    // If the request fails, the next one loads all steps, because another console may respond.
    this.settled_us = 0;
    const { now, steps, clock_us: clock = 0 } = await get(`/api/quorum?from=${from}`);
    this.settled_us = Math.max((now?.time_us ?? 0) - unsettled_us, 0);
    this.clock_us = clock;
    this.steps = [...this.steps.filter(({ time_us: time }) => time < from), ...steps].slice(-steps_max);
    this.now = now;
    this.app.redraw();
  }

  get shown() {
    return this.steps.filter(({ time_us: time }) => time > this.from_us);
  }

  get step() {
    return this.shown.find(({ time_us: time }) => time === this.cursor);
  }

  /** @param {Step} [step] */
  seek(step) {
    this.cursor = step?.time_us ?? null;
    this.app.redraw();
  }

  // Moves the cursor by that many steps. The present comes after the last step.
  /** @param {number} by */
  move(by) {
    const { shown, step } = this;
    this.seek(shown[Math.max((step ? shown.indexOf(step) : shown.length) + by, 0)]);
  }

  /** @param {string} key */
  key(key) {
    if (key === 'ArrowLeft' || key === 'ArrowRight') this.move(key === 'ArrowLeft' ? -1 : 1);
    else if (key === 'End' && this.step) this.seek();
    else return false;
    return true;
  }

  // The buttons are never `disabled`, so that they keep the keyboard's focus.
  controls() {
    const { shown, step } = this;
    if (shown.length === 0) return undefined;
    const election = shown[lastElectionIn(shown)];
    /** @type {(words: string, isOff: boolean, act: () => void) => unknown} */
    const button = (words, isOff, act) =>
      h('button', { class: 'plain', 'aria-disabled': `${isOff}`, onclick: () => isOff || act() }, words);
    return h(
      'div',
      { class: 'quorum-controls', role: 'group', 'aria-label': t('Steps of the quorum') },
      h(
        'span',
        { class: step ? 'past' : 'soft' },
        step
          ? t('step {} of {}, at {}', shown.indexOf(step) + 1, shown.length, moment(step.time_us / 1000))
          : `● ${t('live')}`,
      ),
      button(t('Replay the election'), !election, () => this.seek(election)),
      button(t('← Back'), step === shown[0], () => this.move(-1)),
      button(t('Forward →'), !step, () => this.move(1)),
      button(t('Now'), !step, () => this.seek()),
    );
  }

  list() {
    const { shown, step } = this;
    const reveal = (/** @type {HTMLElement} */ list) => {
      const wanted = `${step?.time_us} ${step ? '' : shown.length} ${list.clientHeight}`;
      if (list.dataset.revealed === wanted) return;
      list.dataset.revealed = wanted;
      const item = list.querySelector('[aria-current]')?.parentElement;
      list.scrollTop = item ? item.offsetTop - list.clientHeight / 2 : list.scrollHeight;
    };
    return h(
      'ol',
      { class: 'quorum-steps', 'aria-label': t('What happened'), drawn: reveal },
      shown.map((each) =>
        h(
          'li',
          { key: each.time_us },
          h(
            'button',
            { 'aria-current': each === step && 'step', onclick: () => this.seek(each) },
            h('time', null, clock(each.time_us / 1000)),
            h('span', null, sentenceOf(each)),
          ),
        ),
      ),
    );
  }
}
