// Marks: what happened that nobody asked for in a request. A node died, a partition has a new leader,
// a group a new generation. And what the lab did.
import { assignedIn, placeOf } from './messages.mjs';
import { isInternal, offsets } from './text.mjs';

const mark = (time, text, more = {}) => ({ type: 'mark', time, end: time, text, ...more });

const list = (nodes) => [...nodes].sort((a, b) => a - b).join(', ');

function textOfDeed([order, first, second]) {
  return {
    kill: `Node ${first} is killed`,
    restart: `Node ${first} restarts`,
    pause: `Node ${first} is paused`,
    heal: first ? `Node ${first} is back` : 'The network is restored',
    cut: second ? `The network is cut between node ${first} and node ${second}`
      : `Node ${first} is cut off from the network`,
  }[order];
}

const icons = { kill: 'dead', cut: 'cut', pause: 'cut' };

// Clients make their member id of a name and a UUID.
const memberName = (id) => id.replace(/-[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/, '');

const causes_without_member = {
  asked: 'the lab asked for it',
  topics: 'its topics changed',
  downgraded: 'its last member of the consumer protocol left',
};
const doings = { expired: 'timed out', resubscribed: 'changed its subscription' };

// "orders[0,1], payments[0]": what is in `now` and not in `before`.
const gained = (before = [], now = []) => now.map(([topic, indexes]) => {
  const known = before.find(([name]) => name === topic)?.[1] ?? [];
  return [topic, indexes.filter((index) => !known.includes(index))];
}).filter(([, indexes]) => indexes.length > 0).map(([topic, indexes]) => `${topic}[${indexes}]`).join(', ');

export class Marks {
  constructor(cast, hasGroupEvents) {
    this.cast = cast;
    this.leaders = new Map();  // place -> { epoch, leader, isr }
    this.groups = new Map();   // group -> what was said last about it
    this.quorumEpoch = 0;
    this.handedIn = null;
    this.hasGroupEvents = hasGroupEvents;
    this.events = { truncation: this.truncation, leader: this.leader, quorum: this.quorum,
                    group: this.group };
    this.severalBrokers = cast.nodes.filter((node) => /broker/.test(node.role)).length > 1;
  }

  // The mark for this moment, if it is worth one.
  of({ time, kind, entry }) {
    if (kind === 'program') return this.program(time, entry);
    if (kind === 'deed') return this.deed(time, entry.text);
    if (kind === 'event') return this.events[entry.event]?.call(this, time, entry);
    if (kind === 'answer' && !this.hasGroupEvents) return this.synced(time, entry);
    return undefined;
  }

  program(time, { is, status, name }) {
    const text = { started: 'starts', killed: 'is killed', suspended: 'is suspended',
                   resumed: 'continues', ended: `ends with status ${status}` }[is];
    const isBad = is === 'killed' || is === 'ended';
    return mark(time, `${name} ${text}`, { icon: is === 'killed' ? 'dead' : 'start', isBad });
  }

  deed(time, text) {
    const words = text.split(' ');
    if (words[0] === 'setting' || words[0] === 'answer') {
      this.handedIn?.list.push(words.slice(1).join(' '));
      if (this.handedIn) return undefined;
      this.handedIn = mark(time, 'Handed in', { icon: 'note', list: [words.slice(1).join(' ')] });
      return this.handedIn;
    }
    return mark(time, textOfDeed(words) ?? text,
                { icon: icons[words[0]] ?? 'start', isBad: words[0] in icons, isDeed: true });
  }

  truncation(time, { node, topic, partition, from, to, leader_epoch: epoch, leader_end: end }) {
    if (isInternal(topic)) return undefined;
    if (to > from) {
      return mark(time, `Node ${node} restarts its log of ${placeOf(topic, partition)} at ${to}`,
                  { icon: 'cut', isBad: true,
                    more: `the leader's log starts there; this one ended at ${from}` });
    }
    return mark(time, `Node ${node} truncates ${placeOf(topic, partition)} ${offsets(to, from)}`,
                { icon: 'cut', isBad: true,
                  more: epoch < 0 ? `the leader's log ends at ${end}`
                    : `the leader's epoch ${epoch} ends at ${end}` });
  }

  leader(time, { topic, partition, leader, epoch, isr, eligible }) {
    if (isInternal(topic) || !this.severalBrokers) return undefined;
    const place = placeOf(topic, partition);
    const before = this.leaders.get(place);
    if (before && epoch < before.epoch) return undefined;
    const now = { epoch, leader, isr: list(isr) };
    this.leaders.set(place, now);
    if (!before || epoch > before.epoch) {
      return mark(time, leader < 0 ? `${place} has no leader` : `Node ${leader} leads ${place}`,
                  { icon: 'lead', isBad: leader < 0,
                    more: `epoch ${epoch} · in sync: ${now.isr || 'none'}` +
                      (eligible?.length > 0 ? ` · eligible: ${list(eligible)}` : '') });
    }
    if (before.isr === now.isr) return undefined;
    return mark(time, `In-sync replicas of ${place}: ${now.isr || 'none'}`,
                { icon: 'sync', isMinor: true, more: `before: ${before.isr || 'none'}` });
  }

  // A live recording repeats what it said.
  group(time, event) {
    const { group, type, generation, assigned = [], causes = [] } = event;
    const before = this.groups.get(group) ?? {};
    this.groups.set(group, event);
    const isSame = generation === (before.generation ?? 0);
    if (isSame || causes.length === 0) {
      return type === 'consumer' ? this.moved(time, before, event) : undefined;
    }
    const because = causes.map(({ what, member }) =>
      causes_without_member[what] ?? `${this.nameOf(member)} ${doings[what] ?? what}`);
    return this.generation(time, { group, generation, isConsumer: type === 'consumer' }, assigned,
                           because.join(', '));
  }

  nameOf(member) {
    const actor = this.cast.members.get(member);
    return actor ? this.cast.nameOf(actor) : memberName(member);
  }

  // A member of a consumer group got partitions, or was told to give some up.
  moved(time, before, { group, assigned = [] }) {
    for (const { id, epoch, partitions, revoking } of assigned) {
      const last = before.assigned?.find((member) => member.id === id);
      const got = gained(last?.partitions, partitions);
      const lost = gained(last?.revoking, revoking);
      if (got || lost) {
        return mark(time, `${this.nameOf(id)} ${got ? `gets ${got}` : `gives up ${lost}`}`,
                    { icon: 'group', isMinor: true, more: `${group}, epoch ${epoch}` });
      }
    }
    return undefined;
  }

  // Of another broker than ours: the leader of the group says who reads what.
  synced(time, entry) {
    const { group_id: group, generation_id: generation } = entry.request ?? {};
    const members = assignedIn(entry);
    return members.length > 0 ? this.generation(time, { group, generation }, members) : undefined;
  }

  generation(time, { group, generation, isConsumer }, assigned, more) {
    const members = assigned.map((member) => ({ ...member, who: this.cast.members.get(member.id) }));
    const word = `${isConsumer ? 'epoch' : 'generation'} ${generation}`;
    return mark(time, `${group}: ${word}`, { icon: 'group', group, generation, word, members, more });
  }

  quorum(time, { leader, epoch }) {
    if (!this.cast.isCluster || leader < 0 || epoch <= this.quorumEpoch) return undefined;
    this.quorumEpoch = epoch;
    return mark(time, `Node ${leader} leads the quorum`, { icon: 'lead', more: `epoch ${epoch}` });
  }
}
