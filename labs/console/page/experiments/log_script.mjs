// What the scripts of the experiments on one log have in common.
import { t } from '../labels.mjs';
import { unexpected } from './guide.mjs';

/**
 * @typedef {import('./log_actions.mjs').Scene & Record<string, any>} Scene
 * @typedef {import('./log_actions.mjs').Action} Action
 * @typedef {import('./guide.mjs').Stage<Scene>} Stage
 * @typedef {import('./guide.mjs').Round<Scene>} Round
 * @typedef {object} Own
 * @property {string} heading
 * @property {boolean} [cleansUp] the page asks the broker to check retention and compaction all the time
 * @property {Action} playground creates the topic for the learner's own ideas
 * @property {(typed: { key: string, value: string }) => [string, Action][]} buttons for that topic
 * @typedef {import('./guide.mjs').Script<Scene> & Own} LogScript
 */

/** @type {(words: string | Stage['words'], button: string, action: Action) => Stage} */
export const step = (words, button, action) => ({
  words: typeof words === 'string' ? () => words : words,
  button: () => button,
  ...action,
});

/** @type {(words: string, until: Stage['until']) => Stage} */
export const waiting = (words, until) => ({ words: () => words, until });

// It ends at once. Later stages find what `look` returns in their scene.
/** @type {(look: (scene: Scene) => object) => Stage} */
export const noting = (look) => waiting('', look);

/** @type {(isAsPlanned: boolean, facts: string) => string} */
export const outcome = (isAsPlanned, facts) => (isAsPlanned ? facts : `${facts} ${unexpected()}`);

/** @type {(...pairs: string[]) => import('./log_actions.mjs').Written[]} from "key value", or "key value hours" */
export const records = (...pairs) =>
  pairs.map((pair) => {
    const [key, value, hours] = pair.split(' ');
    return { key, value, ...(hours && { hours: Number(hours) }) };
  });

/** @type {(scene: Scene) => string | false} */
function interruption({ stage, topic, topic_id: id, log, shipments, shipped }) {
  if (stage === 0) return false;
  if (log?.topic_id !== id) return t('The topic `{}` has been deleted.', topic);
  if (shipments && !shipped) return t('The topic `{}` has been deleted.', shipments);
  if (log.partitions.some(({ leader }) => leader < 0)) return t('A partition has no leader.');
  const isFolded = [log, shipped].some((one) => one?.partitions.some(({ start, from = start }) => from > start));
  return isFolded && t('Another program has written many records.');
}

/** @type {(...rounds: Round[]) => Round[]} */
export const onOneLog = (...rounds) => rounds.map((round) => ({ ...round, interruption }));
