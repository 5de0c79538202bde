// Sends a message to a topic. null is a choice of its own: a compacted topic deletes a key by it.
import { ApiError, path, send } from '../api.mjs';
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

const subjects_max = 1000;

// The subject that serializers take for this topic, or else that of its newest record with a schema.
function usualSubject(name, topic, subjects) {
  const used = topic.partitions.flatMap(({ records = [] }) => records).findLast((record) => record[name]?.schema?.subject);
  return [`${topic.name}-${name}`, used?.[name].schema.subject].find((wanted) => subjects.some((each) => each.name === wanted));
}

function formatChoice(name, topic, subjects) {
  const usual = usualSubject(name, topic, subjects);
  const offered = subjects.filter((subject, place) => place < subjects_max || subject.name === usual);
  return h('label', { class: 'top' }, name === 'key' ? t('Format of the key') : t('Format of the value'),
    h('select', { name: `${name}_subject`, value: usual ?? '' },
      h('option', { value: '' }, t('Text')), h('option', { value: 'hex' }, 'Hex'), h('option', { value: 'base64' }, 'Base64'),
      offered.length > 0 && h('optgroup', { label: t('JSON for a schema') },
        offered.map((subject) => h('option', { value: subject.name, translate: 'no' }, subject.name)))));
}

function bytesIn(text, format) {
  const digits = text.replace(/\s/g, '');
  try {
    return format === 'hex' ? Uint8Array.fromHex(digits.replace(/^0x/, '')) : Uint8Array.fromBase64(digits);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw format === 'hex' ? new ApiError('The text is not hex', 'Write two digits for each byte, such as 00 ff 1a', 400)
      : new ApiError('The text is not Base64', 'Write it as the base64 command prints it, such as AP8a', 400);
  }
}

// With a schema, the text is JSON for the subject's latest version.
function partOf(elements, name) {
  const { value: format, selectedOptions: [option] } = elements[`${name}_subject`];
  const text = elements[name].value;
  if (elements[`no_${name}`].checked) return null;
  if (option.closest('optgroup')) {
    return { subject: format, json: text, message: name === 'value' && elements.message?.value || '' };
  }
  return format ? { base64: bytesIn(text, format).toBase64() } : text;
}

const field = (name, title, isNull) => [
  h('label', { class: 'top' }, title,
    h(name === 'key' ? 'input' : 'textarea', {
      name, rows: name === 'value' && 3, autocomplete: 'off',
      oninput: ({ target }) => { target.form.elements[`no_${name}`].checked = false; } })),
  h('label', null, h('input', { type: 'checkbox', name: `no_${name}`, defaultChecked: isNull }), ' null')];

// "name: value", a line each. A name can be repeated.
const headersIn = (text) =>
  text.split('\n').filter((line) => line.trim()).map((line) => {
    const [key, ...value] = line.split(':');
    return { key: key.trim(), value: value.join(':').trim() };
  });

// subjects: undefined if they could not be read.
export function sendForm(app, topic, subjects, sent) {
  const submit = ({ currentTarget: { elements } }) =>
    app.try(async () => sent(await send('POST', path('api', 'topics', topic.name, 'records'), {
      partition: elements.partition.value === '' ? null : Number(elements.partition.value),
      key: partOf(elements, 'key'),
      value: partOf(elements, 'value'),
      headers: headersIn(elements.headers.value),
    })));
  return h('form', { class: 'box message-form', onsubmit: submit },
    h('label', { class: 'top' }, t('Partition'),
      h('select', { name: 'partition' }, h('option', { value: '' }, t('by key')),
        topic.partitions.map(({ index }) => h('option', { value: `${index}` }, `${index}`)))),
    field('key', t('Key'), true), field('value', t('Value'), false),
    h('label', { class: 'top' }, t('Headers'),
      h('textarea', { name: 'headers', rows: 2, placeholder: t('name: value') })),
    formatChoice('key', topic, subjects ?? []), formatChoice('value', topic, subjects ?? []),
    subjects?.some(({ type }) => type === 'PROTOBUF') && h('label', { class: 'top' }, t('Protobuf message'),
      h('input', { name: 'message', placeholder: t('the first'), size: 14 })),
    h('button', { class: 'plain strong' }, t('Send')), h('kbd', { class: 'soft' }, 'Ctrl+Enter'),
    !subjects && h('p', { class: 'bad' }, `! ${t('The schemas cannot be read, so it is unknown whether this topic needs one.')}`));
}
