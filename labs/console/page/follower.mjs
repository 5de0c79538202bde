// Follower: the live recording, from the newest part of its history on, as long as a place is open.
import { get, listen } from './api.mjs';
import { Live } from './model/live.mjs';

export class Follower {
  // changed(count): so many entries may have come; undefined: the whole recording is a new one.
  // heard(entries, rows): all that comes from now on, wanted or not.
  constructor(app, changed, isWanted = () => true, heard = undefined) {
    Object.assign(this, { app, changed, isWanted, heard, live: new Live(), isConnected: false });
    this.early = [];   // messages that came before the history
    this.news = [];    // rows about nodes and leaders, also from before the history
    this.skipped = 0;  // that the server left out since the history
    this.stop = listen('/api/live', {
      message: (message) => this.receive(message),
      state: (isConnected) => this.connected(isConnected),
    });
  }

  async connected(isConnected) {
    this.isConnected = isConnected;
    this.app.redraw();
    if (!isConnected) return;
    this.early = [];
    this.skipped = 0;
    await this.app.try(async () => {
      const history = await get('/api/live/history');
      this.live = new Live();
      this.news = history.news ?? [];
      this.add(history);
      for (const { entries, rows } of this.early) {
        this.add({ entries: entries.filter((entry) => !this.live.has(entry)), rows });
      }
      this.early = null;
      this.changed();
    });
  }

  receive({ entries = [], rows = [], skipped = 0 }) {
    this.skipped += skipped;
    this.heard?.(entries, rows);
    if (this.early) this.early.push({ entries, rows });
    else this.changed(this.add({ entries, rows }));
  }

  // A row of requests is wanted if they are.
  add({ entries, rows = [] }) {
    return this.live.add(entries.filter(this.isWanted), rows.filter((row) => row.frames || this.isWanted(row)));
  }
}
