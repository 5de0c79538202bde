// Sends a message to a topic. null is a choice of its own: a compacted topic deletes a key by it.
import { path, send } from '../api.mjs';
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

// The subject that serializers take for this topic is chosen at first.
function schemaChoice(name, topic, subjects) {
  const usual = subjects.find((subject) => subject.name === `${topic.name}-${name}`);
  const others = subjects.filter((subject) => subject !== usual).slice(0, 1000);
  return subjects.length > 0 && h('label', { class: 'top' }, name === 'key' ? t('Schema of the key') : t('Schema of the value'),
    h('select', { name: `${name}_subject` },
      usual && h('option', { value: usual.name }, usual.name), h('option', { value: '' }, t('none: text')),
      others.map((subject) => h('option', { value: subject.name }, subject.name))));
}

// With a schema, the text is JSON for the subject's latest version.
function partOf(elements, name) {
  const subject = elements[`${name}_subject`]?.value;
  if (elements[`no_${name}`].checked) return null;
  return subject ? { subject, json: elements[name].value, message: name === 'value' && elements.message?.value || '' }
    : elements[name].value;
}

const field = (name, title, isNull) => [
  h('label', { class: 'top' }, title,
    h('textarea', { name, rows: name === 'key' ? 1 : 3,
                    oninput: ({ target }) => { target.form.elements[`no_${name}`].checked = false; } })),
  h('label', null, h('input', { type: 'checkbox', name: `no_${name}`, defaultChecked: isNull }), ' null')];

// t("name: value"), a line each.
const headersIn = (text) =>
  Object.fromEntries(text.split('\n').filter((line) => line.trim()).map((line) => {
    const colon = line.indexOf(':');
    return colon < 0 ? [line.trim(), ''] : [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
  }));

export function sendForm(app, topic, subjects, sent) {
  const submit = async (event) => {
    event.preventDefault();
    const { elements } = event.currentTarget;
    const { partition, headers } = elements;
    await app.try(async () => sent(await send('POST', path('api', 'topics', topic.name, 'records'), {
      partition: partition.value === '' ? null : Number(partition.value),
      key: partOf(elements, 'key'),
      value: partOf(elements, 'value'),
      headers: headersIn(headers.value),
    })));
  };
  return h('form', { class: 'box message-form', onsubmit: submit },
    h('label', { class: 'top' }, t('Partition'),
      h('select', { name: 'partition' }, h('option', { value: '' }, t('by key')),
        topic.partitions.map(({ index }) => h('option', { value: `${index}` }, `${index}`)))),
    field('key', t('Key'), true), field('value', t('Value'), false),
    h('label', { class: 'top' }, t('Headers'),
      h('textarea', { name: 'headers', rows: 1, placeholder: t('name: value') })),
    schemaChoice('key', topic, subjects), schemaChoice('value', topic, subjects),
    subjects.some(({ type }) => type === 'PROTOBUF') && h('label', { class: 'top' }, t('Protobuf message'),
      h('input', { name: 'message', placeholder: t('the first'), size: 14 })),
    h('button', { class: 'plain strong' }, t('Send')));
}
