// A Script describes an experiment: its layout, its texts, and what each stage does. guide.mjs runs it.

/**
 * @typedef {{ text: string, why: string, correct: boolean }} Choice
 * @typedef {Record<string, any>} Notes what the stages of this round have noted
 * @typedef {{ facts: string, isAsPlanned: boolean }} Outcome a prediction is marked only if the round went as planned
 * @typedef {{ facts: string, isSolved: boolean }} TaskState
 */

/**
 * A stage has one of `act`, `order`, `until` and `result`. A scene is the notes, with what the page observes now.
 * @template Scene
 * @typedef {object} Stage
 * @property {(scene: Scene) => string | false} [awaits] what has to happen first, until it has
 * @property {(scene: Scene) => string} [words]
 * @property {(scene: Scene) => string} [button] of `act`
 * @property {(scene: Scene) => Promise<Notes | void>} [act]
 * @property {boolean} [isAutomatic] `act` needs no click, unless it has failed
 * @property {string} [during] the words while `act` runs
 * @property {(scene: Scene) => import('./requirements.mjs').Order | false} [order] ends when the node's state has changed
 * @property {(scene: Scene) => Notes | false} [until] ends when it returns notes
 * @property {(scene: Scene) => Outcome} [result] is shown beside the picture of this moment
 */

/**
 * The first `result` follows the stage that decides the question, and reveals the answer. The last stage is a `result`.
 * @template Scene
 * @typedef {object} Round
 * @property {string} title
 * @property {string} [intro] explains the first picture
 * @property {string} question
 * @property {Choice[]} choices
 * @property {Stage<Scene>[]} stages
 * @property {number} [setup] so many of the stages come before the question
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
 * @property {import('./terms.mjs').Terms} [terms] come before the first round
 * @property {Stage<Scene>} [opening] an `until` that each round passes first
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
