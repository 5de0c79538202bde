// The console's server: labs/console. Errors are { error, next }: what is wrong, and what to do.
// An error of Kafka also has its name as `code`.
export class ApiError extends Error {
  constructor(message, next, status, code) {
    super(message);
    this.next = next;
    this.status = status;
    this.code = code;
  }
}

// The token leaves the address, and stays with this origin (labs/console/server/gate.h).
const address = new URL(location.href);
if (address.searchParams.has('token')) {
  localStorage.setItem('token', address.searchParams.get('token'));
  address.searchParams.delete('token');
  history.replaceState(null, '', address);
}

const storedToken = () => /^\w+$/.exec(localStorage.getItem('token') ?? '')?.[0];

export const retry_ms = 1000;
const disconnected = () => new ApiError('The console is not responding', undefined, 0);

// The response, once it begins to come.
async function ask(path, options) {
  let response;
  try {
    const token = storedToken();
    response = await fetch(path, { ...options,
                                   headers: { ...options.headers, ...token && { Authorization: `Bearer ${token}` } } });
  } catch {
    throw disconnected();
  }
  if (response.ok) return response;
  const isJson = response.headers.get('Content-Type')?.startsWith('application/json');
  const answer = isJson ? await response.json() : { error: await response.text() };
  throw new ApiError(answer.error || `The console returned status ${response.status}`, answer.next,
                     response.status, answer.code);
}

// A body whose connection breaks gives a TypeError.
export const json = (response) =>
  response.json().catch((error) => Promise.reject(error instanceof TypeError ? disconnected() : error));
const open = (path) => ask(path, { headers: { Accept: 'application/json' } });
export const get = (path) => open(path).then(json);
export const getText = (path) => ask(path, {}).then((response) => response.text());
export const getBlob = (path) => ask(path, {}).then((response) => response.blob());

// Saves a response as a file. A plain link could not send the token.
export async function download(path, name) {
  const href = URL.createObjectURL(await getBlob(path));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

export const send = (method, path, body, options = {}) =>
  ask(path, { ...options, method, headers: { 'Content-Type': 'application/json' },
              body: method === 'POST' ? JSON.stringify(body ?? {}) : undefined }).then(json);

export const upload = (path, file) =>
  ask(path, { method: 'POST', headers: { 'Content-Type': 'application/octet-stream' }, body: file });

// Names of topics and groups may hold anything that a path may not.
export const path = (...parts) => `/${parts.map(encodeURIComponent).join('/')}`;

// The address of a group's page, or with `outer` that of an endpoint. A browser drops the parts "." and
// ".." from a path, so the query names such a group.
export function groupPath(id, outer = [], inner = []) {
  return /^\.{0,2}$|\0/.test(id) ? `${path(...outer, 'groups', '-', ...inner)}?${new URLSearchParams({ id })}`
    : path(...outer, 'groups', id, ...inner);
}

// The server prints the run that the address names while the page is loaded: index.html starts this
// module first.
let early = {};

export function askEarly() {
  const id = /^\/run\/(?!latest$)([^/]+)/.exec(location.pathname)?.[1];
  if (id !== early.id) early = { id, response: id && open(`/api/runs/${id}`).catch(() => null) };
}
askEarly();

export async function openRun(id) {
  const response = id === early.id && early.response;
  early = {};
  return await response || open(path('api', 'runs', id));
}

// Messages from the server until stop() is called; connects again when the connection ends.
export function listen(where, { message, state }) {
  let socket;
  let timer;
  const connect = () => {
    const token = storedToken();  // a WebSocket takes no headers
    socket = new WebSocket(location.origin.replace(/^http/, 'ws') + where + (token ? `?token=${token}` : ''));
    socket.onopen = () => state?.(true);
    socket.onmessage = (event) => message(JSON.parse(event.data));
    socket.onclose = () => {
      state?.(false);
      timer = setTimeout(connect, retry_ms);
    };
  };
  connect();
  return () => {
    clearTimeout(timer);
    socket.onclose = null;
    socket.close();
  };
}
