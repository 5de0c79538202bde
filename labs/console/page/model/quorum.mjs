// A picture of the quorum (notes/manual/http_api.md), and what the page says about its nodes. Pure.
import { plural, t, translated } from '../labels.mjs';
import { span } from './text.mjs';

/**
 * @typedef {import('../labels.mjs').Phrase} Phrase
 * @typedef {{ from: number, to: number, epoch: number | null, kind: string, text: string, text_phrase?: Phrase,
 *             state: string }} Span
 * @typedef {object} Member
 * @property {number} id
 * @property {string} role The node's role in the quorum, or empty if it is unknown.
 * @property {number | null} epoch
 * @property {number} leader
 * @property {number} vote
 * @property {number[]} granted
 * @property {string} condition
 * @property {number[]} cut_from
 * @property {number | null} recorded_us When the node last recorded its log, or null if it has not
 *   yet.
 * @property {number} log_end
 * @property {number} high_watermark
 * @property {Span[]} log
 * @typedef {{ time_us: number, voters: number[], high_watermark: number, nodes: Member[] }} Picture
 * @typedef {{ time_us: number, kind: string, node: number, candidate: number, text: string, why: string,
 *             text_phrase?: Phrase, why_phrase?: Phrase, picture: Picture }} Step
 * @typedef {{ now: Picture | null, steps: Step[], clock_us?: number }} Timeline
 */

// A node counts as silent after this time. A working one records something at least every 3 s.
const silent_us = 5_000_000;

/** @type {(id: number, known?: Partial<Member>) => Member} */
export const unrecorded = (id, known) => ({
  id,
  role: '',
  epoch: null,
  leader: -1,
  vote: -1,
  granted: [],
  condition: '',
  cut_from: [],
  recorded_us: null,
  log_end: 0,
  high_watermark: -1,
  log: [],
  ...known,
});

/**
 * Without a recording, the leader's response to DescribeQuorum has the log ends, and nothing else.
 * @param {import('./cluster.mjs').Cluster} cluster
 * @param {import('./cluster.mjs').Quorum} quorum
 * @returns {Picture}
 */
export function describedPicture({ quorum: told }, { leader, voters }) {
  const committed = leader === null ? -1 : (told?.high_watermark ?? -1);
  const nodes = [...voters, ...(told?.observers ?? [])].map(({ id, log_end_offset: end = -1 }) => {
    if (leader === null || end < 0) return unrecorded(id);
    const middle = Math.min(Math.max(committed, 0), end);
    const log = [
      { from: 0, to: middle, state: 'committed' },
      { from: middle, to: end, state: 'uncommitted' },
    ]
      .filter(({ from, to }) => from < to)
      .map((part) => ({ ...part, epoch: null, kind: 'unknown', text: '' }));
    return unrecorded(id, { log, log_end: end, ...(id === leader && { role: 'leader', epoch: told?.epoch }) });
  });
  return { time_us: 0, voters: voters.map(({ id }) => id), high_watermark: committed, nodes };
}

/**
 * Returns the picture with a row for every voter and for each node in `ids`.
 * @type {(picture: Picture, ids: number[]) => Picture}
 */
export function withNodes(picture, ids) {
  const all = [...new Set([...picture.nodes.map(({ id }) => id), ...picture.voters, ...ids])].sort((a, b) => a - b);
  return { ...picture, nodes: all.map((id) => picture.nodes.find((node) => node.id === id) ?? unrecorded(id)) };
}

/** @type {(ids: number[]) => string} */
export const listed = (ids) =>
  ids.length > 1 ? t('{} and {}', ids.slice(0, -1).join(', '), `${ids.at(-1)}`) : `${ids[0]}`;

/** @type {(picture: Picture) => number} */
export const majorityOf = ({ voters }) => Math.floor(voters.length / 2) + 1;

// Whether the node is dead. Unless this console killed it, the only sign is that its recording has
// stopped.
/** @type {(node: Member, picture: Picture) => boolean} */
export const isGone = ({ condition, recorded_us: recorded }, { time_us: now }) =>
  condition ? ['dead', 'offline'].includes(condition) : recorded !== null && now - recorded > silent_us;

/** @type {(node: Member, picture: Picture) => string} */
export const roleOf = ({ id, role }, { voters }) =>
  voters.length === 0 ? role || 'node' : voters.includes(id) ? role || 'voter' : 'observer';

// A role, a condition or a kind of record, in the reader's language.
/** @type {(word: string) => string} */
export const termOf = (word) =>
  ({
    epoch: t('epoch'),
    leader: t('leader'),
    follower: t('follower'),
    prospective: t('prospective'),
    candidate: t('candidate'),
    unattached: t('unattached'),
    resigned: t('resigned'),
    observer: t('observer'),
    voter: t('voter'),
    node: t('node'),
    dead: t('dead'),
    paused: t('paused'),
    offline: t('offline'),
    'cut off': t('cut off'),
    routine: t('routine'),
    fence: t('fence'),
    committed: t('committed'),
    uncommitted: t('not committed'),
    removed: t('removed'),
  })[word] ?? word;

/** @type {(node: Member, picture: Picture) => string} */
export function titleOf(node, picture) {
  const { role, epoch } = node;
  const word = termOf(roleOf(node, picture));
  const title = isGone(node, picture) && role ? t('was {}', word) : word;
  return epoch === null ? title : `${title} · ${t('epoch {}', epoch)}`;
}

// Returns a label for what keeps the node from taking part, or an empty string.
/** @type {(node: Member, picture: Picture) => string} */
export function troubleOf({ condition, cut_from: cuts, recorded_us: recorded }, { nodes, time_us: now }) {
  if (condition) return `${condition === 'paused' ? '‖' : '✕'} ${termOf(condition)}`;
  const isAlone = (/** @type {Member} */ node) => node.cut_from.length === nodes.length - 1;
  if (cuts.length > 0 && cuts.length === nodes.length - 1) return `✕ ${t('cut off')}`;
  const links = cuts.filter((id) => !nodes.some((node) => node.id === id && isAlone(node)));
  if (links.length > 0) return `✕ ${t('cut from {}', listed(links))}`;
  return recorded !== null && now - recorded > silent_us ? `? ${t('unknown for {}', span(now - recorded))}` : '';
}

/** @type {(node: Member, picture: Picture) => string} */
export function voteOf({ id, role, vote, granted, leader, recorded_us: recorded }, { voters }) {
  if (recorded === null) return '';
  if (!voters.includes(id)) return leader < 0 ? t('knows no leader') : t('follows node {}', leader);
  const isAsking = role === 'prospective';
  if (granted.length > 1)
    return isAsking ? t('pre-votes from {}', listed(granted)) : t('votes from {}', listed(granted));
  if (granted.length > 0) return isAsking ? t('own pre-vote only') : t('own vote only');
  return vote < 0 ? t('has not voted') : t('voted for node {}', vote);
}

/** @type {(part: Span) => string} */
export function wordsOf({ from, to, kind, text, text_phrase: phrase }) {
  if (text) return translated(phrase ?? text);
  if (kind === 'routine') return t('{} routine', to - from);
  return kind === 'no-ops' ? plural('{} no-op', '{} no-ops', to - from) : plural('{} record', '{} records', to - from);
}

/**
 * The running leader of the newest epoch.
 * @type {(picture: Picture) => Member | undefined}
 */
export const leaderOf = (picture) =>
  picture.nodes.find(
    (node) =>
      node.role === 'leader' &&
      !node.condition &&
      !isGone(node, picture) &&
      picture.nodes.every((other) => (other.epoch ?? 0) <= (node.epoch ?? 0)),
  );

/** @type {(picture: Picture) => Member[]} */
export const runningVotersOf = (picture) =>
  picture.nodes.filter((node) => picture.voters.includes(node.id) && !node.condition && !isGone(node, picture));

// Whether a running voter is asking for votes or pre-votes.
/** @type {(picture: Picture) => boolean} */
export const isElecting = (picture) =>
  runningVotersOf(picture).some(({ role }) => ['prospective', 'candidate'].includes(role));

/**
 * Returns the index at which the last election with a winner began: at the action before it, or
 * else at its first request.
 * @type {(steps: Step[]) => number} The result is -1 if there was no such election.
 */
export function lastElectionIn(steps) {
  const won = steps.findLastIndex(({ kind }) => kind === 'lead');
  const before = steps.findLastIndex(({ kind }, index) => kind === 'lead' && index < won);
  const kinds = steps.map(({ kind }, index) => (before < index && index < won ? kind : ''));
  return kinds.includes('ask') && kinds.includes('action') ? kinds.lastIndexOf('action') : kinds.indexOf('ask');
}
