// Cast: who takes part in a recording. Nodes, the clients of the reader's programs, and the lab
// itself, which prepares topics. Each client has a letter and a hue; its letter never changes while
// a live recording grows, because `known` is the cast of the last drawing.
import { Programs, seatsIn } from './programs.mjs';
import { replicaOf } from './messages.mjs';
import { isInternal } from './text.mjs';

const lanes_max = 8;  // more clients than that share the last lane
const hues = 5;

const stem = (name) => name.replace(/\d+$/, '');
const ending = (name) => Number(/\d+$/.exec(name)?.[0] ?? 0);

// "packer-10" comes after "packer-9"; otherwise in the order of their first requests.
function inOrder(names) {
  const stems = [...new Set(names.map(stem))];
  return stems.flatMap((each) =>
    names.filter((name) => stem(name) === each).sort((a, b) => ending(a) - ending(b)));
}

// A live recording does not say which nodes are controllers: those that talk as such.
function votersIn(entries) {
  const own = entries.filter((entry) => entry.listener === 'CONTROLLER');
  return new Set(own.flatMap((entry) => [entry.node, replicaOf(entry)]).filter((node) => node >= 0));
}

export class Cast {
  constructor(document, known) {
    const { run, end, entries } = document;
    this.roles = run?.nodes ?? [];
    // What the lab did has node 0; so has a broker that is alone, and one with the id 0.
    this.nodesSeen = new Set();
    entries.forEach((entry) => entry.kind === 'exchange' && this.nodesSeen.add(entry.node));
    this.isCluster = this.roles.length > 0 || this.nodesSeen.size > 1;
    this.voters = this.isCluster && this.roles.length === 0 ? votersIn(entries) : new Set();
    this.programs = new Programs(run, end, entries);
    this.seats = seatsIn(entries, known?.seats);
    this.actors = new Map();
    this.members = new Map();  // a group member's id -> its actor's id
    this.addNodes();
    this.addSpeakers(entries, known?.names ?? []);
  }

  get all() { return [...this.actors.values()]; }
  get clients() { return this.all.filter((actor) => actor.isClient); }
  get nodes() { return this.all.filter((actor) => actor.node !== undefined); }
  of(id) { return this.actors.get(id); }
  nameOf(id) { return this.actors.get(id)?.name ?? id; }
  nodeOf(id) { return this.actors.get(id)?.node; }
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

  addSpeakers(entries, known) {
    const names = new Set(known);
    const latest = new Map();  // connection -> an exchange of it
    entries.forEach((entry) => {
      if (entry.kind !== 'exchange') return;
      const like = latest.get(entry.connection);
      if (like && like.listener === entry.listener && like.client_id === entry.client_id &&
          replicaOf(like) === replicaOf(entry)) {
        entry.who = like.who;
        entry.to = like.to;
        return;
      }
      latest.set(entry.connection, entry);
      entry.who = this.speakerOf(entry);
      entry.to = `n${this.nodeAt(entry)}`;
      if (entry.who.startsWith('c:')) names.add(entry.who.slice(2));
      if (entry.who === 'lab') this.addLab();
    });
    this.names = known.length > 0 ? [...names] : inOrder([...names]);
    this.names.forEach((name, place) => this.addClient(name, place));
    entries.forEach((entry) => this.note(entry));
  }

  addLab() {
    this.actors.set('lab', { id: 'lab', name: 'the lab', short: '·', isLab: true });
  }

  addClient(name, place) {
    const shares = this.names.length > lanes_max && place >= lanes_max - 1;
    const id = shares ? 'others' : `c:${name}`;
    if (this.actors.has(id)) return;
    const rest = this.names.length - lanes_max + 1;
    this.actors.set(id, {
      id,
      name: shares ? `${rest} other clients` : name,
      short: shares ? '+' : String.fromCharCode(65 + place),
      hue: place % hues,
      isClient: true,
    });
  }

  // Followers and controllers say their id; so does the client id of a broker's own requests.
  speakerOf(entry) {
    const replica = replicaOf(entry);
    if (entry.listener === 'CONTROLLER' || entry.listener === 'INTERNAL' || replica >= 0) {
      const said = replica >= 0 ? replica : Number(/(\d+)/.exec(entry.client_id)?.[1] ?? 0);
      return this.actors.has(`n${said}`) ? `n${said}` : this.nodes[0].id;
    }
    return this.programs.isOfLab(entry) ? 'lab' : `c:${this.seats.nameOf(entry)}`;
  }

  note(entry) {
    if (entry.kind !== 'exchange') return;
    if (!this.actors.has(entry.who)) entry.who = 'others';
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
  const leads = controllers > 1 ? state.quorum?.leader === node
    : own.some((partition) => partition.leader === node);
  if (state.down.has(node)) return state.down.get(node);
  if (state.isCut(node)) return leads ? 'cut leads' : 'cut';
  if (leads) return 'leads';
  if (controllers > 1) return 'follows';
  if (own.length === 0) return 'up';
  return own.every((partition) => partition.isr.includes(node)) ? 'follows' : 'behind';
}

// How each node of a cluster fared: [{ from, to, now }], where now is "leads", "follows", "behind",
// "up", "cut", "cut leads", "paused" or "dead". Looks at the state once for each of the times.
export function livesOfNodes(cast, times, timeline) {
  const controllers = controllersOf(cast);
  const lives = new Map(cast.nodes.map(({ node }) => [node, []]));
  if (!cast.isCluster) return lives;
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
