// Steps: the moments of a recording that are worth a row, in their order.
import { callOf, SentBatches } from './calls.mjs';
import { Marks } from './marks.mjs';
import { span } from './text.mjs';

const waitsForData = ({ api }) => api === 'Fetch' || api === 'ShareFetch';
const none = [];
const waits_us = 100_000;  // others did not wait for such an answer: it is a row of its own

// The answer of a call that took long, where it came.
function lateAnswer(step) {
  const reply = { ...step, isLate: true, time: step.end, verb: 'Answer',
                  object: `after ${span(step.end - step.time)}`, facts: [], key: '', call: step,
                  retryOf: undefined };
  Object.assign(step, { waits: true, tone: 'wait', answer: 'waits …', rules: [] });
  return reply;
}

export class Steps {
  // ruled: frame -> findings that it decided
  constructor({ moments, events, cast, ruled }) {
    Object.assign(this, { cast, ruled });
    this.context = { sent: new SentBatches(), joined: new Set() };
    this.marks = new Marks(cast, events.some(({ causes }) => causes?.length > 0));
    this.late = new Map();  // exchange -> the step of its answer
    this.all = [];
    moments.forEach((moment) => this.add(moment));
    this.all.sort((a, b) => a.time - b.time);
  }

  add(moment) {
    const { kind, entry } = moment;
    const mark = this.marks.of(moment);
    if (entry.kept) return;  // from before what is shown: model/live.mjs
    // A Fetch waits for data: it is told when they come.
    const speaks = waitsForData(entry) && entry.response ? kind === 'answer' : kind === 'request';
    if (speaks) this.call(entry);
    if (kind === 'answer' && this.late.has(entry)) this.all.push(this.late.get(entry));
    if (mark) this.all.push(mark);
  }

  call(entry) {
    const from = this.cast.nodeOf(entry.who);
    this.context.isNode = from !== undefined;
    const step = callOf(entry, this.context);
    if (entry.never_arrived && !step.quiet) {
      step.tone = 'lost';
      step.answer += ', never arrived';
    }
    if (waitsForData(entry)) step.time = step.end;
    step.rules = this.ruled.get(entry.frame) ?? none;
    if (step.rules.length > 0) step.quiet = false;
    if (!step.quiet && step.api === 'Produce' && step.end - step.time > waits_us) {
      this.late.set(entry, lateAnswer(step));
    }
    this.all.push(step);
  }
}
