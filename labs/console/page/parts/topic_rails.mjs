// The partitions of a topic: how far each log reaches, which part of it the table shows, where each
// group is, and what is held back by an open transaction.
import { t } from '../labels.mjs';
import { number } from '../model/text.mjs';
import { h, measured, sizeOf } from '../view.mjs';

const roles_width = 184;  // of the labels, when they say who leads
const index_width = 44;
const end_width = 70;
const rails_max = 24;
const bar = 16;

export function topicRails(place) {
  const { topic, ranges } = place.reader;
  const { partitions } = topic;
  const hasRoles = partitions.some(({ leader, replicas }) => leader < 0 || replicas.length > 1);
  const width = sizeOf('rails').width - (hasRoles ? roles_width : index_width) - end_width;
  const least = Math.min(...partitions.map((partition) => partition.start));
  const most = Math.max(...partitions.map((partition) => partition.end), 1);
  const x = (offset) => ((offset - least) / Math.max(most - least, 1)) * width;
  const rest = partitions.length - rails_max;
  return h('section', { class: 'rails', 'aria-label': t('Partitions') },
    h('div', { drawn: measured('rails') }, width > 0 && partitions.slice(0, rails_max).map((partition) =>
      h('div', { class: hasRoles ? 'partition with-roles' : 'partition' },
        label(place, partition),
        drawing(topic, partition, ranges?.find((r) => r.partition === partition.index), x, width)))),
    rest > 0 && h('p', { class: 'soft' }, t('and {} more: /t/NAME/PARTITION shows one of them', rest)));
}

function label(place, { index, leader, isr, replicas }) {
  const isChosen = place.partition === index;
  const lacks = replicas.length - isr.length;
  const role = leader < 0 ? h('span', { class: 'bad' }, t('✕ no leader'))
    : replicas.length > 1 ? t('leader {}', leader) : '';
  return h('div', { class: 'label' },
    h('a', { href: place.link({ partition: isChosen ? null : index }), class: 'choice',
             'aria-current': isChosen ? 'true' : undefined,
             title: isChosen ? t('Show all partitions') : t('Show only partition {}', index) }, `${index}`),
    role, lacks > 0 && h('span', { class: 'bad' }, t('! {} of {} in sync', isr.length, replicas.length)));
}

function drawing(topic, partition, range, x, width) {
  const { index, start, end, stable } = partition;
  const flags = topic.groups.filter((group) => group.offsets[index] !== undefined);
  const top = flags.length > 0 ? 14 : 2;
  const isHeld = stable !== undefined && stable < end;
  return h('svg', { width: width + end_width, height: top + bar + 6, role: 'img',
                    'aria-label': t('Partition {}: offsets {} to {}', index, start, end) },
    h('path', { class: 'hair', d: `M0 ${top + bar + 0.5}H${width}` }),
    h('rect', { class: 'record by-node', x: x(start), y: top, width: Math.max(x(end) - x(start), 0),
                height: bar, rx: 1.5 }),
    isHeld && h('g', { class: 'by-1' },
      h('title', null, t('An open transaction began at offset {}', stable)),
      h('rect', { class: 'record fresh', x: x(stable), y: top + 0.5,
                  width: Math.max(x(end) - x(stable), 2), height: bar - 1 })),
    range && range.to > range.from && h('path', { class: 'cursor-line',
      d: `M${x(Math.max(range.from, start))} ${top + bar + 3}` +
         `H${Math.max(x(range.to), x(range.from) + 3)}` }),
    h('text', { class: 'ink2', x: x(end) + 6, y: top + bar - 4 }, number(end)),
    groupFlags(flags, index, x, width, top));
}

function groupFlags(flags, index, x, width, top) {
  let edge = -99;
  return flags.sort((a, b) => a.offsets[index] - b.offsets[index]).map(({ id, offsets }) => {
    const at = x(offsets[index]);
    const word = `${id} ${number(offsets[index])}`;
    const isRight = at + word.length * 6 > width;
    const hasRoom = at - edge > 8;
    if (hasRoom) edge = at + word.length * 6;
    return h('g', { class: 'by-ink' }, h('title', null, t('{} committed offset {}', id, offsets[index])),
      h('path', { class: 'stroke', d: `M${at} 2V${top + bar}` }),
      hasRoom && h('text', { x: isRight ? at - 4 : at + 4, y: 10,
                             'text-anchor': isRight ? 'end' : 'start' }, word));
  });
}
