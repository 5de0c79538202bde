// Layout: the buttons that do what ./lab switch does.
import { get, send } from '../api.mjs';
import { t } from '../labels.mjs';
import { h } from '../view.mjs';

const titles = () => ({
  single: t('One broker'),
  'two-brokers': t('Two brokers and a controller'),
  'three-nodes': t('Three nodes'),
});
const look_ms = 200;
const restart_ms_max = 60_000;

// Rethrows the error unless the console is unreachable, which it is while it restarts after a
// switch.
/** @type {(error: { status?: number }) => void} */
function unlessRestarting(error) {
  if (error.status !== 0) throw error;
}

export class Layout {
  wanted = ''; // The name of the layout that is being started, if any.

  /** @param {import('../place.mjs').App} app */
  constructor(app) {
    this.app = app;
  }

  /** The layout that runs; empty if this page cannot change it. */
  get current() {
    const { why_no_grading: whyNot, drill, layout = '' } = this.app.console;
    return whyNot || drill ? '' : layout;
  }

  /** @param {string} layout */
  switchTo(layout) {
    const request = () => send('POST', '/api/layout', { layout });
    return this.replace(layout, request, (described) => described.layout === layout);
  }

  // Ends the drill, which brings back the layout that ran before it.
  endDrill() {
    const request = () => send('POST', '/api/drill/end');
    return this.replace('previous', request, ({ drill }) => !drill);
  }

  /**
   * Sends a request that replaces the brokers and the console, and loads the page of the new console.
   * @param {string} wanted
   * @param {() => Promise<unknown>} request
   * @param {(described: import('../place.mjs').App['console']) => boolean} isNew
   */
  async replace(wanted, request, isNew) {
    const hasRestarted = () => get('/api/console').then(isNew, unlessRestarting);
    this.wanted = wanted;
    this.app.redraw();
    await this.app.try(async () => {
      try {
        await request().catch(unlessRestarting);
        for (let ms = 0; !(await hasRestarted()); ms += look_ms) {
          if (ms > restart_ms_max) throw new Error(t('The console did not restart. Run ./lab console'));
          await new Promise((resolve) => {
            setTimeout(resolve, look_ms);
          });
        }
        location.reload();
      } catch (error) {
        this.wanted = '';
        throw error;
      }
    });
  }

  view() {
    return (
      this.current &&
      h(
        'div',
        { class: 'tools layouts', role: 'group', 'aria-label': t('Layout') },
        Object.entries(titles()).map(([layout, title]) =>
          h(
            'button',
            {
              class: 'plain',
              title: `./lab switch ${layout}`,
              'aria-pressed': `${layout === this.current}`,
              onclick: () => layout === this.current || this.switchTo(layout),
            },
            title,
          ),
        ),
        h('span', { class: 'soft' }, t('Each layout keeps its own data.')),
      )
    );
  }
}
