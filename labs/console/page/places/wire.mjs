// Wire: what clients and brokers say to each other right now. The cursor at the end follows; a step
// back holds the page still at that moment, /#t1797517004212772, while the recording goes on behind it.
import { ApiError } from '../api.mjs';
import { loadedPath, nextStep } from '../course/path.mjs';
import { Follower } from '../follower.mjs';
import { plural, t, withCode } from '../labels.mjs';
import { placeOf } from '../model/messages.mjs';
import { day } from '../model/text.mjs';
import { Player, recordingView, timeInHash } from '../player.mjs';
import { LiveTimeline } from '../quorum/live_timeline.mjs';
import { h, styled } from '../view.mjs';

const rest_factor = 3;
const rest_ms_max = 500;

// The other pages ask the brokers themselves.
const nothingRecorded = ({ labs, drill }) => h('main', { class: 'welcome' },
  h('h1', null, drill ? t('The Wire page is off during a drill') : t('Nothing is recorded here')),
  drill ? h('p', null, withCode(t('At work, you would have no recording of the requests. The nodes still keep one, so `./lab diagnose` can give you a last hint.')), ' ',
    h('a', { href: '/drill' }, t('Back to the drill'))) : h('p', null, 'This page shows what clients and brokers say to each other. ',
    labs === false ? "It needs a broker's live recording, which the console's option --live names." : [h('code', null, './lab up'),
    ' starts a broker that records it. For any other Kafka, ',
    h('code', null, './lab tap HOST:PORT'), ' records what passes through it.']));

// For a learner who has begun the path, and comes back by the console's address.
function wayBackToCourse() {
  const steps = loadedPath()?.steps ?? [];
  const next = steps.some(({ done }) => done) && steps.some(({ done }) => !done) && nextStep();
  return next && h('aside', { key: 'course', class: 'cluster-banner', 'aria-label': t('Course') },
    h('p', null, h('a', { href: next.address }, t('Continue: {} →', next.title))));
}

export default class WirePlace {
  constructor(app) {
    this.app = app;
    this.layout = 'of-recording';
    this.player = new Player(app.redraw, (beat) => this.sought(beat));
    this.follows = !timeInHash();
    this.isWaiting = false;
    this.restsUntil = 0;
    this.waiting = 0;  // entries that came while the page is held
    this.follower = new Follower(app, (added) => this.changed(added));
  }

  get title() { return t('Wire'); }

  close() {
    this.isClosed = true;
    this.start?.close();
    this.follower.stop();
    this.player.quorum?.close();
  }

  changed(added) {
    if (added === undefined) this.show();
    else if (this.follows) this.showSoon();
    else {
      this.waiting += added;
      this.app.redraw();
    }
  }

  // Reading the recording anew gets a part of the time, so that a key finds the page idle.
  showSoon() {
    this.isStale = true;
    if (this.isWaiting) return;
    this.isWaiting = true;
    setTimeout(() => {
      const began = performance.now();
      this.isStale = false;
      if (this.follows) this.show();
      requestAnimationFrame(() => {  // behind the drawing
        this.isWaiting = false;
        this.restsUntil = performance.now() + rest_factor * (performance.now() - began);
        if (this.isStale) this.showSoon();
      });
    }, Math.min(this.restsUntil - performance.now(), rest_ms_max));
  }

  show() {
    this.waiting = 0;
    const isFirst = !this.player.run;
    this.player.update(this.follower.live.document(), this.follows);
    if (this.player.run.controllers > 1) this.player.quorum ??= new LiveTimeline(this.app);
    if (isFirst || !this.follows) this.moved();
  }

  // To what the address names: a moment, "#w=orders/0/142", the request that wrote that record, or
  // "#r1797517004212772", the request that arrived then.
  moved() {
    const [, name, partition, offset] = /^#w=(.+)\/(\d+)\/(\d+)$/.exec(location.hash) ?? [];
    if (name) {
      const topic = decodeURIComponent(name);
      const frame = this.writerOf(placeOf(topic, partition), Number(offset));
      if (!frame) this.miss(`the request that wrote offset ${offset} of ${topic}`);
      else this.player.go(frame);
    } else if (location.hash.startsWith('#r')) {
      const step = this.player.run.steps.find(({ exchange }) => `#r${exchange?.time_us}` === location.hash);
      if (!step || !this.player.go(step.frame)) this.miss('this request any more');
    } else if (timeInHash()) {
      const { run, beats } = this.player;
      if (beats.length === 0 || timeInHash() < run.start) this.miss('this moment any more');
      else this.player.show(this.player.nearest(timeInHash()));
    }
  }

  miss(what) {
    this.follow();
    this.app.fail(new ApiError(`The recording does not have ${what}`,
                               'It keeps only the newest requests', 404));
  }

  writerOf(place, offset) {
    const wrote = (part) => part.place === place && part.base !== null &&
      part.base <= offset && offset < part.base + part.count;
    return this.player.run.steps.find((step) => step.parts?.some(wrote))?.frame;
  }

  sought(beat) {
    if (beat === this.player.beats.at(-1)) {
      this.follow();
      return;
    }
    this.follows = false;
    history.replaceState(null, '', `/#t${beat.time}`);
  }

  follow() {
    if (location.hash) history.replaceState(null, '', '/');
    if (this.follows) return;
    this.follows = true;
    this.show();
  }

  key(key) {
    if (this.isAtStart) return false;
    if (key === 'End') {
      this.follow();
      return true;
    }
    return this.player.key(key);
  }

  about() {
    if (this.app.console.live === false) return undefined;
    const { live, skipped, isConnected } = this.follower;
    const dropped = live.dropped + skipped;
    const word = !isConnected ? `○ ${t('not connected')}` : this.follows ? `● ${t('live')}` : `‖ ${t('held')}`;
    const date = this.player.beat && day(this.player.beat.time / 1000);  // the rows have only the time of day
    return [h('b', { role: 'status' }, word),
            date !== day(Date.now()) && date && h('span', null, date),
            this.waiting > 0 && h('button', { class: 'link', onclick: () => this.follow() },
                                  plural('{} new event: go to the end', '{} new events: go to the end', this.waiting)),
            dropped > 0 && plural('{} event not shown', '{} events not shown', dropped)];
  }

  // Who has begun the first steps stays with them.
  get isAtStart() { return !this.player.beat || Boolean(this.start?.isBegun); }

  view() {
    const { console, diagnoses } = this.app;
    if (!this.isAtStart) {
      this.start?.close();
      return [wayBackToCourse(), recordingView(this.player, undefined, { ...console, diagnoses })];
    }
    const isUnrecorded = console.live === false;
    if (!isUnrecorded && this.follower.early) return this.app.waiting(t('Connecting to the recording …'));
    this.isLoading ||= styled(import('./start.mjs')).then(({ default: StartPlace }) => {
      if (!this.isClosed) this.start = new StartPlace(this.app);
      this.app.redraw();
    });
    return this.start && (isUnrecorded ? nothingRecorded(console) : this.start.view());
  }
}
