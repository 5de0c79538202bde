// State: partitions, groups and nodes after everything up to some moment. apply() takes one moment
// more; clone() makes it cheap to go back.
//
// A log is a list of segments: records that one Produce request wrote, in the order of offsets:
//   { from, to, base, who, frame, records, transaction }   who and frame are missing for unknown writers;
//   base is the offset of the first of `records`
import { onGroups } from './groups.mjs';
import { committedIn, deletedIn, placeOf, producedIn, replicaOf, topicOf } from './messages.mjs';

const after_append = new Set([7, 20]);  // errors that leave the records in the log
const concurrent_transactions = 51;     // the coordinator is aborting the open transaction
const waiting_max = 100;                // batches that a log has not appended yet

export const emptyLog = (node) => ({ node, start: 0, end: 0, highWatermark: 0, segments: [] });

export class State {
  constructor(cast, hasLogEvents) {
    this.cast = cast;
    this.hasLogEvents = hasLogEvents;
    this.partitions = new Map();
    this.groups = new Map();  // replaced with each change: other states share it (groups.mjs)
    this.down = new Map();  // node -> 'dead' | 'paused'
    this.started = [];      // the nodes that the grader has started; replaced with each change
    this.cuts = [];         // [[1, 2]]: the link between two nodes; [[1]]: all links of one
    this.listed = null;     // the brokers of the last Metadata response
    this.quorum = null;
    this.roles = {};        // node -> its role in the quorum; replaced with each change
    this.waiting = new Map();  // sent to a log and not appended yet
    this.begun = new Map();    // transactional id -> how many of its transactions have ended
    this.committed = new Map();  // transaction -> true or false, once it has ended
    this.pending = new Map();  // transactional id -> the offset commits of its open transaction
  }

  clone() {
    const copy = Object.assign(Object.create(State.prototype), this);
    copy.partitions = new Map([...this.partitions].map(([place, partition]) => [place, {
      ...partition,
      logs: new Map([...partition.logs].map(([node, log]) =>
        [node, { ...log, segments: log.segments.slice() }])),
      commits: new Map(partition.commits),
    }]));
    copy.down = new Map(this.down);
    copy.cuts = this.cuts.slice();
    copy.begun = new Map(this.begun);
    copy.committed = new Map(this.committed);
    copy.pending = new Map(this.pending);
    copy.waiting = new Map([...this.waiting].map(([log, sent]) => [log, sent.slice()]));
    return copy;
  }

  apply({ kind, entry }) {
    if (kind === 'request') this.request(entry);
    else if (kind === 'answer') this.answers[entry.api]?.call(this, entry);
    else if (kind === 'event') this.events[entry.event]?.call(this, entry);
    else if (kind === 'deed') this.deed(entry.text.split(' '));
    else if (kind === 'program') this.program(entry);
  }

  partition(topic, index) {
    const place = placeOf(topic, index);
    let partition = this.partitions.get(place);
    if (!partition) {
      partition = { place, topic, index, leader: null, epoch: 0, isr: [], logs: new Map(),
                    commits: new Map() };
      this.partitions.set(place, partition);
    }
    return partition;
  }

  log(partition, node) {
    if (partition.replicas?.includes(node) === false) return emptyLog(node);
    if (!partition.logs.has(node)) partition.logs.set(node, emptyLog(node));
    return partition.logs.get(node);
  }

  // Takes the replicas from the leader's report, because another node may report an older assignment later.
  assign(partition) {
    const replicas = partition.reported?.[partition.leader];
    if (!replicas) return;
    Object.assign(partition, { replicas, firstReplicas: partition.firstReplicas ?? replicas });
    for (const held of partition.logs.keys()) if (!replicas.includes(held)) partition.logs.delete(held);
  }

  // One transaction of a producer, which has many under the same id.
  transactionOf({ transactional_id: id }) {
    return id ? `${id}#${this.begun.get(id) ?? 0}` : undefined;
  }

  endTransaction(request, isCommitted) {
    const id = request.transactional_id;
    this.committed.set(this.transactionOf(request), isCommitted);
    this.begun.set(id, (this.begun.get(id) ?? 0) + 1);
    if (isCommitted) this.pending.get(id)?.forEach((entry) => this.commit(entry));
    this.pending.delete(id);
  }

  commit(entry) {
    const group = entry.request.group_id;
    for (const { topic, partition, offset, error } of committedIn(entry)) {
      if (error !== 0) continue;
      const { commits } = this.partition(topic, partition);
      const track = commits.get(group)?.track ?? [];
      commits.set(group, { group, offset, who: entry.who, track: tracked(track, entry.who, offset) });
    }
  }

  // '' for records that every consumer may read, else 'open' or 'aborted'.
  fateOf({ transaction }) {
    if (transaction === undefined || this.committed.get(transaction)) return '';
    return this.committed.has(transaction) ? 'aborted' : 'open';
  }

  request(entry) {
    if (entry.api === 'JoinGroup') onGroups.join.call(this, entry);
    if (entry.api === 'Fetch' && this.cast.isLiveCluster) this.followerFetch(entry);
    if (entry.api !== 'Produce') return;
    // A fault kept this batch from the broker. If it waited, it would take the place of its transaction's marker.
    if (entry.request?.transactional_id && entry.fault && !entry.response_time_us) return;
    const node = this.cast.nodeAt(entry);
    for (const produced of producedIn(entry)) {
      if (produced.error && !after_append.has(produced.error)) continue;
      const log = placeOf(produced.place, node);
      if (!this.waiting.has(log)) this.waiting.set(log, []);
      const waiting = this.waiting.get(log);
      waiting.push({ produced, who: entry.who, frame: entry.frame,
                     transaction: this.transactionOf(entry.request) });
      if (waiting.length > waiting_max) waiting.shift();
    }
  }

  // A follower fetches from its log's end. If it is killed, its own last events may never be written.
  followerFetch(entry) {
    const node = replicaOf(entry);
    for (const topic of entry.request?.topics ?? []) {
      for (const { partition: index, fetch_offset: end, current_leader_epoch: epoch } of topic.partitions ?? []) {
        const partition = this.partitions.get(placeOf(topicOf(topic), index));
        if (end > partition?.logs.get(node)?.end && epoch === partition.epoch) this.moveEnd(partition, node, end);
      }
    }
  }

  deed([order, ...nodes]) {
    nodes = nodes.map(Number);
    if (order === 'kill' || order === 'stop') this.down.set(nodes[0], 'dead');
    else if (order === 'pause') this.down.set(nodes[0], 'paused');
    else if (order === 'restart') this.restart(nodes[0]);
    else if (order === 'cut') this.cuts.push(nodes);
    else if (order === 'heal') this.heal(nodes[0]);
  }

  restart(node) {
    this.down.delete(node);
    this.started = [...this.started, node];
  }

  // Of one node or of all: its network, and a paused process goes on.
  heal(node) {
    this.cuts = node ? this.cuts.filter((cut) => !cut.includes(node)) : [];
    for (const [each, how] of [...this.down]) {
      if (how === 'paused' && (!node || each === node)) this.down.delete(each);
    }
  }

  // Of a link's two ends, the one that has lost more links; both, if they have lost as many.
  isCut(node) {
    const cutsOf = (each) => this.cuts.filter((cut) => cut.includes(each));
    return cutsOf(node).some((cut) => cut.length < 2 || cut.every((each) =>
      this.down.get(each) !== 'dead' && cutsOf(each).length <= cutsOf(node).length));
  }

  // Its partitions stay with the member until the session times out.
  program({ is, actors }) {
    if (is !== 'killed') return;
    for (const { id, members } of this.groups.values()) {
      this.regroup(id, members.map((member) =>
        (actors.includes(member.who) ? { ...member, isDead: true } : member)));
    }
  }

  regroup(id, members, more) {
    const before = this.groups.get(id);
    const isDead = (each) => before?.members.some((member) => member.id === each.id && member.isDead);
    this.groups = new Map(this.groups).set(id, { ...before, id, ...more, members: members.map((each) =>
      ({ ...each, who: this.cast.members.get(each.id), isDead: each.isDead || isDead(each) })) });
  }

  // What an append event says: the log of this node ends at `end` now.
  moveEnd(partition, node, end) {
    const log = this.log(partition, node);
    while (log.end < end) {
      const segment = this.takeSent(partition, log, end) ??
        this.copied(partition, log, this.nextSent(partition, log, end));
      log.segments.push(segment);
      log.end = segment.to;
    }
    if (end < log.end) {  // truncated
      log.segments = log.segments.filter((segment) => segment.from < end)
        .map((segment) => (segment.to > end ? { ...segment, to: end } : segment));
      log.end = end;
    }
  }

  waitingFor(partition, log) { return this.waiting.get(placeOf(partition.place, log.node)) ?? []; }

  // Where the next known batch begins. What is before it has another writer: a transaction's marker.
  nextSent(partition, log, end) {
    const bases = this.waitingFor(partition, log).map(({ produced }) => produced.base);
    return Math.min(end, ...bases.filter((base) => base !== null && base > log.end));
  }

  takeSent(partition, log, end) {
    const waiting = this.waitingFor(partition, log);
    let at = waiting.findIndex(({ produced }) => produced.base === log.end);
    if (at < 0) at = waiting.findIndex(({ produced }) =>
      produced.base === null && produced.count <= end - log.end);
    if (at < 0) return undefined;
    const { produced: { count, records }, who, frame, transaction } =
      at === 0 ? waiting.shift() : waiting.splice(at, 1)[0];
    return { from: log.end, to: log.end + Math.max(count, 1), base: log.end, records, who, frame, transaction };
  }

  // From another replica, or from before the recording.
  copied(partition, log, end) {
    for (const other of partition.logs.values()) {
      const source = other === log ? undefined : other.segments.findLast((segment) =>
        segment.from <= log.end && segment.to > log.end);
      if (source) return { ...source, from: log.end, to: Math.min(source.to, end) };
    }
    return { from: log.end, to: end };
  }
}

// Events that the brokers record about themselves: broker/evidence/state.h.
State.prototype.events = {
  log(entry) {
    const partition = this.partition(entry.topic, entry.partition);
    const node = this.cast.nodeAt(entry);
    this.moveEnd(partition, node, entry.log_end);
    const log = this.log(partition, node);
    log.highWatermark = entry.high_watermark;
    if (entry.log_start > log.start) {
      log.start = entry.log_start;
      log.segments = log.segments.filter((segment) => segment.to > log.start);
    }
  },
  // A topic that is created again starts with empty logs and with epoch 0.
  layout({ topic, partition: index, topic_id: id, node, replicas }) {
    if (this.cast.roles.length > 0) {
      const partition = this.partition(topic, index);
      partition.reported = { ...partition.reported, [node]: replicas };
      this.assign(partition);
    }
    if (!this.cast.isLiveCluster) return;
    const known = this.partition(topic, index);
    if (known.id && known.id !== id) this.partitions.delete(known.place);
    this.partition(topic, index).id = id;
  },
  leader(entry) {
    const partition = this.partition(entry.topic, entry.partition);
    if (entry.epoch < partition.epoch) return;
    Object.assign(partition, { leader: entry.leader, epoch: entry.epoch, isr: entry.isr });
    this.assign(partition);
    for (const node of this.cast.isCluster ? entry.isr : [0]) this.log(partition, node);
  },
  truncation(entry) {
    this.moveEnd(this.partition(entry.topic, entry.partition), this.cast.nodeAt(entry), entry.to);
  },
  quorum({ leader, epoch }) {
    if (epoch >= (this.quorum?.epoch ?? 0)) this.quorum = { leader, epoch };
  },
  role({ node, role }) {
    this.roles = { ...this.roles, [node]: role };
  },
  group: onGroups.event,
};

State.prototype.answers = {
  ...onGroups,
  Produce(entry) {
    if (this.hasLogEvents) return;  // another broker than ours: its answers say where the log ends
    for (const produced of producedIn(entry)) {
      if (produced.base === null) continue;
      const partition = this.partition(produced.topic, produced.partition);
      const node = this.cast.nodeAt(entry);
      partition.leader ??= node;
      const end = produced.base + produced.count;
      if (end > this.log(partition, node).end) this.moveEnd(partition, node, end);
      this.log(partition, node).highWatermark = end;
    }
  },
  Metadata({ response: { brokers } }) {
    if (this.cast.isLiveCluster && brokers?.length > 0) this.listed = brokers.map((broker) => broker.node_id);
  },
  // A finished run keeps its deleted topics, because its verdict may be about their records.
  DeleteTopics(entry) {
    if (!this.cast.isLive) return;
    const deleted = new Set(deletedIn(entry));
    for (const { place, topic } of this.partitions.values()) {
      if (deleted.has(topic)) this.partitions.delete(place);
    }
  },
  OffsetCommit(entry) {
    this.commit(entry);
  },
  TxnOffsetCommit(entry) {
    const id = entry.request.transactional_id;
    this.pending.set(id, [...(this.pending.get(id) ?? []), entry]);
  },
  EndTxn({ request, response }) {
    if (!response.error_code) this.endTransaction(request, request.committed);
  },
  // Whoever takes over a transactional id aborts what its predecessor left open.
  InitProducerId({ request, response }) {
    const aborts = !response.error_code || response.error_code === concurrent_transactions;
    if (request.transactional_id && aborts) this.endTransaction(request, false);
  },
};

// Who brought a group's committed offset how far.
function tracked(track, who, offset) {
  const last = track.at(-1);
  return last?.who === who
    ? [...track.slice(0, -1), { ...last, to: offset }]
    : [...track, { from: last?.to ?? 0, to: offset, who }].slice(-50);
}
