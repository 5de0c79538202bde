// Steps: the rows of a story (labs/grader/story/rows.h), tied to the entries that they tell. A row of
// folded requests has a step for each. All words are the row's.
import { fetchedIn, producedIn } from './messages.mjs';

const waitsForData = ({ api }) => api === 'Fetch' || api === 'ShareFetch';

class CallStep {
  constructor(row, exchange) {
    const time = (waitsForData(exchange) && exchange.response_time_us) || exchange.time_us;
    this.row = row;
    this.exchange = exchange;
    this.time = Math.min(Math.max(time, row.time_us), row.last_us);
    this.retryOf = undefined;
  }

  get type() { return 'call'; }
  get frame() { return this.exchange.frame; }
  get api() { return this.exchange.api; }
  get who() { return this.exchange.who; }
  get to() { return this.exchange.to; }
  get tone() { return this.row.tone; }
  get quiet() { return this.row.is_routine; }
  get fault() { return this.row.fault; }
  get rules() { return this.row.rules; }
  get isLate() { return this.row.is_late; }
  get parts() { return this.partsOf('Produce', producedIn); }
  get got() { return this.partsOf('Fetch', fetchedIn); }
  get count() { return this.parts?.[0].count; }

  // What the request has for the row's partition.
  partsOf(api, read) {
    const parts = this.api === api ? read(this.exchange).filter(({ place }) => place === this.row.object) : [];
    return parts.length > 0 ? parts : undefined;
  }
}

function stepsOf(row, exchanges) {
  if (!row.frames) return [{ ...row, type: 'mark', time: row.time_us }];
  const steps = [];
  row.frames.forEach((frame) => {
    const exchange = exchanges.get(frame);
    if (exchange && !exchange.kept) steps.push(new CallStep(row, exchange));
  });
  return steps;
}

// [{ row, steps }]. A live recording may have dropped the first requests of a row.
export function linesOf(rows, exchanges) {
  const lines = rows.map((row) => ({ row, steps: stepsOf(row, exchanges) }))
    .filter(({ steps }) => steps.length > 0);
  const retried = new Set(rows.map((row) => row.retry_of).filter(Boolean));
  const tries = new Map();
  lines.forEach(({ row, steps }) => {
    if (row.retry_of) steps[0].retryOf = tries.get(`${row.retry_of} ${row.object}`);
    steps.forEach((step) => retried.has(step.frame) && tries.set(`${step.frame} ${row.object}`, step));
  });
  return lines;
}
