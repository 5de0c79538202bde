// Services: the shop's programs. Each can be stopped and started, and shows its log or its settings.
import { t } from '../labels.mjs';
import { h } from '../view.mjs';
import { read } from './drill_state.mjs';
import { inline } from './text.mjs';

/**
 * @typedef {import('./types.mjs').Service} Service
 * @typedef {{ lines?: string[], settings?: { name: string, value: string }[], needs_restart?: boolean }} Content
 * @typedef {{ service: string, kind: 'logs' | 'settings', content?: Content, edits: Record<string, string> }} Panel
 */

const states = () => ({ running: t('running'), stopped: t('stopped'), crashed: `✕ ${t('crashed')}` });

// Keeps a log scrolled to its end, unless the reader has scrolled up.
/** @param {HTMLElement} log */
function followEnd(log) {
  const wasAtEnd = log.scrollTop + log.clientHeight >= Number(log.dataset.height ?? 0) - 2;
  if (wasAtEnd) log.scrollTop = log.scrollHeight;
  log.dataset.height = `${log.scrollHeight}`;
}

export class Services {
  /** @type {Panel | undefined} */
  panel;

  /** @param {import('./drill_state.mjs').DrillState} state */
  constructor(state) {
    this.state = state;
  }

  async load() {
    const { panel } = this;
    if (panel) panel.content = await read('drill', 'services', panel.service, panel.kind);
  }

  /** @type {(service: string, kind: Panel['kind']) => boolean} */
  isOpen(service, kind) {
    return this.panel?.service === service && this.panel.kind === kind;
  }

  /** @type {(service: string, kind: Panel['kind']) => void} */
  toggle(service, kind) {
    this.panel = this.isOpen(service, kind) ? undefined : { service, kind, edits: {} };
    this.state.refresh.now();
  }

  /** @param {Service[]} services */
  view(services) {
    const rows = services.map((service) => this.row(service));
    return h('section', { key: 'services', class: 'services', 'aria-label': t('Services') }, rows);
  }

  /** @param {Service} service */
  row({ name, state, about }) {
    /** @type {(kind: Panel['kind'], title: string) => unknown} */
    const opener = (kind, title) =>
      h(
        'button',
        { class: 'link', 'aria-expanded': `${this.isOpen(name, kind)}`, onclick: () => this.toggle(name, kind) },
        title,
      );
    const { panel } = this;
    return h(
      'div',
      { key: name, role: 'group', 'aria-label': name },
      h(
        'div',
        { class: 'service' },
        h('b', null, name),
        h('span', null, h('span', { class: state === 'crashed' ? 'bad' : '' }, states()[state]), ' · ', inline(about)),
        opener('logs', t('Logs')),
        opener('settings', t('Settings')),
        state === 'running'
          ? this.button(name, 'stop', t('Stop the service'))
          : this.button(name, 'restart', t('Start the service')),
      ),
      panel?.service === name && panel.content && (panel.kind === 'logs' ? logView(panel) : this.form(panel, state)),
    );
  }

  /** @type {(service: string, command: string, title: string) => unknown} */
  button(service, command, title) {
    const parts = ['services', service, command];
    const isBusy = ['stop', 'restart'].some((any) => this.state.busy.has(`services/${service}/${any}`));
    const onclick = () => isBusy || this.state.execute(parts);
    return (
      this.state.canAct && h('button', { type: 'button', class: 'plain', 'aria-disabled': `${isBusy}`, onclick }, title)
    );
  }

  /** @type {(panel: Panel, state: Service['state']) => unknown} */
  form(panel, state) {
    const { service, content, edits } = panel;
    const { canAct, app } = this.state;
    const onsubmit = async (/** @type {Event} */ event) => {
      event.preventDefault();
      if (await this.state.execute(['services', service, 'settings'], { settings: edits })) panel.edits = {};
      app.redraw();
    };
    const oninput = (/** @type {{ target: HTMLInputElement }} */ { target }) => {
      panel.edits[target.name] = target.value;
      app.redraw();
    };
    const fields = (content?.settings ?? []).map(({ name, value }) =>
      h(
        'label',
        { key: name },
        h('code', null, name),
        h('input', { name, value: edits[name] ?? value, disabled: !canAct, spellcheck: 'false', oninput }),
      ),
    );
    return h(
      'form',
      { key: 'settings', class: 'service-settings', onsubmit },
      fields,
      h(
        'p',
        { class: 'tools' },
        canAct && h('button', { class: 'plain', disabled: Object.keys(edits).length === 0 }, t('Save')),
        content?.needs_restart &&
          state === 'running' && [
            h('span', { role: 'status' }, t('The service uses the new settings after a restart.')),
            this.button(service, 'restart', t('Restart the service')),
          ],
      ),
    );
  }
}

/** @type {(panel: Panel) => unknown} */
const logView = ({ content }) =>
  h(
    'pre',
    { key: 'log', class: 'service-log', lang: 'en', tabindex: 0, drawn: followEnd },
    content?.lines?.length
      ? content.lines.map((line) => h('span', { class: /\b(ERROR|WARN)\b/.test(line) ? 'bad' : '' }, `${line}\n`))
      : t('The log is empty.'),
  );
