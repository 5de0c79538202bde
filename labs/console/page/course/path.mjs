// The paths through the course (labs/chapters.toml): which steps are done, and where each blue button leads.
// The server stores the progress. The browser also remembers experiments, because a console under Compose
// or with --read-only stores nothing; a console that can store them takes them over.
import { get, send } from '../api.mjs';
import { experiments } from '../experiments/catalog.mjs';
import { missingComposeFile } from '../experiments/requirements.mjs';
import { preferredLanguage, t } from '../labels.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {{ kind: 'experiment' | 'lab' | 'drill' | 'search', id: string, title: string, part: string,
 *             address: string, minutes: number, done: boolean, on_path?: boolean }} Step
 * @typedef {{ id: string, title: string, goal: string, steps: Step[] }} Path
 * @typedef {{ path: string, steps: Step[], paths: Path[], ahead: Step[], experiments: Record<string, boolean>,
 *             starter?: string, starters?: { id: string, name: string }[] }} Position
 * @typedef {{ address: string, words: string }} Way
 */

/** @type {Position | undefined} */
let position;
/** @type {import('../place.mjs').App & { banner?: import('../cluster/banner.mjs').ClusterBanner } | undefined} */
let app;
let turn = 0; // of the newest request

/** @type {(id: string) => boolean} */
const isRemembered = (id) => localStorage.getItem(id) === 'done';

/** @type {(id: string) => boolean} */
export const isDone = (id) => isRemembered(id) || Boolean(position?.experiments[id]);

// Under Compose, the console cannot start the nodes that an experiment needs.
/** @type {(step: Step) => boolean} */
const canRun = ({ id }) =>
  !app?.banner || !missingComposeFile(app.banner.state, experiments().find((one) => one.id === id)?.layout);

// Only a lab's title comes translated.
/** @type {(step: Step) => Step} */
const asShown = (step) => ({
  ...step,
  title: step.kind === 'lab' ? step.title : t(step.title),
  part: t(step.part),
  done: step.done || isDone(step.id),
});

/** @type {(steps: Step[]) => Step[]} */
const shownSteps = (steps) => steps.filter(canRun).map(asShown);

// The learner's position, with the steps of their path. It is undefined until the server has answered.
export const loadedPath = () => position && { ...position, steps: shownSteps(position.steps) };

// Returns all paths: the learner's own, and then those that follow it.
/** @type {() => Path[]} */
export function allPaths() {
  const paths = (position?.paths ?? []).map(({ id, title, goal, steps }) => ({
    id,
    title: t(title),
    goal: t(goal),
    steps: shownSteps(steps),
  }));
  const own = paths.findIndex(({ id }) => id === position?.path);
  return [...paths.slice(own), ...paths.slice(0, own)];
}

// Returns the next step of the learner's path. The server orders the steps, and this function only skips
// those that are done or impossible in this browser alone.
/** @type {(ahead?: Step[]) => Step | undefined} */
export const nextStep = (ahead = position?.ahead ?? []) => shownSteps(ahead).find((step) => step.on_path && !step.done);

/** @type {(shown: import('../place.mjs').App) => Promise<void>} */
async function fetchPath(shown) {
  const own = ++turn;
  const lang = preferredLanguage();
  /** @type {Position} */
  let newest = await get(`/api/path?${new URLSearchParams({ lang })}`);
  const { labs, why_no_grading: whyNotStored } = shown.console;
  if (labs && !whyNotStored) {
    const unstored = Object.keys(newest.experiments).filter((id) => isRemembered(id) && !newest.experiments[id]);
    for (const done of unstored) newest = await send('POST', '/api/path', { done, lang });
  }
  if (own === turn) position = newest;
  shown.redraw();
}

/** @type {(shown: import('../place.mjs').App) => Promise<void>} */
export async function loadPath(shown) {
  app = shown;
  await shown.try(() => fetchPath(shown), loadPath);
}

/** @type {(id: string) => Promise<void>} */
export async function markDone(id) {
  localStorage.setItem(id, 'done');
  if (app) await loadPath(app);
}

/** @type {(starter: string) => Promise<void>} */
export async function chooseStarter(starter) {
  await app?.try(() => send('POST', '/api/path', { starter }));
  if (app) await loadPath(app);
}

// Returns a button that makes this the learner's path, and opens its first open step. In a console that
// stores nothing, it only opens the step.
/** @type {(path: Path, words: string) => unknown} */
export function takePathButton({ id, steps }, words) {
  const address = steps.find(({ done }) => !done)?.address ?? '/course/end';
  const onclick = () => {
    const shown = app;
    return shown?.try(async () => {
      if (!shown.console.why_no_grading) await send('POST', '/api/path', { path: id });
      await fetchPath(shown);
      await shown.go(address);
    });
  };
  return h('button', { key: `take-${id}`, class: 'plain strong', onclick }, words);
}

/** @type {(step: Step) => string} */
export const kindOf = ({ kind, id }) =>
  ({ experiment: t('Experiment'), lab: t('Lab {}', id), drill: t('Drill'), search: t('Fault search') })[kind];

/** @type {(next?: Step) => Way} */
export function wayTo(next) {
  if (!next) return { address: '/course/end', words: t('See what you can do now →') };
  const { kind, id, title, address } = next;
  return { address, words: kind === 'lab' ? t('Next: lab {}, {} →', id, title) : t('Next: {} →', title) };
}

/** @type {(way: Way) => unknown} */
const onwardButton = ({ address, words }) => h('a', { key: 'onward', class: 'plain strong', href: address }, words);

// After a step that is no lab. A finished path leads to its last page, which offers the other paths.
/** @type {(id: string) => unknown} */
export const onwardFrom = (id) =>
  position && onwardButton(wayTo(nextStep(position.ahead.filter((step) => step.id !== id))));

// After a pass.
/** @type {(lab: import('./types.mjs').Lab) => unknown[]} */
export const onward = ({ id, ahead }) => [
  onwardButton(wayTo(nextStep(ahead))),
  h('a', { class: 'plain', href: `/lab/${id}/solutions` }, t('Compare with the solutions')),
];

// An address with a query, such as /cluster?experiment, is a step only with that query.
/** @type {(step: Step) => boolean} */
function isShown({ address }) {
  const [place, query] = address.split('?');
  const isPlace = location.pathname === place || location.pathname.startsWith(`${place}/`);
  return isPlace && (!query || new URLSearchParams(location.search).has(query));
}

// In the header of a step's page: one mark for each step.
export function pathProgress() {
  const steps = loadedPath()?.steps ?? [];
  // The drills of the learner's choice share one page.
  const open = steps.findIndex((step) => isShown(step) && !step.done);
  const at = open >= 0 ? open : steps.findLastIndex(isShown);
  return (
    at >= 0 &&
    h(
      'a',
      { key: 'path', class: 'path-progress', href: '/course', title: t('See the whole course') },
      h(
        'span',
        { 'aria-hidden': 'true' },
        steps.map(({ done }, index) => h('i', { class: index === at ? 'current' : done ? 'done' : '' })),
      ),
      t('{} of {}', at + 1, steps.length),
    )
  );
}
