// A <details> element that starts as `isOpen` says, and then stays as the reader leaves it. A new
// key creates a new element.
import { h } from '../view.mjs';

/** @type {WeakSet<Element>} */
const seen = new WeakSet();

/** @type {(props: { key: string, class: string }, isOpen: boolean, ...children: unknown[]) => unknown} */
export const folding = (props, isOpen, ...children) =>
  h(
    'details',
    {
      ...props,
      drawn: (/** @type {HTMLDetailsElement} */ element) => {
        if (!seen.has(element)) element.open = isOpen;
        seen.add(element);
      },
    },
    children,
  );
