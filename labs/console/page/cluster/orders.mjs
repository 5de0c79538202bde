// Orders: the buttons that act on the nodes of ./lab cluster. Each names the command that does the same.
import { send } from '../api.mjs';
import { t } from '../labels.mjs';
import { losesQuorum } from '../model/cluster.mjs';
import { h } from '../view.mjs';

/**
 * @typedef {keyof typeof commands} Name
 * @typedef {{ node?: number, other?: number }} Nodes
 */

const commands = { kill: 'kill', pause: 'pause', resume: 'heal', revive: 'restart', cut: 'cut', heal: 'heal' };

/**
 * @param {Name} name
 * @param {Nodes} nodes
 */
const commandOf = (name, { node, other }) => ['./lab cluster', commands[name], node, other].filter(Boolean).join(' ');

const warning = () =>
  t(
    'This loses the quorum: fewer than a majority of the controllers would remain. Until they are back, no partition gets a new leader. Continue?',
  );

export class Orders {
  /** @type {{ command: string, output: string } | undefined} */
  last;
  /**
   * The cluster as the page currently shows it.
   * @type {import('../model/cluster.mjs').Cluster | undefined}
   */
  cluster;

  /**
   * @param {import('../place.mjs').App} app
   * @param {() => Promise<void>} done Called after each command, because the cluster may have
   *   changed.
   */
  constructor(app, done) {
    this.app = app;
    this.done = done;
  }

  /**
   * @param {Name} name
   * @param {Nodes} body
   */
  async give(name, body) {
    if (
      ['kill', 'pause', 'cut'].includes(name) &&
      this.cluster &&
      losesQuorum(this.cluster, body) &&
      !confirm(warning())
    )
      return;
    const order = { command: commandOf(name, body), output: '…' };
    this.last = order;
    const answer = await this.app.try(() => send('POST', `/api/cluster/${name}`, body));
    if (this.last === order) this.last = answer;
    await this.done();
  }

  /**
   * @param {Name} name
   * @param {string} title
   * @param {Nodes} body
   */
  button(name, title, body) {
    const command = commandOf(name, body);
    return h(
      'button',
      { class: 'plain', title: command, 'aria-label': `${title} ${command}`, onclick: () => this.give(name, body) },
      title,
    );
  }

  /**
   * The first button stays the same element, so it keeps the focus when Kill becomes Restart.
   * @param {import('../model/cluster.mjs').ClusterNode} node
   * @param {boolean} isAlone
   */
  ofNode({ id: node, state }, isAlone) {
    if (state === 'killed') return this.button('revive', t('Restart'), { node });
    if (state === 'paused') {
      return [this.button('kill', t('Kill'), { node }), this.button('resume', t('Resume'), { node })];
    }
    return [
      this.button('kill', t('Kill'), { node }),
      this.button('pause', t('Pause'), { node }),
      state === 'cut'
        ? this.button('heal', t('Reconnect'), { node })
        : !isAlone && this.button('cut', t('Cut off'), { node }),
    ];
  }

  /** @param {import('../model/cluster.mjs').Link[]} links */
  ofLinks(links) {
    /** @param {Event & { currentTarget: HTMLFormElement }} event */
    const submit = (event) => {
      event.preventDefault();
      const [node, other] = event.currentTarget.link.value.split(' ').map(Number);
      return this.give('cut', { node, other });
    };
    return (
      links.length > 0 &&
      h(
        'form',
        { class: 'inline', onsubmit: submit },
        h(
          'label',
          null,
          `${t('Link')} `,
          h(
            'select',
            { name: 'link' },
            links.map(({ from, to, cut }) =>
              h('option', { value: `${from} ${to}` }, `${from} – ${to}${cut ? ` (${t('cut')})` : ''}`),
            ),
          ),
        ),
        h('button', { class: 'plain' }, t('Cut')),
        links.some(({ cut }) => cut) &&
          h(
            'button',
            { class: 'plain', type: 'button', title: commandOf('heal', {}), onclick: () => this.give('heal', {}) },
            t('Heal all'),
          ),
      )
    );
  }

  status() {
    return h(
      'span',
      { role: 'status', class: 'soft' },
      this.last && [h('code', null, `$ ${this.last.command}`), this.last.output && ` → ${this.last.output}`],
    );
  }
}
