// Scene: what every picture knows about the cursor, and the selection of data by its time.
import { h } from '../view.mjs';

/**
 * @typedef {{ time_us: number }} Timed
 * @typedef {Timed & { frame: number, offset: number, key: string | null, value: string | null }} LogRecord
 * @typedef {{ name: string, short: string, isLab?: boolean }} Actor
 *
 * @typedef {object} Scene
 * @property {number} time The time at the cursor.
 * @property {number} until The time at which the time axis ends.
 * @property {number} width The picture's width in pixels.
 * @property {Set<number>} frames The frame numbers of the requests at the cursor.
 * @property {string[]} quoted The keys and values that the selected rule's failure names.
 * @property {{ frame: number, value: string }[]} wrong The records that this failure is about.
 * @property {(frame: number) => Actor | undefined} sender
 * @property {(frame: number) => void} go Moves the cursor to a request.
 * @property {(time: number) => number} place Returns a time's position on the time axis, from 0 to
 *   1.
 * @property {(place: number) => void} seek Moves the cursor to a position on the time axis.
 * @property {(time: number) => string} when
 */

/** @type {<T extends Timed>(list: T[], scene: Scene) => T[]} */
export const past = (list, { time }) => list.filter((each) => each.time_us <= time);

/** @type {<T extends Timed>(list: T[], scene: Scene) => T | undefined} */
export const latest = (list, { time }) => list.findLast((each) => each.time_us <= time);

/** @type {<T extends Timed>(event: T | undefined, scene: Scene) => T | undefined} */
export const ifPast = (event, { time }) => (event && event.time_us <= time ? event : undefined);

/** @type {(text: string) => string} */
const spaced = (text) => ` ${text.replace(/[\s:,]+/g, ' ').trim()} `;

/**
 * Whether the verdict quotes whole words of these texts.
 * @type {(texts: (string | null)[], scene: Scene) => boolean}
 */
export const isQuoted = (texts, { quoted }) => quoted.some((words) => spaced(texts.join(' ')).includes(spaced(words)));

/** @type {(record: LogRecord, scene: Scene) => boolean} */
export const isWrong = ({ frame, value }, { wrong }) =>
  wrong.some((record) => record.frame === frame && record.value === value);

/** @type {(value: string | null) => string} */
export const valueText = (value) => (value === null ? '(null)' : value || '(empty)');

/** @type {(...names: unknown[]) => string} */
export const classes = (...names) => names.filter(Boolean).join(' ');

/**
 * A button that moves the cursor to a request; plain text if there is none.
 * @type {(frame: number, scene: Scene, props: object, ...children: unknown[]) => object}
 */
export const frameLink = (frame, scene, props, ...children) =>
  frame ? h('button', { ...props, onclick: () => scene.go(frame) }, children) : h('span', props, children);
