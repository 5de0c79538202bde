// Draws a run's pictures at the cursor. labs/grader/story/pictures/ computes and describes their data.
import { h } from '../view.mjs';
import { calls } from './calls.mjs';
import { deliveries } from './deliveries.mjs';
import { lag } from './lag.mjs';
import { owners } from './owners.mjs';
import { segments } from './segments.mjs';
import { tables } from './tables.mjs';
import { transactions } from './transactions.mjs';
import { windows } from './windows.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('../model/result_parts.mjs').Figure} Picture
 *
 * @typedef {object} Run
 * @property {Picture[]} pictures
 * @property {{ frame?: number, who?: string }[]} entries
 * @property {{ rule: string, outcome: string, saw: string, records?: Scene['wrong'] }[]} findings
 * @property {{ of: (id?: string) => import('./scene.mjs').Actor }} cast
 * @property {Scene['place']} place
 * @property {Scene['when']} when
 *
 * @typedef {{ time: number, settled: number }} Beat
 * @typedef {{ run: Run, rule: string | null, beat: Beat, beats: Beat[], go: Scene['go'],
 *             seek: (beat: Beat) => void }} Player
 */

/** @type {Record<string, (picture: any, scene: Scene) => unknown>} */
const kinds = { calls, deliveries, lag, owners, segments, tables, transactions, windows };

/** @type {WeakMap<Run, Map<number | undefined, string | undefined>>} */
const senders = new WeakMap();

/** @type {(player: Player, frames: Set<number>, width: number, until: number) => Scene} */
function sceneOf(player, frames, width, until) {
  const { run, beat, beats } = player;
  if (!senders.has(run)) {
    senders.set(run, new Map(run.entries.map(({ frame, who }) => [frame, who])));
  }
  const failure = run.findings.find(({ rule, outcome }) => rule === player.rule && outcome === 'FAIL');
  const place = (/** @type {number} */ time) => Math.min(run.place(time) / run.place(until), 1);
  return {
    time: beat.settled,
    until,
    width,
    frames,
    quoted: [...(failure?.saw ?? '').matchAll(/"([^"]*)"/g)].map((match) => match[1]).filter(Boolean),
    wrong: failure?.records ?? [],
    sender: (frame) => run.cast.of(senders.get(run)?.get(frame)),
    go: (frame) => player.go(frame),
    place,
    seek: (to) => player.seek(beats.findLast(({ time }) => time <= until && place(time) <= to) ?? beats[0]),
    when: (time) => run.when(time),
  };
}

/**
 * Draws one picture. Its time axis ends at `until`.
 * @type {(picture: Picture, player: Player, frames: Set<number>, width: number, until?: number) => unknown}
 */
export const figure = (picture, player, frames, width, until = Infinity) =>
  width >= 200 &&
  h(
    'figure',
    { class: `picture of-${picture.kind}`, 'aria-label': picture.kind },
    kinds[picture.kind](picture, sceneOf(player, frames, width, until)),
  );

/** @type {(player: Player, frames: Set<number>, width: number) => unknown[]} */
export const pictures = (player, frames, width) =>
  player.run.pictures.map((picture) => figure(picture, player, frames, width));
