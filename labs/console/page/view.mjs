// A small view library. h() describes an element, draw() changes the document until it agrees with
// the description. Text is only ever written as text: whatever a record or a client id holds, it never
// becomes markup.
//
//   h('button', { class: 'link', onclick: open }, 'Open')
//
// Properties: `key` keeps an element when its place in a list changes; `style` is an object; `drawn`
// is called with the element after each drawing; on... are handlers; the rest are attributes. The same
// description as before is not looked at again: who keeps a long one saves its drawing.
const svg = 'http://www.w3.org/2000/svg';
const live_properties = new Set(['value', 'checked', 'open', 'disabled', 'selected']);
const none = {};

export function h(tag, props, ...children) {
  return { tag, props: props ?? none, children: children.flat(Infinity).filter(isShown) };
}

const isShown = (child) => child !== null && child !== undefined && typeof child !== 'boolean';

export function draw(root, view) {
  const hooks = [];
  drawChildren(root, [view].flat(Infinity).filter(isShown), hooks);
  for (const [hook, element] of hooks) hook(element);
}

function drawChildren(parent, views, hooks) {
  const before = parent.drawnChildren ?? [];
  const keyed = new Map();
  const rest = [];
  for (const child of before) {
    if (child.view.props?.key !== undefined) keyed.set(child.view.props.key, child);
    else rest.push(child);
  }
  let next = 0;
  const after = views.map((view) => {
    const key = view.props?.key;
    const old = key === undefined ? rest[next++] : keyed.get(key);
    if (!old || old.view.tag !== view.tag) return { view, node: create(view, parent, hooks) };
    update(old, view, hooks);
    return { view, node: old.node };
  });
  const kept = new Set(after.map((child) => child.node));
  for (const child of before) if (!kept.has(child.node)) child.node.remove();
  after.forEach(({ node }, place) => {
    if (parent.childNodes[place] !== node) parent.insertBefore(node, parent.childNodes[place] ?? null);
  });
  parent.drawnChildren = after;
}

function create(view, parent, hooks) {
  if (view.tag === undefined) return document.createTextNode(view);
  const isSvg = view.tag === 'svg' || (parent.namespaceURI === svg);
  const node = isSvg ? document.createElementNS(svg, view.tag) : document.createElement(view.tag);
  drawChildren(node, view.children, hooks);
  setProperties(node, none, view.props, hooks);
  return node;
}

function update(old, view, hooks) {
  if (old.view === view) return;
  if (view.tag === undefined) {
    if (old.node.data !== String(view)) old.node.data = view;
    return;
  }
  drawChildren(old.node, view.children, hooks);
  setProperties(old.node, old.view.props, view.props, hooks);
}

function setProperties(node, before, after, hooks) {
  for (const name in before) if (!(name in after)) setProperty(node, name, before[name], undefined);
  for (const name in after) {
    if (name === 'drawn') hooks.push([after.drawn, node]);
    else if (before[name] !== after[name] || live_properties.has(name)) {
      setProperty(node, name, before[name], after[name]);
    }
  }
}

function setProperty(node, name, before, value) {
  if (name === 'key' || name === 'drawn') return;
  if (name.startsWith('on')) node[name] = value ?? null;
  else if (name === 'style') setStyle(node.style, before ?? none, value ?? none);
  else if (name === 'defaultChecked') node.defaultChecked = value;
  else if (live_properties.has(name) && name in node) {
    if (node[name] !== value) node[name] = value ?? '';
  } else if (value === undefined || value === null || value === false) node.removeAttribute(name);
  else node.setAttribute(name, value === true ? '' : value);
}

function setStyle(style, before, after) {
  for (const name in before) if (!(name in after)) style.removeProperty(name);
  for (const name in after) {
    if (before[name] !== after[name]) style.setProperty(name, after[name]);
  }
}

// The sizes of elements that drawings depend on. `drawn: measured('strip')` watches an element,
// sizeOf('strip') is its size at the last drawing.
const sizes = new Map();
const watched = new WeakMap();
const unknown = { width: 0, height: 0 };
let onChange = () => {};

const observer = new ResizeObserver((entries) => {
  if (entries.map(({ target }) => note(watched.get(target), target)).includes(true)) onChange();
});

function note(name, { clientWidth: width, clientHeight: height }) {
  const before = sizeOf(name);
  if (before.width === width && before.height === height) return false;
  sizes.set(name, { width, height });
  return true;
}

export const sizeOf = (name) => sizes.get(name) ?? unknown;
export const whenSizesChange = (callback) => { onChange = callback; };

export const measured = (name) => (element) => {
  if (watched.get(element) === name) return;
  watched.set(element, name);
  observer.observe(element);
  if (note(name, element)) onChange();
};

// The styles of lists and forms come with the first place that needs them.
let styles;

export function styled(module) {
  styles ??= new Promise((done) => {
    const link = document.createElement('link');
    Object.assign(link, { rel: 'stylesheet', href: '/places.css', onload: done, onerror: done });
    document.head.append(link);
  });
  return styles.then(() => module);
}
