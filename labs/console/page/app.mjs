// The page: its head, the place that the address names (pages.mjs), and the keys.
//
// A place is made with (app, parts of the path). It has view(), and may have title,
// key(name), which is true if it used the key, moved(), for a new #hash, and close().
import { ApiError, askEarly, get, getText } from './api.mjs';
import { ClusterBanner } from './cluster/banner.mjs';
import { loadPath, pathProgress } from './course/path.mjs';
import { Diagnoses } from './diagnoses.mjs';
import { consoleCommand } from './experiments/requirements.mjs';
import { preferredLanguage, shownLanguage, t, useCatalog, withCode } from './labels.mjs';
import { pageAt, partsOf, tabs } from './pages.mjs';
import { languageMenu } from './parts/language_menu.mjs';
import { menu } from './parts/menu.mjs';
import { draw, h, isBusy, scoped, styled, whenStale } from './view.mjs';

// Chromium drops its requests when the machine gets a new network, as from `docker compose up`.
const notArrived = (error) => ({ error: new ApiError(error.message, undefined, 0) });

const patience_ms = 300;  // the old place stays so long while the next one asks the server
const pause = (ms) => new Promise((done) => setTimeout(done, ms));

let before = location.pathname + location.search;  // the address that is shown

class App {
  constructor() {
    this.console = {};
    this.diagnoses = new Diagnoses(this);
    this.banner = new ClusterBanner(this);
    this.place = null;
    this.scope = '';  // what the place is about; another address with the same scope keeps the forms
    this.error = null;
    this.needsToken = false;
    this.failed = null;  // what failed, if it will be tried again
    this.tried = 0;  // counts the calls of try()
    this.failedTry = 0;  // the call whose error is shown
    this.opened = 0;
    this.help = null;  // the dialog with the keys, while it is open
    this.isWaiting = false;
    this.redraw = this.redraw.bind(this);
  }

  // Draws before the browser paints the next time, however often it is called until then.
  redraw() {
    if (this.isWaiting) return;
    this.isWaiting = true;
    requestAnimationFrame(() => {
      this.isWaiting = false;
      this.draw();
    });
  }

  draw() {
    let isStale = true;
    whenStale(() => { isStale = true; });
    for (let round = 0; isStale && round < 3; ++round) {  // a first drawing learns the sizes
      isStale = false;
      draw(document.body, this.view());
    }
    whenStale(this.redraw);
    if (isStale) this.redraw();
    document.title = this.place?.title ? `${this.place.title} · kraftlab` : 'kraftlab';
  }

  view() {
    if (this.needsToken) return tokenView();
    return h('div', { class: `page ${this.place?.layout ?? ''}` },
      this.head(),
      this.banner.view(),
      this.error ? errorView(this.error, this.console, () => this.fail(null)) : undefined,
      scoped(this.scope, this.place?.view()),
      h('p', { class: 'awaiting', 'aria-live': 'polite' }, isBusy() && t('In progress …')),
      this.help?.(() => { this.help = null; this.redraw(); }));
  }

  // The address of the tab that is marked in the header.
  get tab() {
    return pathProgress() ? '/course' : pageAt(location.pathname).tab ?? `/${location.pathname.split('/')[1]}`;
  }

  head() {
    const here = this.tab;
    const shown = tabs().filter(({ needsLabs }) => !needsLabs || this.console.labs !== false);
    const links = (wanted, look) => shown.filter(({ group }) => group === wanted).map(({ address, name }) =>
      h('a', { href: address, class: look, 'aria-current': address === here ? 'page' : undefined }, name));
    const chosen = shown.find(({ group, address }) => group === 'more' && address === here);
    const { languages } = this.console;
    return h('header', null,
      h('a', { class: 'name', href: '/start' }, 'kraftlab'),
      pathProgress(),
      h('div', { class: 'about' }, this.place?.about?.()),
      this.console.read_only && h('span', { class: 'tag' }, t('read-only')),
      this.diagnoses.counter(here),
      h('nav', { key: 'pages', 'aria-label': t('Pages') }, links('learning', 'first'), h('span', { class: 'between-tabs' }), links('looking'),
        menu('more-pages', { sign: `${chosen?.name ?? t('More')} ▾`, class: chosen ? 'chosen' : '' }, links('more'))),
      languages && this.place && !this.place.languageChoice &&
        languageMenu(languages, shownLanguage(), (code) => this.setLanguage(code)),
      h('button', { key: 'theme', class: 'theme', title: t('Light or dark (d)'), onclick: switchTheme,
                    'aria-label': t('Switch between light and dark') }, '◐'));
  }

  // Asks the console what it is, and for the labels in the reader's language.
  async inform() {
    const showedDrill = this.console.drill;
    try {
      this.console = await get('/api/console');
    } catch (error) {
      this.needsToken = error.status === 401;
      if (this.needsToken) await this.loadLabels(['bn', 'ru']);  // the console does not name its languages
      throw error;
    }
    // A page about brokers must keep nothing of those that it showed before a drill's start or end.
    if (showedDrill === !this.console.drill && pageAt(location.pathname).tab !== '/course') this.open();
    await Promise.all([this.loadLabels(), loadPath(this)]);
    this.place?.informed?.();
  }

  async loadLabels(languages = this.console.languages) {
    const wanted = () => preferredLanguage() || this.console.language;
    const code = wanted();
    const hasCatalog = code !== 'en' && languages?.includes(code);
    const catalog = hasCatalog ? await getText(`/${code}.po`) : '';
    if (code !== wanted()) return;  // the reader has chosen again
    useCatalog(hasCatalog ? code : 'en', catalog);
    document.documentElement.lang = shownLanguage();
    this.redraw();
  }

  setLanguage(code) {
    localStorage.setItem('language', code);
    this.translated = this.try(() => Promise.all([this.loadLabels(), loadPath(this)]));
  }

  async open() {
    const [, ...parts] = partsOf(location.pathname).map(decodeURIComponent);
    const turn = ++this.opened;
    askEarly();
    const { module: name, isPlain } = pageAt(location.pathname);
    const loading = import(`./places/${name}.mjs`);
    const module = await (isPlain ? loading : styled(loading)).catch(notArrived);
    if (turn !== this.opened) return;  // the reader is elsewhere already
    this.fail(module.error ?? null);
    if (module.error) return;
    if (this.place && pageAt(location.pathname).tab === '/course') loadPath(this);  // the last step may be done now
    const place = new module.default(this, parts);
    await Promise.race([place.ready, pause(this.place ? patience_ms : 0)]);
    if (turn !== this.opened) {
      place.close?.();
      return;
    }
    this.place?.close?.();
    this.place = place;
    this.scope = `${name} ${parts[0] ?? ''}`;
    this.redraw();
  }

  go(path) {
    history.pushState(null, '', path);
    before = location.pathname + location.search;
    return this.open();
  }

  fail(error, failed = null) {
    if (error && error.status === undefined) console.error(error);  // a fault of the page itself
    Object.assign(this, { error, failed });
    this.redraw();
  }

  // Until the first answer is there; what went wrong is said at the head of the page.
  waiting(text) { return this.error ? undefined : h('p', { class: 'empty' }, text); }

  // Replaces a page's claim that a list is empty, if the list may be out of date. A node that is cut off
  // still responds, with what it knew before.
  get doubt() {
    return this.failed || this.banner.outage ? t('This list is unknown until the whole cluster responds.') : undefined;
  }

  // Runs something that asks the server, and says what went wrong: until the next order, or, for what
  // is `repeated`, until that works again. A late answer to an earlier request leaves the error.
  async try(work, repeated = null) {
    const turn = ++this.tried;
    try {
      if (!repeated) this.fail(null);
      const answer = await work();
      if (repeated && this.failed === repeated && turn > this.failedTry) this.fail(null);
      return answer;
    } catch (error) {
      this.failedTry = turn;
      this.fail(error, repeated);
      return undefined;
    }
  }
}

const errorView = (error, described, close) =>
  h('div', { class: 'error-bar', role: 'alert' }, h('b', { lang: 'en' }, `✕ ${error.message}`),
    error.status === 0
      ? h('span', null, withCode(t('If the console has stopped, start it with `{}`. Then reload the page.', consoleCommand(described))))
      : error.next && h('span', { lang: 'en' }, error.next),
    h('button', { class: 'aside', onclick: close }, t('Close')));

const tokenView = () =>
  h('main', { class: 'empty', role: 'alert' }, h('h1', null, t('This console needs its token')),
    h('p', null, withCode(t('If it is your console, run `./lab console`, and open the address with a token that it prints.'))),
    h('p', null, t('The token changes when the console starts. Only the account that started the console gets in without it.')));

function switchTheme() {
  const root = document.documentElement;
  const isDark = root.dataset.theme ? root.dataset.theme === 'dark'
    : matchMedia('(prefers-color-scheme: dark)').matches;
  root.dataset.theme = isDark ? 'light' : 'dark';
  localStorage.setItem('theme', root.dataset.theme);
}

const app = new App();

// Links of the page itself do not load it again.
document.addEventListener('click', (event) => {
  const link = event.target.closest?.('a[href]');
  const isPlain = !event.defaultPrevented && event.button === 0 &&
    !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);
  if (!link || !isPlain || link.origin !== location.origin || link.target || link.download) return;
  event.preventDefault();
  app.go(link.href);
});

// Back and forward. A place may follow a new #hash by itself.
addEventListener('popstate', () => {
  const now = location.pathname + location.search;
  if (now === before && app.place?.moved) app.place.moved();
  else app.open();
  before = now;
});

addEventListener('keydown', (event) => {
  const isTyping = /^(INPUT|TEXTAREA|SELECT)$/.test(event.target.tagName) && event.target.type !== 'checkbox';
  if (isTyping || event.ctrlKey || event.metaKey || event.altKey || app.help) return;
  const tab = tabs().find(({ key }) => key === event.key);
  if (event.key === '?') {
    styled(import('./help.mjs')).then(({ helpDialog }) => {
      app.help = helpDialog;
      app.redraw();
    });
  } else if (event.key === 'd') switchTheme();
  else if (tab) app.go(tab.address);
  else if (!app.place?.key?.(event.key, event)) return;
  event.preventDefault();
});

const theme = localStorage.getItem('theme');
if (theme) document.documentElement.dataset.theme = theme;
app.redraw();  // the head, while the place is loaded
app.open();
app.translated = app.inform().then(() => { app.diagnoses.follow(); app.banner.follow(); }, (error) => app.fail(error));
