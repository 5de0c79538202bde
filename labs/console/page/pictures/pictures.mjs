// Draws a run's pictures at the cursor. labs/grader/story/pictures/ computes and describes their data.
import { placeOf } from '../model/messages.mjs';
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
 * @typedef {{ topic: string, partition: number }} Partition
 * @typedef {{ kind: string, logs?: Partition[] } & Partial<Partition>} Picture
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

/** @type {(player: Player, frames: Set<number>, width: number) => Scene} */
function sceneOf(player, frames, width) {
  const { run, beat, beats } = player;
  if (!senders.has(run)) {
    senders.set(run, new Map(run.entries.map(({ frame, who }) => [frame, who])));
  }
  const failure = run.findings.find(({ rule, outcome }) => rule === player.rule && outcome === 'FAIL');
  return {
    time: beat.settled,
    width,
    frames,
    quoted: [...(failure?.saw ?? '').matchAll(/"([^"]*)"/g)].map((match) => match[1]).filter(Boolean),
    wrong: failure?.records ?? [],
    sender: (frame) => run.cast.of(senders.get(run)?.get(frame)),
    go: (frame) => player.go(frame),
    place: (time) => run.place(time),
    seek: (place) => player.seek(beats.findLast(({ time }) => run.place(time) <= place) ?? beats[0]),
    when: (time) => run.when(time),
  };
}

/** @type {(player: Player, frames: Set<number>, width: number) => object[]} */
export function pictures(player, frames, width) {
  if (player.run.pictures.length === 0 || width < 200) {
    return [];
  }
  const scene = sceneOf(player, frames, width);
  return player.run.pictures.map((picture) =>
    h(
      'figure',
      { class: `picture of-${picture.kind}`, 'aria-label': picture.kind },
      kinds[picture.kind](picture, scene),
    ),
  );
}

/**
 * Returns the partitions whose records a picture shows, so that they are not drawn a second time.
 * @type {(run: Run) => Set<string>}
 */
export const picturedIn = (run) =>
  new Set(
    run.pictures.flatMap((picture) =>
      (['calls', 'deliveries'].includes(picture.kind) ? [picture] : (picture.logs ?? [])).map(({ topic, partition }) =>
        placeOf(topic, partition),
      ),
    ),
  );
