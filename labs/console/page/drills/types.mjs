// The JSON of `./lab drill` (notes/manual/http_api.md). Texts may have code spans and links (text.mjs).

/**
 * @typedef {object} Listed
 * @property {string} name
 * @property {string} complaint
 * @property {string} title
 * @property {number} difficulty
 * @property {number} minutes
 * @property {boolean} passed
 * @property {boolean} ends_course
 */

/** @typedef {{ drills: Listed[], complaints: { id: string, title: string }[], running: string | null }} List */
/** @typedef {{ code: string, state: 'ok' | 'not-yet' | 'not-checked' | 'harmed', text: string }} Finding */
/** @typedef {{ verdict: 'passed' | 'not-yet' | 'harmed', headline: string, findings: Finding[], advice: string }} Check */
/** @typedef {{ name: string, state: 'running' | 'stopped' | 'crashed', about: string }} Service */
/** @typedef {{ id: string, title: string, text: string, commands: string[] }} Section */
/** @typedef {{ ago_s: number, failing: number, waiting: number }} Sample */

/**
 * Only a drill that is running or interrupted has the fields after `pending`.
 * @typedef {object} Status
 * @property {'none' | 'changing' | 'running' | 'interrupted'} state
 * @property {'start' | 'end'} [pending]
 * @property {string} name
 * @property {number} seed
 * @property {string} title
 * @property {string} ticket
 * @property {string} task
 * @property {string} complaint
 * @property {string[]} rules
 * @property {string[]} folded_rules
 * @property {boolean} ends_course
 * @property {string} folder
 * @property {string[]} metrics
 * @property {string[]} commands
 * @property {{ confirmed: number, failing: number, shipped: number, waiting: number }} numbers
 * @property {Sample[]} history
 * @property {Service[]} services
 * @property {string[]} hints
 * @property {number} hints_total
 * @property {Check | null} last_check
 * @property {boolean} review_open
 */
export {};
