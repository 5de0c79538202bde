// A line between two panes, which the pointer and the arrow keys move. A double click puts it back.
// The browser remembers its position, as a percentage of its parent.
import { h } from '../view.mjs';

const percent_min = 20;
const percent_max = 85;
/** @type {Record<string, number>} */
const key_steps = { ArrowLeft: -3, ArrowUp: -3, ArrowRight: 3, ArrowDown: 3 };

/** @typedef {'vertical' | 'horizontal'} Orientation */

/**
 * Returns the stored position, which is empty until the learner has moved the divider.
 * @type {(orientation: Orientation) => string}
 */
export const dividerPosition = (orientation) => localStorage.getItem(`${orientation}-divider`) ?? '';

/** @type {(orientation: Orientation, label: string, redraw: () => void) => unknown} */
export function divider(orientation, label, redraw) {
  /** @type {(line: HTMLElement, point?: { x: number, y: number }) => number} */
  const percentAt = (line, point = line.getBoundingClientRect()) => {
    const { x, y, width, height } = (line.parentElement ?? line).getBoundingClientRect();
    return 100 * (orientation === 'vertical' ? (point.x - x) / width : (point.y - y) / height);
  };
  const keep = (/** @type {string} */ position) => {
    localStorage.setItem(`${orientation}-divider`, position);
    redraw();
  };
  const move = (/** @type {number} */ percent) => keep(`${Math.min(Math.max(percent, percent_min), percent_max)}%`);
  return h('div', {
    key: orientation,
    class: 'divider',
    role: 'separator',
    tabindex: 0,
    title: label,
    'aria-orientation': orientation,
    drawn: (/** @type {HTMLElement} */ line) => line.setAttribute('aria-valuenow', percentAt(line).toFixed()),
    ondblclick: () => keep(''),
    onpointerdown: (/** @type {PointerEvent & { target: HTMLElement }} */ event) => {
      event.preventDefault();
      event.target.setPointerCapture(event.pointerId);
    },
    onpointermove: (/** @type {PointerEvent & { target: HTMLElement }} */ { target, pointerId, x, y }) => {
      const grip = { x: x - target.offsetWidth / 2, y: y - target.offsetHeight / 2 };
      if (target.hasPointerCapture(pointerId)) move(percentAt(target, grip));
    },
    onkeydown: (/** @type {KeyboardEvent & { target: HTMLElement }} */ event) => {
      if (!(event.key in key_steps)) return;
      event.preventDefault();
      move(percentAt(event.target) + key_steps[event.key]);
    },
  });
}
