// Guide: leads through the rounds of an experiment. Each round asks for a prediction, runs its stages,
// and then explains the result. The progress survives a reload of the tab.
//
// An experiment is a Script: its layout, its texts, and what each stage does. All checks of the cluster are
// here and in requirements.mjs. A round begins with all nodes running, and expects a node to be down only
// after a stage has said so. Any other change, from whatever source, interrupts the round.
import { t, withCode } from '../labels.mjs';
import { copyable } from '../parts/copyable.mjs';
import { question } from '../parts/question.mjs';
import { h } from '../view.mjs';
import { experiments, markDone } from './catalog.mjs';
import {
  conditionsAfter,
  differenceFrom,
  isDone,
  layoutStep,
  orderStep,
  preparationStep,
  silenceStep,
} from './requirements.mjs';

/**
 * @typedef {{ words: string, button?: string, act?: () => unknown, command?: string, isInstant?: boolean }} Step
 *   without `act`, the learner waits, or types the command; an instant `act` changes only the progress
 * @typedef {{ text: string, why: string, correct: boolean }} Choice
 * @typedef {Record<string, any>} Notes what the stages of this round have noted
 * @typedef {object} Progress
 * @property {boolean} isRunning
 * @property {number} round
 * @property {number | null} [prediction] null if the learner skipped the question
 * @property {string[]} results
 * @property {Notes} notes the guide's own are `stage`, `expected`, `order` and `interruption`
 */

/**
 * A stage has one of `act`, `order` and `until`. A scene is the notes, with what the page observes now.
 * @template Scene
 * @typedef {object} Stage
 * @property {(scene: Scene) => string | false} [awaits] what has to happen first, until it has
 * @property {(scene: Scene) => string} words
 * @property {(scene: Scene) => string} [button] of `act`
 * @property {(scene: Scene) => Promise<Notes | void>} [act]
 * @property {string} [during] the words while `act` runs
 * @property {(scene: Scene) => string} [terminal] the command that does the same as `act`
 * @property {(scene: Scene) => import('./requirements.mjs').Order | false} [order] ends when the node's state has changed
 * @property {(scene: Scene) => Notes | false} [until] ends when it returns notes
 */

/**
 * @template Scene
 * @typedef {object} Round
 * @property {string} title
 * @property {string} question
 * @property {Choice[]} choices
 * @property {Stage<Scene>[]} stages
 * @property {number} [setup] so many of the stages come before the question
 * @property {(scene: Scene) => string} result
 * @property {(scene: Scene) => Notes | false} [watch] notes what no single stage sees
 * @property {(scene: Scene) => string | false} [interruption] why the round cannot go on, apart from the nodes
 */

/**
 * @template Scene
 * @typedef {object} Script
 * @property {string} id
 * @property {string} [layout] without one, any cluster will do
 * @property {string} title
 * @property {string} intro
 * @property {string} conclusion
 * @property {Stage<Scene>} [opening] an `until` that each round passes first
 * @property {Round<Scene>[]} rounds
 */

/**
 * @typedef {object} Host the page of the experiment
 * @property {() => Script<any>} script in the reader's language
 * @property {import('../cluster/cluster_state.mjs').ClusterState} state
 * @property {() => object} observe its part of the scene
 * @property {() => boolean} [isBlind] its newest request for that has failed
 * @property {() => void} [onAct] before an action
 * @property {() => unknown} [refresh] after an action, before the guide looks again
 * @property {(round: any, scene: any) => void} [onResult]
 * @property {() => unknown} onLeave stops what the current round has started
 */

/** @type {Progress} */
const untouched = { isRunning: false, round: 0, prediction: undefined, results: [], notes: {} };

/** @type {(text: string, why: string) => Choice} */
export const correct = (text, why) => ({ text, why, correct: true });
/** @type {(text: string, why: string) => Choice} */
export const wrong = (text, why) => ({ text, why, correct: false });
export const unexpected = () => t('The round took another course than planned.');

export class Guide {
  /** @type {Step | undefined} what is shown while an action runs */
  taken;

  /** @param {Host} host */
  constructor(host) {
    this.app = host.state.app;
    this.host = host;
    /** @type {Progress} */
    this.progress = { ...untouched, ...JSON.parse(sessionStorage.getItem(this.script.id) ?? '{}') };
  }

  get script() {
    return this.host.script();
  }

  /** @returns {Step | undefined} */
  get obstacle() {
    return layoutStep(this.host.state, this.script.layout, () => this.begin());
  }

  get isRunning() {
    const { isRunning, round } = this.progress;
    return isRunning && round < this.script.rounds.length && !this.obstacle;
  }

  /** @param {Partial<Progress>} changes */
  save(changes) {
    sessionStorage.setItem(this.script.id, JSON.stringify(Object.assign(this.progress, changes)));
    this.app.redraw();
  }

  /** @param {Notes} notes */
  note(notes) {
    this.save({ notes: { ...this.progress.notes, ...notes } });
  }

  begin() {
    this.save({ ...untouched, isRunning: true });
  }

  get scene() {
    return { ...this.progress.notes, ...this.host.observe() };
  }

  /** @returns {Stage<any> | undefined} the one whose step is on the screen */
  get stage() {
    const { round, prediction, notes } = this.progress;
    const isShown = this.isRunning && !notes.interruption && (prediction !== undefined || this.isSettingUp);
    return isShown ? this.script.rounds[round].stages[notes.stage] : undefined;
  }

  get isSettingUp() {
    const { round, notes } = this.progress;
    return (notes.stage ?? 0) < (this.script.rounds[round].setup ?? 0);
  }

  /** @param {Notes | void} notes */
  advance(notes) {
    this.note({ ...notes, stage: (this.progress.notes.stage ?? -1) + 1, order: undefined });
  }

  /** @returns {Step} */
  openingStep() {
    const { state } = this.host;
    const { layout, opening } = this.script;
    const preparation = silenceStep(state, layout) ?? (layout ? preparationStep(state) : undefined);
    if (preparation) return preparation;
    const notes = opening?.until?.(this.scene);
    if (opening && !notes) return { words: opening.words(this.scene) };
    this.advance(notes || {});
    return this.nextStep();
  }

  /** @type {(interruption: string) => Step} */
  interruptedStep(interruption) {
    const again = () => this.save({ notes: {} });
    if (this.progress.notes.stage === 0) {
      again(); // nothing has been done yet
      return { words: interruption };
    }
    if (!this.progress.notes.interruption) this.note({ interruption });
    const words = `${interruption} ${t('The round did not plan that, so its result would not answer the question.')}`;
    return { words, button: t('Repeat the round'), act: again, isInstant: true };
  }

  /** @returns {Step} */
  nextStep() {
    const { state } = this.host;
    const { layout, rounds } = this.script;
    const round = rounds[this.progress.round];
    const { stage: index, expected = {}, order: noted, interruption } = this.progress.notes;
    if (this.host.isBlind?.()) return silenceStep(state, layout) ?? { words: t('Loading the experiment …') };
    if (index === undefined) return this.openingStep();
    if (interruption) return this.interruptedStep(interruption);
    const watched = round.watch?.(this.scene);
    if (watched) this.note(watched);
    const { scene } = this;
    const stage = round.stages[index];
    if (!stage) {
      const result = round.result(scene);
      this.host.onResult?.(round, scene);
      this.save({ results: [...this.progress.results, result] });
      if (this.progress.results.length === rounds.length) markDone(this.script.id);
      return { words: result };
    }
    // The order is noted at once: after a kill, another node is the leader.
    const order = noted ?? (stage.order?.(scene) || undefined);
    if (order && !noted) this.note({ order });
    const difference = (layout && differenceFrom(state, expected, order)) || round.interruption?.(scene);
    if (difference) return this.interruptedStep(difference);
    const notes = order && isDone(state, order) ? { expected: conditionsAfter(order, expected) } : stage.until?.(scene);
    if (!notes) return silenceStep(state, layout) ?? this.stepOf(stage, scene, order);
    this.advance(notes);
    return this.nextStep();
  }

  /** @type {(stage: Stage<any>, scene: object, order?: import('./requirements.mjs').Order) => Step} */
  stepOf({ awaits, words, button, act, during }, scene, order) {
    const awaited = awaits?.(scene);
    if (awaited) return { words: awaited };
    if (order) return orderStep(this.host.state, order, words(scene));
    if (!act) return { words: words(scene) };
    return {
      words: words(scene),
      button: button?.(scene),
      act: async () => {
        if (during) this.taken = { words: during };
        this.advance(await act(scene));
      },
    };
  }

  // The guide makes its next check only with a state from after the action.
  /** @param {Step} step */
  async take({ words, act }) {
    this.taken = { words };
    this.host.onAct?.();
    this.app.redraw();
    await this.app.try(async () => act?.());
    await Promise.all([this.host.state.refresh.now(), this.host.refresh?.()]);
    this.taken = undefined;
    this.app.redraw();
  }

  // The button is never `disabled`, so that it keeps the keyboard's focus between steps.
  /** @type {(step: Step, ...more: unknown[]) => unknown} */
  stepView(step, ...more) {
    const isOff = Boolean(this.taken) || !step.act;
    const onclick = () => isOff || (step.isInstant ? step.act?.() : this.take(step));
    return [
      h(
        'p',
        { key: 'step', class: 'next-step' },
        !step.command &&
          h(
            'button',
            { key: 'next', class: 'plain strong', 'aria-disabled': `${isOff}`, onclick },
            step.button ?? t('Wait …'),
          ),
        more,
        h('span', { key: 'words', role: 'status' }, withCode(step.words)),
      ),
      step.command && copyable(step.command),
    ];
  }

  roundView() {
    const { id, rounds } = this.script;
    const { round, prediction, results } = this.progress;
    const { question: text, choices } = rounds[round];
    const revealed = results.length > round;
    if (this.isSettingUp || (prediction === undefined && this.taken))
      return this.stepView(this.taken ?? this.nextStep());
    if (prediction !== undefined && !revealed) {
      return [
        h(
          'p',
          { class: 'soft' },
          withCode(text),
          prediction !== null && [` ${t('Your prediction:')} `, h('b', null, withCode(choices[prediction].text))],
        ),
        this.stepView(this.taken ?? this.nextStep()),
      ];
    }
    const choose = (/** @type {number | null} */ index) => this.save({ prediction: index });
    const asked =
      prediction === null
        ? h('p', null, withCode(choices.find((choice) => choice.correct)?.why ?? ''))
        : question(
            { id: `${id}-${round}`, kind: 'predict', text, choices, chosen: prediction ?? null, revealed },
            { choose },
          );
    if (!revealed) return [asked, h('button', { class: 'link', onclick: () => choose(null) }, t('Skip the question'))];
    const isLast = round + 1 === rounds.length;
    const act = () => {
      this.host.onAct?.();
      this.save({ isRunning: !isLast, round: round + 1, prediction: undefined, notes: {} });
    };
    const repeat = () => this.save({ results: results.slice(0, round), notes: {} });
    return [
      asked,
      this.stepView(
        {
          words: t('In your run, {}', results[round]),
          button: isLast ? t('Finish') : t('Next round'),
          act,
          isInstant: true,
        },
        h('button', { class: 'plain', onclick: repeat }, t('Repeat the round')),
      ),
    ];
  }

  runningView() {
    const { rounds } = this.script;
    const { round } = this.progress;
    const leave = () => {
      this.save({ isRunning: false });
      this.host.onLeave();
    };
    return [
      h(
        'h2',
        null,
        t('Round {} of {}: {}', round + 1, rounds.length, rounds[round].title),
        h('button', { class: 'aside', onclick: leave }, t('Leave the experiment')),
      ),
      this.roundView(),
    ];
  }

  // Before and after the rounds.
  /** @param {unknown} link */
  summaryView(link) {
    const { title, intro, conclusion, rounds } = this.script;
    const results = this.progress.results.slice(0, rounds.length);
    /** @type {(result: string, index: number) => unknown} */
    const row = (result, index) => h('li', null, h('b', null, rounds[index].title), ': ', withCode(result));
    return [
      h('h2', null, title, link),
      results.length > 0 && h('ol', null, results.map(row)),
      this.stepView(
        this.obstacle ?? {
          words: results.length === rounds.length ? conclusion : intro,
          button: results.length > 0 ? t('Start over') : t('Start the experiment'),
          act: () => this.begin(),
          isInstant: true,
        },
      ),
      results.length === rounds.length && this.waysOn(),
    ];
  }

  waysOn() {
    const all = experiments();
    const at = all.findIndex(({ id }) => id === this.script.id);
    const { note, lab } = all[at];
    return h(
      'p',
      { class: 'ways' },
      this.app.console.labs !== false && [
        h('a', { href: `/notes/${note}.md` }, t('Read the note')),
        h('a', { href: `/lab/${lab}` }, t('Open lab {}', lab)),
      ],
      at + 1 < all.length && h('a', { href: all[at + 1].address }, `${t('Next experiment')} →`),
    );
  }

  /** @param {unknown} [link] beside the title, while no round runs */
  view(link) {
    return h(
      'section',
      { key: 'experiment', class: 'experiment', 'aria-label': t('Experiment') },
      this.isRunning ? this.runningView() : this.summaryView(link),
    );
  }
}
