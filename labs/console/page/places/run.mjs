// A graded run: /run/ID, /run/ID#f23 at a frame, #t1500 at a time in microseconds; ?all with the
// routine requests. /run/latest stays open and moves on to each new run.
import { get, json, listen, openRun, path, upload } from '../api.mjs';
import { clock, day } from '../model/text.mjs';
import { readRun, unpack } from '../model/unpack.mjs';
import { verdict } from '../parts/verdict.mjs';
import { Player, recordingView, timeInHash } from '../player.mjs';
import { h } from '../view.mjs';

const long_bytes = 2 << 20;
const beginning_bytes = 256 << 10;

const frameInHash = () => Number(/^#f(\d+)/.exec(location.hash)?.[1] ?? 0);
const frameOf = (beat) => beat.steps.find((step) => step.frame)?.frame;

export default class RunPlace {
  // given: a { document } that is read already, or a { file } that was dropped on the page.
  constructor(app, [id], given) {
    this.app = app;
    this.id = id;
    this.layout = 'of-recording';
    this.player = new Player(app.redraw, (beat) => this.write(beat));
    this.player.withRoutine = new URLSearchParams(location.search).has('all');
    this.player.complete = (exchange) => this.complete(exchange);
    this.file = given?.file;
    if (given?.document) this.show(given.document);
    else if (this.file) this.ready = app.try(() => this.readFile(this.file));
    else this.ready = app.try(() => (id === 'latest' ? this.follow() : this.load(id)));
  }

  close() { this.stopListening?.(); }

  async load(id) {
    this.id = id;
    await this.read(openRun(id), get(path('api', 'runs', id, 'beginning')));
  }

  // A long run takes seconds to read. Its beginning is shown meanwhile; if that fails, so does the whole.
  async read(whole, beginning) {
    let isAwaited = true;
    beginning?.then((document) => {
      if (!isAwaited || !document.entries) return;
      this.show({ ...unpack(document), verdict: null, end: {}, pictures: [] }, true);
    }, () => {});
    const document = await whole.then(readRun).finally(() => { isAwaited = false; });
    this.show(document);
  }

  readFile(file) {
    const read = (bytes) => upload('/api/runs/read', bytes);
    return this.read(read(file), file.size > long_bytes ? read(file.slice(0, beginning_bytes)).then(json) : undefined);
  }

  async follow() {
    this.stopListening = listen('/api/runs/latest', {
      message: ({ id }) => {
        if (id === this.id) return;
        history.replaceState(null, '', '/run/latest');  // the frame was one of the run before
        this.app.try(() => this.load(id));
      },
    });
    const { runs } = await get('/api/runs');
    this.hasNoRuns = runs.length === 0;
    this.app.redraw();
    if (runs.length > 0) await this.load(runs[0].id);
  }

  show(document, isBeginning = false) {
    this.isBeginning = isBeginning;
    this.shown?.();
    this.app.redraw();
    this.player.open(document, frameInHash());
    const { run } = this.player;
    if (timeInHash()) this.player.show(this.player.nearest(run.start + timeInHash()));
    this.title = `${run.verdict?.lab ?? ''} ${run.verdict?.title ?? 'Recording'}`.trim();
  }

  // Asks for the whole messages of a brief exchange: once for each, and one at a time.
  async complete(exchange) {
    if (this.isCompleting || exchange.was_asked) return;
    this.isCompleting = exchange.was_asked = true;
    const query = `?frame=${exchange.frame}`;
    exchange.whole = await this.app.try(() => (this.file
      ? upload(`/api/runs/read${query}`, this.file).then(json)
      : get(path('api', 'runs', this.id) + query)));
    this.isCompleting = false;
    this.app.redraw();
  }

  // The address follows the cursor, without a step in the browser's history for each.
  write(beat) {
    const { run, withRoutine } = this.player;
    const frame = frameOf(beat);
    history.replaceState(null, '', location.pathname + (withRoutine ? '?all' : '') +
      (frame ? `#f${frame}` : `#t${beat.time - run.start}`));
  }

  moved() {
    if (this.player.run && frameInHash()) this.player.go(frameInHash());
  }

  about() {
    const { run } = this.player;
    if (!run) return undefined;
    const { verdict: judged } = run;
    const ms = run.start / 1000;
    return [h('b', null, judged ? h('a', { href: path('lab', judged.lab) }, `${judged.lab} ${judged.title}`) : this.id),
            `${day(ms)} ${clock(ms).slice(0, 8)}${judged ? ` · seed ${judged.seed}` : ''}`];
  }

  key(key) { return this.player.run ? this.player.key(key) : false; }

  view() {
    const { player } = this;
    if (!player.run) {
      return this.app.waiting(this.id === 'latest' && this.hasNoRuns
        ? 'No graded run yet. This page opens the next one.' : 'Reading the recording …');
    }
    if (this.isBeginning) {
      return recordingView(player, h('p', { class: 'empty', role: 'status' }, 'This is the beginning. Reading the rest …'));
    }
    return player.beat ? recordingView(player, verdict(player)) : [verdict(player), recordingView(player)];
  }
}
