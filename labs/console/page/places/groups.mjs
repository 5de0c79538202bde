// Consumer groups: /groups, and one of them: /groups/ID with its members, what each of them reads, and
// how far the group is behind.
import { get, groupPath, path, send } from '../api.mjs';
import { plural, t, withCode } from '../labels.mjs';
import { number, span } from '../model/text.mjs';
import { Chart, groupChart } from '../parts/chart.mjs';
import { GroupHistory } from '../parts/group_history.mjs';
import { GroupReset } from '../parts/group_reset.mjs';
import { LongList } from '../parts/long_list.mjs';
import { who } from '../parts/who.mjs';
import { Refresh } from '../refresh.mjs';
import { h } from '../view.mjs';

const columns = () => [[t('Group'), 'wide'], [t('State'), ''], [t('Protocol'), ''], [t('Members'), 'n'], [t('Lag'), 'n']];
const hues = 5;
const lag_width = 120;  // px, of the largest lag

// Kafka's states, for somebody who reads them the first time.
const states = () => ({
  Stable: t('every partition has a member'),
  Empty: t('no members; any committed offsets remain'),
  PreparingRebalance: t('waiting for the members to join again'),
  CompletingRebalance: t('waiting for the new assignment'),
  Assigning: t('computing the new assignment'),
  Reconciling: t('members are handing partitions over'),
  NotReady: t('waiting for the topics of its topology'),
  Dead: t('the group no longer exists'),
});

const protocols = () => ({
  classic: t('The members assign the partitions. A rebalance stops all of them until everybody has joined.'),
  cooperative: t('The members assign the partitions. They keep those that do not move.'),
  consumer: t('The coordinator assigns the partitions. A rebalance stops only those that move.'),
  share: t('Members share partitions and acknowledge single records. All records before the start offset are done.'),
  streams: t('The coordinator assigns the tasks of a Kafka Streams application. These are the partitions that they read.'),
});

const known = (value) => (value === null || value === undefined ? t('unknown') : number(value));

export default class GroupsPlace {
  constructor(app, [part]) {
    const id = new URLSearchParams(location.search).get('id') ?? part;
    Object.assign(this, { app, id, layout: 'of-list', answer: null, lastSet: undefined });
    this.list = new LongList(app.redraw);
    this.actors = new Map();  // of members, also of those that left: a letter stays who it was
    this.refresh = new Refresh(app, async () => {
      this.answer = await get(id === undefined ? '/api/groups' : groupPath(id, ['api']));
      app.redraw();
    });
    this.chart = id === undefined ? undefined : new Chart(app, groupChart(id));
    this.reset = id === undefined ? undefined : new GroupReset(app, id, () => this.refresh.now());
    this.ready = this.refresh.now();
  }

  get title() { return this.id ?? t('Groups'); }

  close() {
    this.refresh.stop();
    this.history?.close();
    this.chart?.close();
  }

  actorOf(id, name) {
    if (!this.actors.has(id)) {
      const place = this.actors.size;
      this.actors.set(id, { name, short: String.fromCharCode(65 + (place % 26)), hue: place % hues,
                            isClient: true });
    }
    return this.actors.get(id);
  }

  view() {
    if (!this.answer) return this.app.waiting(t('Loading the groups …'));
    return this.id === undefined ? this.all() : this.one();
  }

  all() {
    const { groups, complete = true } = this.answer;
    return h('main', { class: 'list-place' },
      h('h1', null, t('Groups'), complete && h('small', null, `${groups.length}`),
        !this.app.console.drill &&
          h('a', { class: 'plain aside', href: '/experiment' }, t('Experiment: how does a group share the work?'))),
      !complete && h('p', { class: 'note' }, withCode(t('Groups may be missing here, because a partition of `__consumer_offsets` has no leader.'))),
      groups.length === 0
        ? complete && h('p', { class: 'soft' }, this.app.doubt ?? withCode(t('No groups yet. A consumer with a `group.id` creates one.')))
        : this.list.view(t('Groups'), columns(), groups, (group) => [
          h('a', { href: groupPath(group.id) }, group.id),
          h('span', { title: states()[group.state] ?? '' }, group.state), group.protocol,
          known(group.members), listedLag(group)]));
  }

  one() {
    const { state, type, generation, protocol, other_partitions: others = [] } = this.answer;
    const offsets = [...this.answer.offsets, ...others]
      .sort((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
    if (this.app.console.live && !this.history && ['classic', 'consumer'].includes(type)) {
      this.history = new GroupHistory(this.app, this.id, (id, name) => this.actorOf(id, name));
    }
    const history = this.history?.view();
    const members = this.answer.members.map((member) =>
      ({ ...member, actor: this.actorOf(member.id, member.client_id) }));
    const facts = [`${state}: ${states()[state] ?? ''}`, t('{} protocol', type), protocol,
                   generation !== null && t('epoch {}', generation),
                   type === 'classic' && this.history?.generation > 0 &&
                     t('generation {}', this.history.generation)].filter(Boolean);
    return h('main', { class: 'list-place' },
      h('h1', null, this.id, h('small', null, facts.join(' · '))),
      h('p', { class: 'soft' }, protocols()[/cooperative/.test(protocol) ? 'cooperative' : type]),
      this.app.diagnoses.list((one) => one.group === this.id),
      this.chart.view(),
      members.length > 0 && [h('h2', null, t('Members'), h('small', null, `${members.length}`)),
                             this.memberTable(members)],
      history,
      h('h2', null, type === 'share' ? t('Start offsets') : t('Committed offsets'),
        h('small', null, lagSummary(offsets))),
      this.offsetTable(offsets, members),
      this.lastSet && h('p', { class: 'after', 'aria-live': 'polite' }, setText(this.lastSet)),
      !this.app.console.read_only && this.reset.view(this.answer));
  }

  memberTable(members) {
    const { type, generation } = this.answer;
    const hasEpochs = type !== 'classic';
    const titles = [t('Client'), ...(hasEpochs ? [t('Epoch')] : []), t('Partitions'), t('Host'), t('Member id')];
    return h('table', { class: 'plain-table' }, head(titles),
      h('tbody', null, members.map((member) => h('tr', { key: member.id },
        h('td', null, who(member.actor), ' ', h('b', null, member.client_id),
          member.id === this.answer.leader &&
            h('span', { class: 'tag', title: t('This member computes the assignment') }, t('leader'))),
        hasEpochs && h('td', { class: 'n' }, epoch(member, generation)),
        h('td', null, assignment(member.partitions),
          member.awaited?.length > 0 && h('span', { class: 'soft' },
            ` · ${t('waits for {}', assignment(member.awaited))}`)),
        h('td', { class: 'soft' }, member.host.replace(/^\//, '')),
        h('td', { class: 'soft id', title: member.id }, member.instance_id ?? member.id)))));
  }

  offsetTable(offsets, members) {
    const most = Math.max(...offsets.map((each) => each.lag ?? 0), 1);
    const readers = readersOf(members);
    const canReset = !this.app.console.read_only && members.length === 0;
    const position = this.answer.type === 'share' ? t('Start offset') : t('Committed');
    const names = [t('Partition'), position, t('Log end'), t('Lag'), '', t('Oldest unread record')];
    return h('table', { class: 'plain-table' }, head(canReset ? [...names, t('New offset')] : names),
      h('tbody', null, offsets.map((each) => {
        const owners = readers.get(`${each.topic},${each.partition}`) ?? [];
        const owner = owners.length === 1 && owners[0];
        return h('tr', { key: `${each.topic}-${each.partition}` },
          h('td', null, members.length > 0 && [owners.length > 0 ? owners.map((one) => who(one)) : '–', ' '],
            h('a', { href: path('t', each.topic, each.partition) }, `${each.topic}[${each.partition}]`)),
          h('td', { class: 'n' }, committed(each)),
          h('td', { class: 'n' }, known(each.end)),
          h('td', { class: 'n' }, partitionLag(each)),
          h('td', { class: 'lag-cell' }, h('span', {
            class: `lag ${owner ? `by-${owner.hue}` : 'by-node'}`, 'aria-hidden': 'true',
            style: { width: `${((each.lag ?? 0) / most) * lag_width}px` } })),
          h('td', { class: 'soft' }, remarkOn(each)),
          canReset && h('td', null, this.resetForm(each)));
      })));
  }

  resetForm({ topic, partition, committed: before }) {
    const submit = async ({ currentTarget }) => {
      const wanted = Number(currentTarget.elements.offset.value);
      const answer = await this.app.try(() =>
        send('POST', groupPath(this.id, ['api'], ['offsets']), { topic, partition, offset: wanted }));
      this.lastSet = answer && { ...answer.offsets[0], wanted };
      this.app.redraw();
      await this.refresh.now();
    };
    return h('form', { class: 'inline', onsubmit: submit },
      h('input', { name: 'offset', type: 'number', min: 0, required: true,
                   placeholder: `${before ?? ''}`, 'aria-label': t('New offset of {} {}', topic, partition) }),
      h('button', { class: 'plain' }, t('Set')));
  }
}

const setText = ({ topic, partition, offset, wanted }) => `✓ ${t('The offset of {} is {} now.', `${topic}[${partition}]`, number(offset))} ` +
  (offset > wanted ? t('The records before offset {} were deleted.', number(offset)) : '');

const range = (least, most) => (least === most ? number(least) : t('{} to {}', number(least), number(most)));

function listedLag({ lag, lag_min: least, lag_max: most }) {
  if (lag !== null || least === undefined || (most === null && least === 0)) return known(lag);
  return most === null ? t('at least {}', number(least))
    : h('span', { title: t('In a partition without a commit, auto.offset.reset decides where the group starts') }, range(least, most));
}

// Without a valid commit, a consumer starts at the start or at the end, as its auto.offset.reset says.
const lengthOf = ({ start = 0, end }) => (start === null || end === null ? null : end - start);
const partitionLag = (each) => (each.lag !== null || lengthOf(each) === null ? known(each.lag) : range(0, lengthOf(each)));

function remarkOn({ committed: offset, start, end, lag, lag_ms: age }) {
  if (end === null) return t('✕ no leader');
  if (offset === null) return t('no commit');
  if (offset > end) return t('the commit is beyond the end');
  if (offset < start) return t('deleted before it was read');
  return lag > 0 && age !== null ? t('written {} ago', span(age * 1000)) : '';
}

// A commit at the log end does not show that the group has read the records before it.
function lagSummary(offsets) {
  const lag = offsets.reduce((sum, each) => sum + Math.max(each.lag ?? 0, 0), 0);
  const unknown = offsets.filter((each) => each.lag === null && (lengthOf(each) !== 0 || each.committed > each.end)).length;
  if (offsets.every((each) => each.committed === null)) return t('none yet, so the lag is unknown');
  const behind = plural('{} offset behind', '{} offsets behind', lag);
  return [lag > 0 && (unknown > 0 ? t('at least {}', behind) : behind),
          unknown > 0 && plural('the lag of {} partition is unknown', 'the lag of {} partitions is unknown', unknown)]
    .filter(Boolean).join(' · ') || t('at the end of each partition');
}

// By "topic,partition". Only in a share group does a partition have several.
function readersOf(members) {
  const readers = new Map();
  for (const { partitions, actor } of members) {
    for (const place of partitions.map(String)) readers.set(place, [...(readers.get(place) ?? []), actor]);
  }
  return readers;
}

// A link to the record that the group reads next; at the end there is none yet, so to the last one.
function committed({ topic, partition, committed: offset, end }) {
  if (offset === null || offset < 0) return '–';
  const shown = Math.min(offset, (end ?? offset) - 1);
  return shown < 0 ? number(offset)
    : h('a', { href: path('t', topic, partition, shown), title: t('Show the record at this offset') },
        number(offset));
}

// How far a member is: it follows the group's epoch when it has given up what it no longer may read.
const epoch = (member, generation) => (member.epoch === generation || member.epoch < 0
  ? (member.epoch < 0 ? t('away') : member.epoch)
  : h('span', { title: t('The group is at epoch {}', generation) }, `${member.epoch} → ${generation}`));

const numeric = () => [t('Epoch'), t('Committed'), t('Start offset'), t('Log end'), t('Lag')];
const head = (titles) => h('thead', null, h('tr', null, titles.map((title) =>
  h('th', { scope: 'col', class: numeric().includes(title) ? 'n' : '', style: { 'white-space': 'normal' } }, title))));

function assignment(partitions) {
  const topics = new Map();
  for (const [topic, partition] of partitions) {
    topics.set(topic, [...(topics.get(topic) ?? []), partition]);
  }
  return [...topics].map(([topic, indexes]) => `${topic} ${indexes.join(', ')}`).join(' · ') || t('none');
}
