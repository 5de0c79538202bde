// Cast: who takes part in a recording. Nodes, the clients of the reader's programs, and the lab
// itself, which prepares topics. Each client has a letter and a hue; its letter does not change while
// it has a lane in a live recording, because `known` is the cast of the last drawing.
import { replicaOf } from './messages.mjs';
import { isInternal } from './text.mjs';

const lanes_max = 8;  // more clients than that share the last lane
const hues = 5;
const lane_kept_us = 5_000_000;  // so that many busy clients do not take turns in the lanes

// A live recording does not say which nodes are controllers: those that talk as such.
function votersIn(entries) {
  const own = entries.filter((entry) => entry.listener === 'CONTROLLER');
  return new Set(own.flatMap((entry) => [entry.node, replicaOf(entry)]).filter((node) => node >= 0));
}

// A row says whose its requests are (labs/grader/story/participants.h).
export function noteSpeaker({ who, frames }, exchanges) {
  frames?.forEach((frame) => {
    const exchange = exchanges.get(frame);
    if (exchange) exchange.speaker = who;
  });
}

// The clients that spoke last, by lane. A client keeps the lane that it had in the last drawing.
function newestClients(names, rows, known) {
  const heard = new Map();
  rows.forEach(({ who, is_routine: isRoutine, time_us: time, last_us: last = time }) => {
    if (who && !isRoutine) heard.set(who, Math.max(last, heard.get(who) ?? 0));
  });
  const before = known?.lanes.slice(0, lanes_max - 1) ?? [];
  const sharing = new Set(known?.names.filter((name) => !known.lanes.includes(name)));
  const rank = (name) => (heard.get(`c:${name}`) ?? 0) + (sharing.has(name) ? 0 : lane_kept_us);
  const newest = names.toSorted((a, b) => rank(b) - rank(a)).slice(0, lanes_max - 1);
  const entering = newest.filter((name) => !before.includes(name));
  return newest.map((_, lane) => (newest.includes(before[lane]) ? before[lane] : entering.pop()));
}

export class Cast {
  constructor(document, exchanges, known) {
    const { run, story, entries, isLive } = document;
    this.isLive = isLive;
    this.roles = run?.nodes ?? [];
    this.spareNodes = (run?.lists?.['.spare-nodes'] ?? []).map(Number);  // they do not run at first
    // What the lab did has node 0; so has a broker that is alone, and one with the id 0.
    this.nodesSeen = new Set();
    entries.forEach((entry) => entry.kind === 'exchange' && this.nodesSeen.add(entry.node));
    // The requests of a node that died long ago have left a live recording, but its logs have not.
    if (!run) entries.forEach((entry) => entry.event === 'log' && this.nodesSeen.add(entry.node));
    this.isCluster = this.roles.length > 0 || this.nodesSeen.size > 1;
    this.isLiveCluster = this.isCluster && this.roles.length === 0;
    this.voters = this.isLiveCluster ? votersIn(entries) : new Set();
    this.actors = new Map();
    this.members = new Map();  // a group member's id -> its actor's id
    this.addNodes();
    this.addSpeakers(story, exchanges, known);
  }

  get all() { return [...this.actors.values()]; }
  get clients() { return this.all.filter((actor) => actor.isClient); }
  get nodes() { return this.all.filter((actor) => actor.node !== undefined); }
  of(id) { return this.actors.get(id); }
  nameOf(id) { return this.actors.get(id)?.name ?? id; }
  nodeAt(entry) { return this.isCluster ? entry.node : 0; }

  addNodes() {
    if (!this.isCluster) {
      this.actors.set('n0', { id: 'n0', node: 0, name: 'broker', short: '', role: 'broker' });
      return;
    }
    const last = Math.max(this.roles.length, ...this.nodesSeen);
    for (let node = this.nodesSeen.has(0) ? 0 : 1; node <= last; ++node) {
      const role = this.roles[node - 1] ?? (this.voters.has(node) ? 'broker, controller' : 'broker');
      this.actors.set(`n${node}`,
                      { id: `n${node}`, node, name: `node ${node}`, short: `${node}`, role });
    }
  }

  addSpeakers({ clients = [], rows }, exchanges, known) {
    const names = new Set([...known?.names ?? [], ...clients]);
    rows.forEach((row) => noteSpeaker(row, exchanges));
    for (const speaker of new Set(Array.from(exchanges.values(), (entry) => entry.speaker))) {
      if (speaker?.startsWith('c:')) names.add(speaker.slice(2));
      if (speaker === 'lab') this.addLab();
    }
    this.names = [...names];
    if (names.size <= lanes_max) this.lanes = this.names;
    else this.lanes = this.isLive ? newestClients(this.names, rows, known) : this.names.slice(0, lanes_max - 1);
    this.lanes.forEach((name, lane) => this.addClient(`c:${name}`, name, String.fromCharCode(65 + lane), lane));
    const rest = names.size - this.lanes.length;
    if (rest > 0) this.addClient('others', `${rest} other clients`, '+', this.lanes.length);
    exchanges.forEach((entry) => this.note(entry));
  }

  addLab() {
    this.actors.set('lab', { id: 'lab', name: 'the lab', short: '·', isLab: true });
  }

  addClient(id, name, short, lane) {
    this.actors.set(id, { id, name, short, hue: lane % hues, isClient: true });
  }

  note(entry) {
    const { speaker } = entry;
    entry.to = `n${this.nodeAt(entry)}`;
    entry.who = this.actors.has(speaker) ? speaker : speaker?.startsWith('n') ? entry.to : 'others';
    if (entry.api === 'JoinGroup' && entry.response?.member_id) {
      this.members.set(entry.response.member_id, entry.who);
    } else if (entry.api === 'ConsumerGroupHeartbeat') {
      const member = entry.response?.member_id || entry.request?.member_id;
      if (member) this.members.set(member, entry.who);
    }
  }
}

// When each client was there: [{ from, to, died }]. A program may start again under the same name.
export function livesOf(actor, entries, deaths) {
  const ends = deaths.filter((death) => death.actors.includes(actor.id)).map((death) => death.time_us);
  const lives = [];
  let life;
  entries.forEach((entry) => {
    if (entry.who !== actor.id) return;
    if (!life || (life.died && entry.time_us > life.died)) {
      life = { from: entry.time_us, to: 0, died: ends.find((time) => time >= entry.time_us) };
      lives.push(life);
    }
    life.to = life.died ?? Math.max(life.to, entry.response_time_us ?? entry.time_us);
  });
  return lives;
}

export const controllersOf = (cast) =>
  cast.nodes.filter((node) => /controller/.test(node.role)).length;

function roleOf(node, state, controllers) {
  const own = [...state.partitions.values()].filter((p) => !isInternal(p.topic) && p.logs.has(node));
  const role = state.roles[node];
  const leads = controllers > 1 ? (role ? role === 'leader' : state.quorum?.leader === node)
    : own.some((partition) => partition.leader === node);
  if (state.down.has(node)) return state.down.get(node);
  if (state.isCut(node)) return leads ? 'cut leads' : 'cut';
  // Nobody records a `docker kill`. The cluster stops listing the broker, as it does for a paused one.
  const isInSync = own.some((partition) => partition.leader >= 0 && partition.isr.includes(node));
  if (own.length > 0 && !isInSync && state.listed?.includes(node) === false) return 'offline';
  if (leads) return 'leads';
  if (controllers > 1 && role) return { follower: 'follows', candidate: 'candidate' }[role] ?? 'no leader';
  if (controllers > 1) return state.quorum ? 'follows' : 'up';
  if (own.every((partition) => partition.leader === null)) return 'up';
  return own.every((partition) => partition.isr.includes(node)) ? 'follows' : 'out of sync';
}

function timesOfNewListings({ moments }) {
  const listings = moments.filter(({ kind, entry }) => kind === 'answer' && entry.api === 'Metadata');
  const ids = listings.map(({ entry }) => entry.response.brokers?.map((broker) => broker.node_id).join());
  return listings.filter((_, at) => ids[at] !== ids[at - 1]).map(({ time }) => time);
}

// How each node of a cluster fared: [{ from, to, now }], where now is "leads", "follows", "out of sync",
// "offline", "up", "cut", "cut leads", "paused", "dead", "candidate" or "no leader". Looks at the state once for each of the times.
export function livesOfNodes(cast, times, timeline) {
  const controllers = controllersOf(cast);
  const lives = new Map(cast.nodes.map(({ node }) => [node, []]));
  if (!cast.isCluster) return lives;
  if (cast.isLiveCluster) times = times.concat(timesOfNewListings(timeline)).sort((a, b) => a - b);
  for (const time of times) {
    const state = timeline.at(time);
    for (const [node, spans] of lives) {
      const now = roleOf(node, state, controllers);
      const last = spans.at(-1);
      if (last?.now === now) continue;
      if (last) last.to = time;
      spans.push({ from: time, to: Infinity, now });
    }
  }
  return lives;
}
