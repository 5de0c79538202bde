// What the scripts of the experiments on one log have in common.
import { t } from '../labels.mjs';
import { notYet } from './script.mjs';

/**
 * @typedef {import('./log_actions.mjs').Scene & Record<string, any>} Scene
 * @typedef {import('./log_actions.mjs').Action} Action
 * @typedef {import('../model/log_cells.mjs').Log} Log
 * @typedef {import('./script.mjs').Stage<Scene>} Stage
 * @typedef {import('./script.mjs').Round<Scene>} Round
 * @typedef {import('./script.mjs').TaskState} TaskState
 * @typedef {object} Own
 * @property {string} heading
 * @property {boolean} [cleansUp] If true, the page keeps asking the broker to check retention and
 *   compaction.
 * @property {Action} playground Creates the topic for the task, and for the learner's own ideas.
 * @property {{ key: string, value: string }} typed The initial text of the key and value fields.
 * @property {(typed: { key: string, value: string }) => [string, Action][]} buttons Returns the
 *   titles and actions of the buttons for the playground's topic.
 * @typedef {import('./script.mjs').Script<Scene> & Own} LogScript
 */

/** @type {(words: string, button: string, action: Action) => Stage} */
export const step = (words, button, action) => ({
  words: () => words,
  button: () => button,
  act: ({ perform }) => perform(action),
});

// A round's first stage, which creates the topic without a click, so that the first screen has a
// picture.
/** @type {(action: Action) => Stage} */
export const preparing = (action) => ({
  ...step(t('The round gets a new topic.'), t('Create the topic'), action),
  isAutomatic: true,
});

/** @type {(words: string, until: Stage['until']) => Stage} */
export const waiting = (words, until) => ({ words: () => words, until });

/**
 * Parses records from strings of the form "key value" or "key value hours".
 * @type {(...pairs: string[]) => import('./log_actions.mjs').Written[]}
 */
export const records = (...pairs) =>
  pairs.map((pair) => {
    const [key, value, hours] = pair.split(' ');
    return { key, value, ...(hours && { hours: Number(hours) }) };
  });

/** @type {(log: Log) => number} */
const offsetsIn = ({ partitions }) => partitions.reduce((sum, { end }) => sum + end, 0);

// Returns how something else has changed the round's topics, or false. A broker may report one of
// the round's own changes late, so only a change that the round never made counts.
/** @type {(scene: Scene) => string | false} */
function interruption({ stage, topic, topic_id: id, log, shipments, shipped, planned }) {
  if (stage === 0) return false;
  if (log?.topic_id !== id) return t('The topic `{}` has been deleted.', topic);
  if (shipments && !shipped) return t('The topic `{}` has been deleted.', shipments);
  if (log.partitions.some(({ leader }) => leader < 0)) return t('A partition has no leader.');
  if (offsetsIn(log) > planned.offsets) return t('Something else has written to `{}`.', topic);
  if (shipments && offsetsIn(shipped) > planned.shipments) return t('Something else has written to `{}`.', shipments);
  if (log.partitions.length > planned.partitions) return t('Something else has added partitions to `{}`.', topic);
  const setting = Object.entries(log.config ?? {}).find(([name, value]) => value !== `${planned.config[name]}`);
  if (setting) return t('Something else has set `{}`.', setting.join('='));
  const cut = [log, shipped].find((one) => one?.partitions.some(({ start }) => start > 0));
  if (cut && !planned.config['retention.ms']) return t('Something else has deleted records of `{}`.', cut.name);
  const moved = log.groups.find(
    ({ id: group, offsets }) => group.startsWith('try-') && offsets[0] !== planned.commits[group]?.[0],
  );
  return moved !== undefined && t('Something else has committed an offset for `{}`.', moved.id);
}

/** @type {(...rounds: Round[]) => Round[]} */
export const onOneLog = (...rounds) => rounds.map((round) => ({ ...round, interruption }));

/**
 * Defines the final task. `check` runs only if the page has the task's topics, with all their
 * records.
 * @type {(title: string, text: string, check: (scene: Scene) => TaskState) => LogScript['task']}
 */
export const taskOnLog = (title, text, check) => ({
  title: () => title,
  text,
  check: (scene) => {
    const { log, topic_id: id, shipments, shipped } = scene;
    if (!log || log.topic_id !== id || (shipments && !shipped)) return notYet(t('the task has no topic.'));
    const partitions = [...log.partitions, ...(shipped?.partitions ?? [])];
    const isWhole = partitions.every(({ records: shown, start, end, from = start }) =>
      shown ? from <= start : end === start,
    );
    return isWhole ? check(scene) : notYet(t('the page cannot read all records of this topic. Click "New topic".'));
  },
});
