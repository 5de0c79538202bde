// A Script describes an experiment: its layout, its texts, and what each stage does. guide.mjs runs it.

/**
 * @typedef {{ text: string, why: string, correct: boolean }} Choice
 * @typedef {Record<string, any>} Notes The values that the stages of this round have stored.
 * @typedef {{ facts: string, isAsPlanned: boolean }} Outcome A round's result. The prediction is
 *   marked as right or wrong only if the round went as planned.
 * @typedef {{ facts: string, isSolved: boolean }} TaskState
 */

/**
 * A stage has one of `act`, `order`, `until` and `result`. A scene is the notes, with what the page observes now.
 * @template Scene
 * @typedef {object} Stage
 * @property {(scene: Scene) => string | false} [awaits] Returns the text to show while the stage
 *   must wait, and false once it can begin.
 * @property {(scene: Scene) => string} [words]
 * @property {(scene: Scene) => string} [button] Returns the title of the button that runs `act`.
 * @property {(scene: Scene) => Promise<Notes | void>} [act]
 * @property {boolean} [isAutomatic] If true, `act` runs without a click, unless it has failed.
 * @property {string} [during] The text that is shown while `act` runs.
 * @property {(scene: Scene) => import('./requirements.mjs').Order | false} [order] Returns a
 *   command for a node. The stage ends when the node's state has changed.
 * @property {(scene: Scene) => Notes | false} [until] The stage ends when this returns notes.
 * @property {(scene: Scene) => Outcome} [result] Returns the result, which is shown beside the
 *   picture of this moment.
 */

/**
 * The first `result` follows the stage that decides the question, and reveals the answer. The last stage is a `result`.
 * @template Scene
 * @typedef {object} Round
 * @property {string} title
 * @property {string} [intro] A text that explains the round's first picture.
 * @property {string} question
 * @property {Choice[]} choices
 * @property {Stage<Scene>[]} stages
 * @property {number} [setup] The number of stages that run before the question is asked.
 * @property {(scene: Scene) => Notes | false} [watch] Runs during every stage, and returns notes
 *   that no single stage could take.
 * @property {(scene: Scene) => string | false} [interruption] Returns why the round cannot go on.
 *   The guide checks the nodes itself.
 */

/**
 * @template Scene
 * @typedef {object} Script
 * @property {string} id
 * @property {string} [layout] The layout of brokers that the experiment needs. Without one, any
 *   cluster will do.
 * @property {string} title
 * @property {string} intro
 * @property {import('./terms.mjs').Terms} [terms] The terms that are explained before the first
 *   round.
 * @property {Stage<Scene>} [opening] A stage with `until` that each round must pass first.
 * @property {Round<Scene>[]} rounds
 * @property {string[]} rules
 * @property {{ title: (scene: Scene) => string, text: string, check: (scene: Scene) => TaskState }} task
 */

/** @type {(text: string, why: string) => Choice} */
export const correct = (text, why) => ({ text, why, correct: true });
/** @type {(text: string, why: string) => Choice} */
export const wrong = (text, why) => ({ text, why, correct: false });
/** @type {(isAsPlanned: boolean, ...sentences: (string | false | null)[]) => Outcome} */
export const outcome = (isAsPlanned, ...sentences) => ({ isAsPlanned, facts: sentences.filter(Boolean).join(' ') });
/** @type {(facts: string) => TaskState} */
export const solved = (facts) => ({ facts, isSolved: true });
/** @type {(facts: string) => TaskState} */
export const notYet = (facts) => ({ facts, isSolved: false });
