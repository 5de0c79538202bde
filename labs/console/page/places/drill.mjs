// One drill. /drill/NAME offers to start that drill, and shows it while it runs. /drill shows the drill that
// runs, or offers a random one. With ?seed=N, a start repeats an earlier drill exactly.
import { path } from '../api.mjs';
import { loadPath, nextStep, onwardFrom, wayTo } from '../course/path.mjs';
import { DrillState, read } from '../drills/drill_state.mjs';
import { nextLook, toolsView } from '../drills/looking.mjs';
import { checkView, hintsView, reviewView } from '../drills/outcome.mjs';
import { Services } from '../drills/services.mjs';
import { shopView } from '../drills/shop.mjs';
import { effortOf, inline, method_note } from '../drills/text.mjs';
import { shownLanguage, t, withCode } from '../labels.mjs';
import { h } from '../view.mjs';

/** @typedef {import('../drills/types.mjs').Status} Status */

/** @type {(rules: string[]) => unknown} */
const rulesView = (rules) =>
  h(
    'ul',
    { class: 'drill-rules' },
    rules.map((rule) => h('li', null, inline(rule))),
  );

export default class DrillPlace {
  /** @type {import('../drills/types.mjs').List | undefined} */
  list;
  /** @type {import('../drills/types.mjs').Section[] | undefined} */
  review;
  // After a check with the verdict "harmed", the review waits for a click, because it would spoil a
  // second attempt.
  hasAskedForReview = false;
  loadedFor = ''; // The drill's state for which `list` and `review` were loaded.

  /**
   * @param {import('../place.mjs').App} app
   * @param {string[]} parts
   */
  constructor(app, [name]) {
    this.app = app;
    /** @type {string | undefined} */
    this.name = name;
    this.state = new DrillState(app, (status) => this.loadDetails(status));
    this.services = new Services(this.state);
    this.ready = this.state.refresh.now();
  }

  get title() {
    return this.name ? t('Drill {}', this.name) : t('Drill');
  }

  close() {
    this.state.refresh.stop();
  }

  about() {
    const { state, name = '', seed = 0 } = this.state.status ?? {};
    return state === 'running' && t('Drill {}, seed {}', name, seed);
  }

  /** @param {Status} status */
  showsReview({ state, review_open: isReviewOpen, last_check: check }) {
    return state === 'running' && isReviewOpen && (check?.verdict !== 'harmed' || this.hasAskedForReview);
  }

  /** @param {Status} status */
  async loadDetails(status) {
    const { state, name, seed, review_open: isReviewOpen, last_check: check } = status;
    if (state !== 'running') this.services.panel = undefined;
    if (state === 'changing') return;
    // /drill becomes the address of the drill that it shows, and so it stays with that drill after the end.
    if (!this.name && name && location.pathname === '/drill') {
      this.name = name;
      history.replaceState(null, '', path('drill', name));
    }
    if (!isReviewOpen) this.hasAskedForReview = false;
    const showsReview = this.showsReview(status);
    const facts = JSON.stringify([state, name, seed, showsReview, check?.verdict, shownLanguage()]);
    if (facts !== this.loadedFor) {
      this.list = await read('drills');
      this.review = showsReview ? (await read('drill', 'review')).sections : undefined;
      if (check?.verdict === 'passed') await loadPath(this.app);
      this.loadedFor = facts;
    }
    await this.services.load();
  }

  view() {
    const { status, pending } = this.state;
    if (pending) {
      const text = pending === 'start' ? t('Starting the nodes and the shop …') : t('Ending the drill …');
      return h('p', { key: 'pending', class: 'empty', role: 'status' }, text);
    }
    if (!status || !this.list) return this.app.waiting(t('Loading the drill …'));
    const isThisOne = status.state !== 'none' && [undefined, status.name].includes(this.name);
    if (!isThisOne) return this.offerView(status);
    return status.state === 'running' ? this.runningView(status) : this.interruptedView(status);
  }

  /**
   * A button for a command of the drill. With a question, the learner has to confirm it.
   * @type {(title: string, command: string, options?: { look?: string, body?: object, question?: string | false }) => unknown}
   */
  button(title, command, { look = 'plain', body, question } = {}) {
    const { state } = this;
    const onclick = () => (!question || confirm(question)) && state.execute([command], body);
    const isAllowed = ['start', 'end'].includes(command) ? state.canSwitch : state.canAct;
    const props = { key: command, class: look, 'aria-disabled': `${state.busy.has(command)}`, onclick };
    return isAllowed && h('button', props, title);
  }

  /** @param {string} command The command to type if this console may not replace the cluster. */
  terminalAdvice(command) {
    const text = t('This console cannot start or end a drill. In a terminal, run `{}`.', command);
    return !this.state.canSwitch && h('p', { class: 'soft' }, withCode(text));
  }

  /** @param {Status} status */
  offerView({ state, name: other }) {
    const drill = this.list?.drills.find(({ name }) => name === this.name);
    const all = h('a', { href: '/drills' }, t('All drills'));
    if (this.name && !drill) return h('p', { class: 'empty' }, t('There is no drill named {}.', this.name), ' ', all);
    const seed = new URLSearchParams(location.search).get('seed');
    const again = state !== 'none';
    const body = { name: this.name, again, ...(seed && { seed: /^\d+$/.test(seed) ? Number(seed) : seed }) };
    const start = again ? t('End it, and start this drill') : t('Start the drill');
    return h(
      'main',
      { key: 'offer', class: 'drills' },
      h('p', { class: 'soft' }, t('You are on call')),
      h('h1', null, drill?.title ?? t('A random drill'), drill && h('small', null, effortOf(drill))),
      drill?.passed && h('p', null, h('b', null, `✓ ${t('You have passed this drill.')}`)),
      h(
        'p',
        null,
        t(
          'A drill starts three nodes and a small shop in which something is wrong. You get only a complaint. Find the cause, and repair it without losing an order.',
        ),
      ),
      h('p', null, t('Your own brokers keep running. The console shows them again when you end the drill.')),
      h(
        'p',
        null,
        drill?.ends_course
          ? t('You can solve this drill in the browser.')
          : t(
              "For this drill, you may need Kafka's tools in a terminal. They come with kraftlab, and the running drill's page has the commands that set them up.",
            ),
      ),
      again && h('p', null, h('a', { href: path('drill', other) }, t('The drill {} has not been ended.', other))),
      h(
        'p',
        { class: 'drill-actions' },
        drill?.passed && onwardFrom(`drill-${drill.name}`),
        this.button(start, 'start', { look: drill?.passed ? 'plain' : 'plain strong', body }),
        h('a', { href: method_note }, t('How to find a cause')),
        all,
      ),
      this.terminalAdvice(
        ['./lab drill start', this.name, seed && /^\d+$/.test(seed) && `--seed ${seed}`].filter(Boolean).join(' '),
      ),
    );
  }

  /** @param {Status} status */
  interruptedView({ title }) {
    return h(
      'main',
      { key: 'interrupted', class: 'drills' },
      h('h1', null, title),
      h('p', null, t('This drill was interrupted, for example by a reboot. Its nodes and its shop are not running.')),
      h(
        'p',
        { class: 'drill-actions' },
        this.button(t('Start the drill again'), 'start', { look: 'plain strong', body: { again: true } }),
        this.button(t('End the drill'), 'end'),
      ),
      this.terminalAdvice('./lab drill end'),
    );
  }

  /** @param {Status} status */
  runningView(status) {
    const { title, ticket, task, rules, folded_rules: folded = [], hints, last_check: check } = status;
    const isChecking = this.state.busy.has('check');
    const brief = [
      h('p', { class: 'soft' }, t('You are on call')),
      h('h1', null, title),
      h('blockquote', null, inline(ticket)),
      h('p', null, h('b', null, t('Your task:')), ' ', inline(task)),
      rulesView(rules.filter((rule) => !folded.includes(rule))),
      folded.length > 0 &&
        h(
          'details',
          { class: 'drill-folded' },
          h('summary', null, t('Leave the other topics and the speed limits as they are')),
          rulesView(folded),
        ),
      h(
        'div',
        { 'aria-live': 'polite' },
        isChecking
          ? h('p', { class: 'soft' }, t('Sending test orders, and comparing all orders with the shipments …'))
          : check && checkView(check),
      ),
      h('p', { class: 'drill-actions' }, this.actions(status)),
      hintsView(hints),
    ];
    return h(
      'main',
      { key: 'running', class: 'drill' },
      h('div', null, brief, this.terminalAdvice('./lab drill end')),
      h(
        'div',
        null,
        // The review arrives before the status that opens it.
        this.showsReview(status) && this.review && reviewView(this.review),
        shopView(status),
        this.services.view(status.services),
        toolsView(status),
      ),
    );
  }

  // The blue button after a pass. It ends the drill first, because the next step needs the learner's own brokers.
  /** @param {string} name */
  onwardButton(name) {
    if (!this.state.canSwitch) return onwardFrom(`drill-${name}`);
    const { address, words } = wayTo(nextStep());
    const onclick = async (/** @type {Event} */ event) => {
      event.preventDefault();
      if (await this.state.execute(['end'])) await this.app.go(address);
    };
    return h('a', { key: 'onward', class: 'plain strong', href: address, onclick }, words);
  }

  /** @param {Status} status */
  actions(status) {
    const { name, hints, hints_total: total, last_check: check, review_open: isReviewOpen } = status;
    const verdict = check?.verdict;
    if (verdict === 'passed') {
      const toList = h('a', { key: 'list', class: 'plain', href: '/drills' }, t('All drills'));
      return [this.onwardButton(name), toList, this.button(t('End the drill'), 'end')];
    }
    const isHarmed = verdict === 'harmed';
    const look = this.state.canAct && nextLook(status, this.services);
    const askForReview = () => {
      this.hasAskedForReview = true;
      this.state.refresh.now();
    };
    return [
      isHarmed && this.button(t('Start the drill again'), 'start', { look: 'plain strong', body: { again: true } }),
      look,
      this.button(check ? t('Check again') : t('Check'), 'check', {
        look: isHarmed || look ? 'plain' : 'plain strong',
      }),
      hints.length < total && this.button(t('Show hint {} of {}', hints.length + 1, total), 'hint'),
      isHarmed &&
        !this.review &&
        h('button', { key: 'review', class: 'link', onclick: askForReview }, t('Read the review')),
      !isReviewOpen &&
        this.button(t('Give up'), 'give-up', {
          look: 'link',
          question: t('Show the cause and the repair? This attempt then no longer counts as a pass.'),
        }),
      this.button(t('End the drill'), 'end', {
        look: 'link',
        question: !isReviewOpen && t('End the drill, and delete its cluster?'),
      }),
    ];
  }
}
