// Programs: whose a connection is. The recording has the process at its other end, if that ran on the
// same computer; and a lab says which processes it started, and what became of them.
const clientOf = (entry) => entry.client_id || 'client';
const processOf = (entry) => entry.process ?? entry.peer?.replace(/:\d+$/, '');

export class Programs {
  constructor(run, end, entries) {
    this.run = run;
    this.events = entries.filter((entry) => entry.event === 'program');
    this.numbers = new Map(this.events.map((event) => [event.process, event.program]));
    this.ofLab = new Set();
    if (run?.lab) this.findConnectionsOfLab(entries, end?.began_us ?? 0);
  }

  // The lab prepares topics while none of its programs runs.
  findConnectionsOfLab(entries, began) {
    const running = new Set();
    for (const entry of entries) {
      if (entry.event === 'program') {
        if (/started|resumed|suspended/.test(entry.is)) running.add(entry.process);
        else running.delete(entry.process);
      } else if (entry.kind === 'connect' && !this.numbers.has(entry.process_group)) {
        const isEarly = this.events.length > 0 ? running.size === 0 : entry.time_us < began;
        if (isEarly) this.ofLab.add(entry.connection);
      }
    }
  }

  isOfLab({ connection }) { return this.ofLab.has(connection); }

  nameOf(program) {
    const acts = this.run?.acts ?? [];
    return acts.length < 2 ? 'The program' : acts[program - 1]?.CLIENT_ID ?? `Program ${program}`;
  }

  // What to show of them: { kind: 'program', time_us, is, name, status, actors }. The first start and
  // an end without trouble go without saying.
  moments(entries) {
    const worth = ({ is, status }, place) =>
      is !== 'stopped' && !(is === 'started' && place === 0) && !(is === 'ended' && status === 0);
    return this.events.filter(worth).map(({ time_us, is, status, program, process }) => {
      const own = entries.filter((entry) => entry.process_group === process && entry.who);
      return { kind: 'program', time_us, is, status, name: this.nameOf(program),
               actors: [...new Set(own.map((entry) => entry.who))] };
    });
  }
}

// Programs with the same client id that ran at the same time: "worker", "worker (2)". One that came
// after another had ended takes its name over, as after a restart.
class Seats {
  constructor(names, stays) {
    this.names = names;
    this.stays = stays;
  }
  nameOf(entry) { return this.names.get(this.stays.get(entry.connection).key); }
}

export function seatsIn(entries, known) {
  const stays = new Map();  // client id and process -> { client, from, to, open connections }
  const of = new Map();     // connection -> stay
  entries.forEach((entry) => {
    if (entry.kind === 'disconnect') leave(of.get(entry.connection), entry);
    if (entry.kind !== 'exchange' || of.has(entry.connection)) return;
    const key = `${clientOf(entry)}|${processOf(entry)}`;
    if (!stays.has(key)) {
      stays.set(key, { key, client: clientOf(entry), from: entry.time_us, open: new Set() });
    }
    const stay = stays.get(key);
    stay.open.add(entry.connection);
    stay.to = Infinity;
    of.set(entry.connection, stay);
  });
  const kept = [...known?.names ?? []].filter(([key]) => stays.has(key));
  return new Seats(seat([...stays.values()], new Map(kept)), of);
}

function leave(stay, { connection, time_us: time }) {
  if (!stay) return;
  stay.open.delete(connection);
  if (stay.open.size === 0) stay.to = time;
}

function seat(stays, names) {
  const free = new Map();  // name -> when its last program had ended
  for (const { key, client, from, to } of stays) {
    for (let number = 1; !names.has(key); ++number) {
      const name = number === 1 ? client : `${client} (${number})`;
      if ((free.get(name) ?? 0) <= from) names.set(key, name);
    }
    free.set(names.get(key), to);
  }
  return names;
}
