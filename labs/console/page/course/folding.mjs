// A <details> that is open at first or not, and then stays as the reader leaves it. Another key is a
// new one.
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
