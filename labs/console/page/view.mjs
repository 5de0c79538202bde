// A small view library. h() describes an element, draw() changes the document until it agrees with
// the description. Text is only ever written as text: whatever a record or a client id holds, it never
// becomes markup.
//
//   h('button', { class: 'link', onclick: open }, 'Open')
//
// Properties: `key` keeps an element when its place in a list changes, and is never a translated text; `style` is an object; `drawn`
// is called with the element after each drawing; on... are handlers; the rest are attributes. The same
// description as before is not looked at again: who keeps a long one saves its drawing.
//
// A form belongs to the person who fills it in:
//
// - A child without a key is known by its place in the call of h(), in which a child that is not shown
//   counts, too. So an element keeps its text and its focus when another one appears before it.
// - A field with oninput or onchange shows the `value` or `checked` of its description. Any other field
//   takes them only until the person changes it.
// - If a button's onclick, a form's onsubmit or a field's onchange returns a promise, the control is
//   busy until that settles. A busy button is off, and a double click counts once.
// - Enter submits a form. In a text area, Ctrl+Enter does.
const svg = 'http://www.w3.org/2000/svg';
const live_properties = new Set(['value', 'checked', 'open', 'disabled', 'selected']);
const none = {};

export function h(tag, props, ...children) {
  const view = { tag, props: props ?? none, children: [], places: [] };
  addChildren(view, children, '', '');
  return view;
}

// Returns views that share no element with those of another scope.
export const scoped = (scope, ...views) => Object.assign(views, { scope });

// A place is the path of indexes through the nested lists, without its last zeros. So a child that
// becomes the first one of a list keeps its element.
function addChildren(view, children, path, scope) {
  children.forEach((child, index) => {
    if (Array.isArray(child)) addChildren(view, child, `${path}.${index}`, child.scope ?? scope);
    else if (isShown(child)) {
      const key = child.props?.key ?? (child.tag === 'option' ? child.props.value : undefined);
      const place = key !== undefined ? `#${key}` : index > 0 ? `${path}.${index}` : path.replace(/(\.0)+$/, '');
      view.children.push(child);
      view.places.push(scope + place);
    }
  });
}

const isShown = (child) => child !== null && child !== undefined && typeof child !== 'boolean';

export function draw(root, view) {
  const hooks = [];
  drawChildren(root, h('body', null, view), hooks);
  for (const [hook, element] of hooks) hook(element);
}

function drawChildren(parent, { children, places }, hooks) {
  const before = parent.drawnChildren ?? [];
  const unused = new Map(before.map((child) => [child.place, child]));
  const after = children.map((view, index) => {
    const place = places[index];
    const old = unused.get(place);
    if (!old || old.view.tag !== view.tag) return { view, place, node: create(view, parent, hooks) };
    unused.delete(place);
    update(old, view, hooks);
    return { view, place, node: old.node };
  });
  const kept = new Set(after.map((child) => child.node));
  for (const child of before) if (!kept.has(child.node)) child.node.remove();
  after.forEach(({ node }, index) => {
    if (parent.childNodes[index] === node) return;
    // An element that moves loses the focus, so the others move around it.
    if (node.contains(document.activeElement)) while (parent.childNodes[index] !== node) node.after(parent.childNodes[index]);
    else parent.insertBefore(node, parent.childNodes[index] ?? null);
  });
  parent.drawnChildren = after;
}

function create(view, parent, hooks) {
  if (view.tag === undefined) return document.createTextNode(view);
  const isSvg = view.tag === 'svg' || (parent.namespaceURI === svg);
  const node = isSvg ? document.createElementNS(svg, view.tag) : document.createElement(view.tag);
  drawChildren(node, view, hooks);
  setProperties(node, none, view.props, hooks);
  return node;
}

function update(old, view, hooks) {
  if (old.view === view) return;
  if (view.tag === undefined) {
    if (old.node.data !== String(view)) old.node.data = view;
    return;
  }
  drawChildren(old.node, view, hooks);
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
  if (name.startsWith('on')) node[name] = value && name in controls && node.matches(controls[name]) ? awaited(value) : value ?? null;
  else if (name === 'style') setStyle(node.style, before ?? none, value ?? none);
  else if (name === 'defaultChecked' || name === 'defaultValue') node[name] = value;
  else if (name === 'aria-disabled') showBusy(Object.assign(node, { drawnDisabled: value }));
  else if (live_properties.has(name) && name in node) {
    if (node[name] !== value && !isPersons(node, name, before)) node[name] = value ?? '';
  } else setAttribute(node, name, value);
}

function setAttribute(node, name, value) {
  if (value === undefined || value === null || value === false) node.removeAttribute(name);
  else node.setAttribute(name, value === true ? '' : value);
}

// Whether the property holds the person's input, which a drawing must not replace.
function isPersons(node, name, before) {
  const field = name === 'selected' ? node.parentNode : node;
  if (before === undefined || name === 'disabled' || !field?.matches(controls.onchange)) return false;
  return field.oninput || field.onchange ? busy.has(field) : `${node[name]}` !== `${before}`;
}

function setStyle(style, before, after) {
  for (const name in before) if (!(name in after)) style.removeProperty(name);
  for (const name in after) {
    if (before[name] !== after[name]) style.setProperty(name, after[name]);
  }
}

// The controls whose handlers can make them busy.
const controls = { onclick: 'button', onsubmit: 'form', onchange: 'input, select, textarea' };
const busy = new Set();
let hasClickBegunWork = false;

export const isBusy = () => busy.size > 0;
const submitButtonOf = (form) => [...form.elements].find(({ type }) => type === 'submit');

function showBusy(element) {
  setAttribute(element, 'aria-busy', busy.has(element) && 'true');
  setAttribute(element, 'aria-disabled', busy.has(element) ? 'true' : element.drawnDisabled);
}

const awaited = (handler) => async (event) => {
  const { currentTarget: control, type } = event;
  if (type === 'submit') event.preventDefault();
  const button = type === 'submit' ? event.submitter ?? submitButtonOf(control) : type === 'click' && control;
  if (button && busy.has(button)) return;
  const work = handler(event);
  if (!(work instanceof Promise)) return;
  const mark = (isOn) => {
    busy[isOn ? 'add' : 'delete'](button || control);
    if (button) showBusy(button);
    onChange();
  };
  hasClickBegunWork = Boolean(button);
  mark(true);
  await work.finally(() => mark(false));
};

// The second click of a double click can come after the response, and can hit another element.
addEventListener('click', (event) => {
  if (event.detail === 1) hasClickBegunWork = false;
  if (event.detail < 2 || !hasClickBegunWork) return;
  event.preventDefault();
  event.stopPropagation();
}, true);

// Browsers submit a form on Enter only from some kinds of fields, and again while the key is held.
addEventListener('keydown', (event) => {
  const { target: field, key, ctrlKey, metaKey, repeat, isComposing, defaultPrevented } = event;
  if (key !== 'Enter' || isComposing || defaultPrevented || !field.form?.onsubmit) return;
  if (!field.matches(ctrlKey || metaKey ? controls.onchange : 'input:not([type=file]), select')) return;
  event.preventDefault();
  const button = submitButtonOf(field.form);
  if (!repeat && !button?.disabled) field.form.requestSubmit(button);
});

// The sizes of elements that drawings depend on. `drawn: measured('strip')` watches an element,
// sizeOf('strip') is its size at the last drawing.
const sizes = new Map();
const watched = new WeakMap();
const unknown = { width: 0, height: 0 };
let onChange = () => {};

const observer = new ResizeObserver((entries) => {
  if (entries.map(({ target }) => target.isConnected && note(watched.get(target), target)).includes(true)) onChange();
});

function note(name, { clientWidth: width, clientHeight: height }) {
  const before = sizeOf(name);
  if (before.width === width && before.height === height) return false;
  sizes.set(name, { width, height });
  return true;
}

export const sizeOf = (name) => sizes.get(name) ?? unknown;
// The callback runs when a size has changed, or when a control begins or ceases to be busy.
export const whenStale = (callback) => { onChange = callback; };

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
