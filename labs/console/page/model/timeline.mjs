// Timeline: everything that happened, in order, and the state at any moment of it. An answer is a
// moment of its own. Copies of the state are kept on the way, so that a step back is short, too.
import { Readers } from './groups.mjs';
import { placeOf, producedIn } from './messages.mjs';
import { State } from './state.mjs';

const copy_every = 4096;  // moments

export class Timeline {
  constructor(entries, events, programs, cast) {
    if (events.some(({ event }) => event === 'duplicate' || event === 'unanswered')) linkEvents(entries);
    this.moments = [];
    entries.concat(programs).forEach((entry) => {
      const kind = entry.kind === 'exchange' ? 'request' : entry.kind;
      if (kind === 'connect' || kind === 'disconnect' || entry.event === 'program') return;
      this.moments.push({ time: entry.time_us, kind, entry });
      if (entry.kind === 'exchange' && entry.response) {
        this.moments.push({ time: entry.response_time_us, kind: 'answer', entry });
      }
    });
    this.moments.sort((a, b) => a.time - b.time);  // stable: equal times keep their order
    const hasLogEvents = events.some(({ event }) => event === 'log');
    this.state = new State(cast, hasLogEvents);
    this.applied = 0;
    this.seen = 0;  // moments that were applied at least once
    this.readers = new Readers();
    this.copies = [this.state.clone()];
  }

  // The caller only reads it, and only until the next call.
  at(time) {
    if (this.applied > 0 && this.moments[this.applied - 1].time > time) this.rewind(time);
    while (this.applied < this.moments.length && this.moments[this.applied].time <= time) {
      const { groups } = this.state;
      const moment = this.moments[this.applied++];
      this.state.apply(moment);
      if (this.applied > this.seen) {
        this.seen = this.applied;
        if (groups !== this.state.groups) this.readers.note(moment.time, this.state.groups);
      }
      const copy = this.applied / copy_every;
      if (Number.isInteger(copy) && !this.copies[copy]) this.copies[copy] = this.state.clone();
    }
    return this.state;
  }

  rewind(time) {
    let copy = this.copies.length - 1;
    while (copy > 0 && this.moments[copy * copy_every - 1].time > time) --copy;
    this.state = this.copies[copy].clone();
    this.applied = copy * copy_every;
  }
}

const batchOf = (node, place, { producer_id: id, producer_epoch: epoch, sequence }) =>
  `${node}|${place}|${id}|${epoch}|${sequence}`;
const callOf = (entry) => `${entry.client_id}|${entry.correlation_id}`;

// What the brokers' events say about single requests. A batch that came again was recognized; a
// node got no answer to what it had asked. Both are noted in the exchange: `recognized`, `never_arrived`.
function linkEvents(entries) {
  const last = new Map();  // batch or call -> its latest exchange
  for (const entry of entries) {
    if (entry.kind === 'exchange') {
      last.set(callOf(entry), entry);
      if (entry.api !== 'Produce') continue;
      for (const { place, batch } of producedIn(entry)) {
        if (batch?.producer_id >= 0) last.set(batchOf(entry.node, place, batch), entry);
      }
    } else if (entry.kind === 'deed' && entry.text.startsWith('restart')) {
      forget(last, `n${entry.text.split(' ')[1]}`);
    } else if (entry.event === 'duplicate') {
      const retry = last.get(batchOf(entry.node, placeOf(entry.topic, entry.partition), entry));
      if (retry) retry.recognized = true;
    } else if (entry.event === 'unanswered') {
      const asked = last.get(callOf(entry));
      if (asked) asked.never_arrived = true;
    }
  }
}

// A node that restarts counts its requests from 1 again.
function forget(last, node) {
  for (const [key, { who }] of last) if (who === node) last.delete(key);
}
