// Live: the newest part of a recording that still grows. Pure.
//
// Entries come one after another; an answer comes as { kind: "more", frame } and adds its fields to
// its exchange. What is dropped leaves the last word on each log, leader, group and committed offset
// behind, so that the state at the cursor stays whole. Such entries are `kept`: they are no steps.
//
// Rows come with their entries, and again when they grow (labs/grader/story/live_story.h).
import { noteSpeaker } from './cast.mjs';
import { deletedIn } from './messages.mjs';
import { isInternal } from './text.mjs';

const entries_max = 3000;
const entries_after_cut = 2000;
const newest_entries = 500;  // stay even if they are routine

const states = new Set(['log', 'layout', 'leader', 'quorum', 'role', 'group']);

// What an entry has the last word on; undefined for what only happened.
function subjectOf(entry) {
  if (states.has(entry.event)) {
    return `${entry.event}|${entry.node}|${entry.topic ?? entry.group}|${entry.partition ?? ''}`;
  }
  if (entry.kind === 'deed') return `deed|${entry.time_us}`;
  if (entry.kind !== 'exchange' || entry.response?.error_code) return undefined;
  if (entry.api === 'DeleteTopics') return `deleted|${deletedIn(entry)}`;
  const { group_id: group, assignments, topics } = entry.request ?? {};
  if (entry.api === 'SyncGroup' && assignments?.length > 0) return `assigned|${group}`;
  if (entry.api !== 'OffsetCommit' || topics?.length !== 1 || topics[0].partitions?.length !== 1) {
    return undefined;
  }
  return `committed|${group}|${topics[0].name}|${topics[0].partitions[0].partition_index}`;
}

export class Live {
  constructor() {
    this.entries = [];
    this.exchanges = new Map();
    this.rows = new Map();  // by id
    this.kept = new Map();
    this.dropped = 0;  // entries that this page or the server left out
    this.newest = 0;
  }

  // Returns how many steps may have come.
  add(entries, rows) {
    let added = 0;
    for (const entry of entries) {
      if (entry.kind === 'more') this.complete(entry);
      else if (entry.time_us) {
        this.entries.push(entry);
        this.newest = Math.max(this.newest, entry.time_us);
        if (entry.kind === 'exchange') this.exchanges.set(entry.frame, entry);
        ++added;
      }
    }
    for (const row of rows) {
      if (!row.frames || this.exchanges.has(row.frames.at(-1))) this.rows.set(row.id, row);
    }
    if (this.entries.length > entries_max) this.cut();
    return added;
  }

  // An event of the newest moment may come twice: it says the same again.
  has({ kind, frame, time_us: time }) {
    return kind === 'exchange' ? this.exchanges.has(frame) : kind !== 'more' && time < this.newest;
  }

  complete({ kind, frame, ...fields }) {
    const exchange = this.exchanges.get(frame);
    if (exchange) Object.assign(exchange, fields, { parts: undefined });
  }

  // Routine entries go first, so that health checks do not displace the reader's requests.
  takeOld() {
    const told = new Set([...this.rows.values()].flatMap((row) => (!row.is_routine && row.frames) || []));
    const isRoutine = (entry) => (entry.kind === 'exchange' ? !told.has(entry.frame) && !subjectOf(entry)
      : entry.kind.endsWith('connect') || isInternal(entry.topic ?? ''));
    const older = this.entries.slice(0, -newest_entries);
    const old = [...older.filter(isRoutine), ...older.filter((entry) => !isRoutine(entry))]
      .slice(0, this.entries.length - entries_after_cut);
    const gone = new Set(old);
    this.entries = this.entries.filter((entry) => !gone.has(entry));
    return old;
  }

  cut() {
    const old = this.takeOld();
    this.dropped += old.length;
    this.rows.forEach((row) => noteSpeaker(row, this.exchanges));
    for (const entry of old) {
      if (entry.kind === 'exchange') this.exchanges.delete(entry.frame);
      const subject = subjectOf(entry);
      if (subject) this.kept.set(subject, { ...entry, kept: true });
    }
    for (const { id, frames, time_us: time } of this.rows.values()) {
      if (frames ? !this.exchanges.has(frames.at(-1)) : time < this.entries[0].time_us) this.rows.delete(id);
    }
  }

  document() {
    const rows = [...this.rows.values()].filter((row) =>
      !(row.is_unanswered && this.exchanges.get(row.frames[0]).response));
    return { run: null, end: null, verdict: null, story: { rows },
             entries: [...this.kept.values(), ...this.entries] };
  }
}
