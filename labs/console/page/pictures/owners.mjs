// A handover: who owned each input partition in each phase of a run, and what was written for it.
import { shownLanguage, t } from '../labels.mjs';
import { hue } from '../parts/who.mjs';
import { h } from '../view.mjs';
import { classes, frameLink, isWrong, latest, past, valueText } from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Scene} Scene
 * @typedef {import('./scene.mjs').Timed} Timed
 * @typedef {Timed & { frame: number, partition: number, instance: number }} Owner
 * @typedef {import('./scene.mjs').LogRecord & { partition: number, is_late: boolean }} Output
 * @typedef {Timed & { instances: number, owners: Owner[], outputs: Output[] }} Phase
 */

/** @type {(phase: Phase, before: Phase | undefined) => string} */
function titleOf({ instances }, before) {
  if (!before) return t('at first');
  if (instances === before.instances) return t('after a restart');
  return instances > before.instances ? t('instance 2 joins') : t('instance 2 is gone');
}

/** @type {(output: Output, scene: Scene) => object} */
function outputView(output, scene) {
  const { frame, key, value, is_late } = output;
  const text = `${isWrong(output, scene) ? '✕ ' : ''}${key} ${valueText(value)}`;
  return frameLink(
    frame,
    scene,
    { class: classes('output', isWrong(output, scene) && 'quoted', is_late && 'late'), title: text },
    is_late ? t('late: {}', text) : text,
  );
}

/** @type {(phase: Phase, partition: number, scene: Scene) => object} */
function cell(phase, partition, scene) {
  if (phase.time_us > scene.time) return h('td');
  const outputs = past(phase.outputs, scene).filter((output) => output.partition === partition);
  const owners = phase.owners.filter((owner) => owner.partition === partition);
  const owner = latest(owners, scene);
  return h(
    'td',
    null,
    h(
      'div',
      { class: classes('written', owner && 'owned', owner && hue(scene.sender(owner.frame))) },
      owner && frameLink(owner.frame, scene, { class: 'owner' }, t('instance {}', owner.instance)),
      outputs.map((output) => !output.is_late && outputView(output, scene)),
    ),
    // A late write is not the owner's.
    outputs.map(
      (output) =>
        output.is_late &&
        h('div', { class: 'by-grader' }, h('small', null, t('grader, as instance 1')), outputView(output, scene)),
    ),
  );
}

/** @type {(picture: { topic: string, partitions: number, phases: Phase[] }, scene: Scene) => unknown} */
export function owners({ topic, partitions, phases }, scene) {
  const titles = phases.map((phase, at) => h('th', { scope: 'col' }, titleOf(phase, phases[at - 1])));
  const outputs = phases.flatMap((phase) => phase.outputs);
  const wrong = outputs.filter((output) => isWrong(output, scene)).map(({ partition }) => partition);
  // The partitions with a wrong output come first, because a low picture shows only its first rows.
  const rows = [...new Set([...wrong, ...Array(partitions).keys()])].map((partition) =>
    h(
      'tr',
      null,
      h('th', { scope: 'row' }, t('partition {}', partition)),
      phases.map((phase) => cell(phase, partition, scene)),
    ),
  );
  return h(
    'div',
    { lang: shownLanguage() },
    h('h2', null, t('Who owned the partitions of {}, and what each owner wrote', topic)),
    h('table', null, h('thead', null, h('tr', null, h('td'), titles)), h('tbody', null, rows)),
  );
}
