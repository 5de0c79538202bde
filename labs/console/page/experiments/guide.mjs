// Guide: leads through the rounds of an experiment (script.mjs). Each round asks for a prediction, runs its
// stages, and explains the result. The progress survives a reload of the tab. guide_view.mjs draws it.
//
// All checks of the cluster are here and in requirements.mjs. A round begins with all nodes running, and expects
// a node to be down only after a stage has said so. Any other change, from whatever source, interrupts the round.
import { markDone } from '../course/path.mjs';
import { t } from '../labels.mjs';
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
 * @typedef {import('./script.mjs').Notes} Notes
 * @typedef {import('./script.mjs').Stage<any>} Stage
 * @typedef {{ words: string, button?: string, act?: () => unknown, command?: string, isInstant?: boolean,
 *             isBlocked?: boolean }} Step
 *   What the guide shows next. Without `act`, the learner waits, types `command`, or does what the
 *   words of a blocked step say. An instant `act` changes only the progress.
 * @typedef {import('./script.mjs').Outcome & { moment: any }} Finding A round's result, with the
 *   moment that its picture shows.
 * @typedef {object} Progress
 * @property {boolean} isRunning
 * @property {boolean} isFinished
 * @property {number} round
 * @property {number | null} [prediction] The index of the learner's choice, or null if the question
 *   was skipped.
 * @property {Notes} notes The round's state. The guide itself writes `stage`, `expected`, `order`,
 *   `interruption`, `finding` and `hasActed`.
 */

/**
 * @typedef {object} Host The page that shows the experiment.
 * @property {() => import('./script.mjs').Script<any>} script Returns the script in the reader's
 *   language.
 * @property {import('../cluster/cluster_state.mjs').ClusterState} state
 * @property {() => object} observe Returns what the page observes now, which becomes a part of the
 *   scene.
 * @property {(scene: any) => unknown} capture Returns the plain data that the page needs to draw
 *   this moment again.
 * @property {() => boolean} [isBlind] Whether the page's newest request for the scene has failed.
 * @property {() => void} [onAct] Called before an action.
 * @property {() => unknown} [refresh] Reloads the page's data after an action, before the guide's
 *   next check.
 * @property {() => unknown} [onFinish] Called after the last round, to prepare the final task.
 * @property {() => unknown} onLeave Stops what the current round has started.
 */

/** @type {Progress} */
const untouched = { isRunning: false, isFinished: false, round: 0, prediction: undefined, notes: {} };

export class Guide {
  /** @type {Step | undefined} The step that is shown while its action runs. */
  taken;
  hasActionFailed = false;

  /** @param {Host} host */
  constructor(host) {
    this.app = host.state.app;
    this.host = host;
    this.storageKey = `${this.script.id}-progress`;
    /** @type {Progress} */
    this.progress = { ...untouched, ...JSON.parse(sessionStorage.getItem(this.storageKey) ?? '{}') };
  }

  get script() {
    return this.host.script();
  }

  get round() {
    return this.script.rounds[this.progress.round];
  }

  /** @returns {Step | undefined} */
  get obstacle() {
    return layoutStep(this.host.state, this.script.layout, () => this.reset());
  }

  get isRunning() {
    return this.progress.isRunning && Boolean(this.round) && !this.obstacle;
  }

  get scene() {
    return { ...this.progress.notes, ...this.host.observe() };
  }

  /** @returns {Finding | undefined} The result that is on the screen. */
  get finding() {
    return this.isRunning ? this.progress.notes.finding : undefined;
  }

  // Whether the current stage is the result that answers the round's question.
  get isAtAnswer() {
    return this.progress.notes.stage === this.round.stages.findIndex(({ result }) => result);
  }

  /** @param {Partial<Progress>} changes */
  save(changes) {
    sessionStorage.setItem(this.storageKey, JSON.stringify(Object.assign(this.progress, changes)));
    this.app.redraw();
  }

  /** @param {Notes} notes */
  note(notes) {
    this.save({ notes: { ...this.progress.notes, ...notes } });
  }

  reset() {
    this.save(untouched);
  }

  begin() {
    this.save({ ...untouched, isRunning: true });
  }

  repeat() {
    this.host.onAct?.();
    this.save({ notes: {} });
  }

  leave() {
    this.reset();
    this.host.onLeave();
  }

  /** @param {Notes | void} notes */
  advance(notes) {
    this.note({ ...notes, stage: (this.progress.notes.stage ?? -1) + 1, order: undefined, finding: undefined });
  }

  /**
   * @returns {Step | undefined} The step to show, or undefined while the question waits for a
   *   prediction.
   */
  nextStep() {
    const { state } = this.host;
    const { layout } = this.script;
    const { round } = this;
    const { stage: index, expected = {}, order: noted, interruption, finding } = this.progress.notes;
    if (finding) return this.stepAfter(finding);
    if (this.host.isBlind?.()) return silenceStep(state, layout) ?? { words: t('Loading the experiment …') };
    if (index === undefined) return this.openingStep();
    if (interruption) return this.interruptedStep(interruption);
    const watched = round.watch?.(this.scene);
    if (watched) this.note(watched);
    const { scene } = this;
    const stage = round.stages[index];
    const isAsking = this.progress.prediction === undefined && index >= (round.setup ?? 0);
    // The command for a node is stored at once, because after a kill another node is the leader.
    const order = isAsking ? undefined : (noted ?? (stage.order?.(scene) || undefined));
    if (order && !noted) this.note({ order });
    const difference = (layout && differenceFrom(state, expected, order)) || round.interruption?.(scene);
    if (difference) return this.interruptedStep(difference);
    if (isAsking) return undefined;
    if (stage.result) return this.conclude(stage.result(scene));
    const notes = order && isDone(state, order) ? { expected: conditionsAfter(order, expected) } : stage.until?.(scene);
    if (!notes) return silenceStep(state, layout) ?? this.stepOf(stage, scene, order);
    this.advance(order ? { ...notes, hasActed: true } : notes);
    return this.nextStep();
  }

  /** @returns {Step | undefined} */
  openingStep() {
    const { state } = this.host;
    const { layout, opening } = this.script;
    const preparation = silenceStep(state, layout) ?? (layout ? preparationStep(state) : undefined);
    if (preparation) return preparation;
    const notes = opening?.until?.(this.scene);
    if (opening && !notes) return { words: opening.words?.(this.scene) ?? '' };
    this.advance(notes || {});
    return this.nextStep();
  }

  /** @type {(interruption: string) => Step} */
  interruptedStep(interruption) {
    if (this.progress.notes.stage === 0) {
      this.repeat(); // The round has done nothing yet, so it restarts without asking.
      return { words: interruption };
    }
    if (!this.progress.notes.interruption) this.note({ interruption });
    const words = `${interruption} ${t('The round did not plan that, so its result would not answer the question.')}`;
    return { words, button: t('Repeat the round'), act: () => this.repeat(), isInstant: true };
  }

  /** @type {(stage: Stage, scene: object, order?: import('./requirements.mjs').Order) => Step} */
  stepOf({ awaits, words: wordsFor, button, act, during, isAutomatic }, scene, order) {
    const awaited = awaits?.(scene);
    if (awaited) return { words: awaited };
    const words = wordsFor?.(scene) ?? '';
    if (order) return orderStep(this.host.state, order, words);
    if (!act) return { words };
    const step = {
      words,
      button: button?.(scene),
      act: async () => {
        if (during) this.taken = { words: during };
        this.advance({ ...(await act(scene)), hasActed: !isAutomatic });
      },
    };
    if (!isAutomatic || this.hasActionFailed) return step;
    this.take(step);
    return { words };
  }

  get isAtLastStage() {
    return this.progress.notes.stage + 1 === this.round.stages.length;
  }

  get isAtLastRound() {
    return this.progress.round + 1 === this.script.rounds.length;
  }

  /** @type {(outcome: import('./script.mjs').Outcome) => Step} */
  conclude(outcome) {
    const finding = { ...outcome, moment: this.host.capture(this.scene) };
    this.note({ finding });
    if (this.isAtLastStage && this.isAtLastRound) this.app.try(() => markDone(this.script.id));
    return this.stepAfter(finding);
  }

  /** @type {(finding: Finding) => Step} */
  stepAfter({ facts }) {
    const words = t('In your run, {}', facts);
    if (this.isAtLastStage && this.isAtLastRound) {
      const finish = () => {
        this.save({ ...untouched, isFinished: true });
        return this.host.onFinish?.();
      };
      return { words, button: t('Finish'), act: finish };
    }
    const act = () => {
      this.host.onAct?.();
      if (this.isAtLastStage) this.save({ round: this.progress.round + 1, prediction: undefined, notes: {} });
      else this.advance();
    };
    return { words, button: this.isAtLastStage ? t('Next round') : t('See what follows'), act, isInstant: true };
  }

  // Runs a step's action, and then reloads, so that the guide's next check sees the action's
  // effect.
  /** @param {Step} step */
  async take({ words, act }) {
    this.taken = { words };
    this.host.onAct?.();
    this.app.redraw();
    this.hasActionFailed = !(await this.app.try(async () => {
      await act?.();
      return true;
    }));
    await Promise.all([this.host.state.refresh.now(), this.host.refresh?.()]);
    this.taken = undefined;
    this.app.redraw();
  }
}
