// Timeline: everything that happened, in order, and the state at any moment of it. An answer is a
// moment of its own. Copies of the state are kept on the way, so that a step back is short, too.
import { Readers } from './groups.mjs';
import { State } from './state.mjs';

const copy_every = 4096;  // moments

export class Timeline {
  constructor(entries, events, programs, cast) {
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
