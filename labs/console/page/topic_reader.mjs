// TopicReader: asks the server for a topic and one page of its messages, and again when a record came
// while the newest page is shown.
import { get, getBlob, listen, path } from './api.mjs';
import { after, before, decode, inOrder, page_records } from './model/pages.mjs';

const tail_ms = 150;   // between two looks at a busy topic
const poll_ms = 2000;  // without a recording nobody says that a record came

// "$.a.b = 7" is a path, and everything else is text, also "$9.99".
function filterOf(find, view) {
  const [, place, value] = /^(\$[.[][^=]*?)\s*(?:={1,3}\s*(.*))?$/.exec(find) ?? [];
  if (!place) return find ? { contains: find, view } : {};
  if (value === undefined) return { path: place };
  return { path: place, equals: /^'.*'$/.test(value) ? JSON.stringify(value.slice(1, -1)) : value };
}

export class TopicReader {
  scanned = 0;
  undecoded = 0;

  constructor(app, place, hash) {
    Object.assign(this, { app, place, topic: null, records: null, ranges: null, unavailable: [],
                          isSearching: false, wholes: new Map() });
    this.asked = decode(hash) ?? (place.chosen === undefined ? null : { to: `${place.chosen + 1}` });
    this.follows = !this.asked && !place.find;
  }

  stop() {
    this.isStopped = true;
    this.isSearching = false;
    clearTimeout(this.timer);
    this.stopListening?.();
  }

  // Call this when the page has its data. For a first listener, the console reads the recording's
  // history, and responds to no other request meanwhile.
  listen() {
    if (!this.follows || this.isStopped) return;
    this.stopListening = listen('/api/live', {
      state: (isConnected) => isConnected && this.lookAgain(tail_ms),  // for the records that came before
      message: ({ entries = [] }) => {
        const isOurs = (entry) => entry.event === 'log' && entry.topic === this.place.name;
        if (entries.some(isOurs)) this.lookAgain(tail_ms);
      },
    });
  }

  lookAgain(after_ms) {
    if (this.timer && after_ms === poll_ms) return;
    clearTimeout(this.timer);
    this.timer = setTimeout(async () => {
      this.timer = undefined;
      if (this.follows && !document.hidden) await this.load();
      if (!this.isStopped && !this.timer) this.lookAgain(poll_ms);
    }, after_ms);
  }

  async start() {
    await this.load();
    if (this.follows) this.lookAgain(poll_ms);
    else if (this.isSearching) this.app.try(() => this.searchOn(), this);
  }

  load() {
    return this.app.try(async () => {
      const [details, answer] = await Promise.all([get(path('api', 'topics', this.place.name)), this.ask(this.asked)]);
      this.topic = { groups: [], ...details };
      Object.assign(this, { records: [], ranges: [], scanned: 0, undecoded: 0, unavailable: [] });
      this.add(answer);
    }, this);
  }

  // One request searches only a part of a long partition.
  async searchOn() {
    const isForward = this.asked && !this.asked.to;
    try {
      while (this.isSearching) {
        const page = isForward ? after(this.ranges) : { ...this.asked, ...before(this.ranges) };
        this.add(await this.ask(page, page_records - this.records.length));
      }
    } finally {
      this.isSearching = false;
    }
  }

  ask(page, limit = page_records) {
    const { name, partition, find, format, isCommittedOnly } = this.place;
    const { at, from, to } = page ?? {};
    const query = new URLSearchParams({ limit, ...filterOf(find, format), ...(partition !== undefined && { partition }),
                                        ...(isCommittedOnly && { isolation: 'read_committed' }), ...(at && { at_ms: at }) });
    // The offsets are not escaped, because they can be a thousand. The last 0 leaves out the other partitions.
    return get(`${path('api', 'topics', name, 'records')}?${query}${from ? `&from=${from}` : ''}${to ? `&to=${to},0` : ''}`);
  }

  add({ records, ranges, scanned = 0, undecoded = 0, unavailable = [], more }) {
    const covered = new Map(this.ranges.map((range) => [range.partition, range]));
    for (const { partition, from, to } of ranges) {
      const known = covered.get(partition) ?? { from, to };
      covered.set(partition, { partition, from: Math.min(from, known.from), to: Math.max(to, known.to) });
    }
    this.ranges = [...covered.values()];
    this.records = inOrder([...this.records, ...records]);
    this.scanned += scanned;
    this.undecoded += undecoded;
    this.unavailable = [...new Set([...this.unavailable, ...unavailable])];
    this.isSearching = Boolean(this.place.find) && more && this.records.length < page_records && !this.isStopped;
    this.app.redraw();
  }

  // All of a key or value that was cut.
  async whole(where) {
    if (this.wholes.has(where)) return;
    this.wholes.set(where, null);
    const blob = await this.app.try(() => getBlob(where), where);
    if (blob) this.wholes.set(where, wholeOf(new Uint8Array(await blob.arrayBuffer())));
    this.app.redraw();
  }
}

function wholeOf(bytes) {
  try {
    return { text: new TextDecoder('utf-8', { fatal: true }).decode(bytes), size: bytes.length };
  } catch {
    return { bytes, size: bytes.length };
  }
}
