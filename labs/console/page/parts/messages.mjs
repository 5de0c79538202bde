// The messages of a page as a table. A click on an offset shows all of one message.
import { download, path } from '../api.mjs';
import { plural, t } from '../labels.mjs';
import { inView, isBinary, shortHex, shown, sizeOfPreview, sizeText } from '../model/preview.mjs';
import { clock, day } from '../model/text.mjs';
import { h } from '../view.mjs';

const download_above = 1_000_000;  // bytes: such a value is not drawn

const short_letters = 200;             // a longer value is cut to some lines
const short_bytes = 12;                // of a binary key or value in the table

const idOf = ({ partition, offset }) => `${partition}/${offset}`;

function cell(preview, view, isWhole) {
  const { text, kind } = shown(preview, view, isWhole);
  const isNothing = kind === 'null' || kind === 'empty';
  return [isNothing ? h('span', { class: 'tag' }, text) : h('span', { class: kind }, text),
          preview?.cut && !isWhole && h('span', { class: 'soft' }, ` … ${sizeText(preview.size)}`)];
}

const binaryTag = (preview) => h('span', { class: 'tag' }, `${t('binary')} · ${sizeText(sizeOfPreview(preview))}`);

// On one line, since a dump does not fit into a column.
const bytesCell = (preview) =>
  [isBinary(preview) && h('span', { class: 'tag' }, t('binary')), ' ',
   h('span', { class: 'bytes' }, shortHex(preview, short_bytes))];

const keyCell = (preview, format) =>
  (shown(preview, format).kind === 'hex' ? bytesCell(preview) : cell(preview, format));

export function messages(place) {
  const { open, reader: { records, topic } } = place;
  const hasKeys = records.some((record) => record.key !== null);
  const hasSeveral = topic.partitions.length > 1 && place.partition === undefined;
  const columns = [...(hasSeveral ? [[t('Partition'), 'n']] : []), [t('Offset'), 'n'], [t('Time'), ''],
                   ...(hasKeys ? [[t('Key'), 'key']] : []), [t('Value'), 'wide'],
                   ...(place.app.console.live ? [[t('Written by'), '']] : [])];
  return h('table', { class: 'messages' },
    h('thead', null, h('tr', null, columns.map(([name, kind]) =>
      h('th', { class: kind, scope: 'col' }, name)))),
    h('tbody', null, records.flatMap((record) => {
      const isOpen = open.has(idOf(record));
      return [row(place, record, { hasKeys, hasSeveral, isOpen }),
              isOpen && details(place, record, columns.length)];
    })));
}

function row(place, record, { hasKeys, hasSeveral, isOpen }) {
  const { chosen, format } = place;
  const { partition, offset, timestamp_ms: time } = record;
  const isChosen = chosen === offset && place.partition === partition;
  const classes = `${isChosen ? 'chosen' : ''} ${record.aborted ? 'aborted' : ''}`;
  return h('tr', { key: idOf(record), class: classes },
    hasSeveral && h('td', { class: 'n' }, partition),
    h('td', { class: 'n' }, h('button', { class: 'link', 'aria-expanded': `${isOpen}`,
                                          title: t('Show all of this message'),
                                          onclick: () => place.toggle(idOf(record)) }, offset)),
    h('td', { class: 'soft time' }, `${day(time)} ${clock(time)}`),
    hasKeys && h('td', { class: 'key' }, keyCell(inView(record.key, format), format)),
    h('td', { class: 'wide' }, value(inView(record.value, format), format), tags(place, record)),
    place.app.console.live &&
      h('td', null, h('a', { href: `/#w=${encodeURIComponent(place.name)}/${idOf(record)}`,
                             title: t('The request that wrote this record') }, 'Produce')));
}

function value(preview, format) {
  const { text, kind } = shown(preview, format);
  if (kind === 'hex' && format !== 'hex') return bytesCell(preview);
  const isLong = text.length > short_letters || kind === 'hex';
  return isLong ? h('div', { class: `short ${kind}` }, text)
    : cell(preview && { ...preview, cut: false }, format);
}

function tags({ reader: { topic }, format }, record) {
  const { partition, offset, headers, aborted, transactional } = record;
  const preview = inView(record.value, format);
  const held = topic.partitions.find((each) => each.index === partition)?.stable ?? Infinity;
  return [
    preview?.cut && !isBinary(preview) && h('span', { class: 'soft' }, `… ${sizeText(preview.size)} `),
    headers.length > 0 && h('span', { class: 'soft' }, ` +${plural('{} header', '{} headers', headers.length + (record.headers_omitted ?? 0))}`),
    record.value?.schema && h('span', { class: 'tag' }, t('schema {}', record.value.schema.id)),
    aborted && h('span', { class: 'tag bad' }, t('aborted')),
    transactional && offset >= held &&
      h('span', { class: 'tag', title: t('read_committed consumers do not get this record yet') },
        t('transaction open')),
  ];
}

function details(place, record, columns) {
  const { key, value, headers, timestamp_ms: time } = record;
  return h('tr', { key: `${idOf(record)}+`, class: 'details' }, h('td', { colspan: columns },
    h('dl', null,
      h('dt', null, t('Time')), h('dd', null, `${day(time)} ${clock(time)}`),
      h('dt', null, t('Key')), h('dd', null, whole(place, record, 'key', key)),
      headers.map((header) => [h('dt', null, t('Header {}', header.key)),
                               h('dd', null, cell(header.value, place.format, true))]),
      record.headers_omitted > 0 && [h('dt', null, t('Not shown')),
                                     h('dd', null, plural('{} more header', '{} more headers', record.headers_omitted))],
      h('dt', null, t('Value')), h('dd', null, whole(place, record, 'value', value)))));
}

const schemaLine = ({ id, type, subject, version, error }) =>
  h('div', { class: 'soft' }, t('Schema {}', id),
    subject && [`, ${type}: `, h('a', { href: path('schemas', subject, version) }, t('version {} of {}', version, subject))],
    error && ` · ${t('not decoded: {}', error)}`);

// All of a key or value; a long one only as a download.
function whole(place, record, part, preview) {
  const size = sizeOfPreview(preview);
  const where = path('api', 'topics', place.name, 'records', record.partition, record.offset, part);
  const start = inView(preview, place.format);
  const source = start === preview ? where : `${where}?decoded`;
  const known = place.reader.wholes.get(source) ?? start;
  if (known?.cut && known.size <= download_above) place.reader.whole(source);
  const name = `${place.name}-${record.partition}-${record.offset}-${part}`;
  const save = (event) => {
    event.preventDefault();
    place.app.try(() => download(where, name));
  };
  return [preview?.schema && schemaLine(preview.schema), isBinary(known) && binaryTag(known),
          h('div', { class: 'content' }, cell(known, place.format, true)),
          preview !== null && size > 0 && h('a', { href: where, download: name, onclick: save }, t('Download {}', sizeText(size)))];
}
