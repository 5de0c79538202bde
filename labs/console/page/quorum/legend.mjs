// What the words in the picture of the quorum mean.
import { t } from '../labels.mjs';
import { termOf } from '../model/quorum.mjs';
import { h } from '../view.mjs';

export const meaningOfEpoch = () =>
  t(
    'The number of an election, and of the term that follows it. It has at most one leader, and each voter has one vote in it. A node ignores a leader of an earlier epoch.',
  );

/** @type {() => Record<string, string>} */
const meanings = () => ({
  epoch: meaningOfEpoch(),
  leader: t('The active controller. It writes the metadata log. Partitions have their own leaders.'),
  follower: t("A voter that copies the leader's log."),
  prospective: t('A voter that asks whether the others would vote for it (a pre-vote), before it starts an election.'),
  candidate: t('A voter that has raised its epoch and asks for votes.'),
  unattached: t('A node that follows no leader in its epoch yet. It may have voted.'),
  resigned: t('A leader that has stepped down.'),
  observer: t('A node that copies the log but has no vote, such as a broker that is not a controller.'),
  'no-ops': t('Empty records, which the leader appends twice a second by default.'),
  routine: t('No-ops folded together with minor records, such as blocks of producer IDs.'),
  fence: t(
    'The controller fences a broker whose heartbeats stop, so it leads no partition. Unfencing admits it again.',
  ),
  'high watermark': t("The leader's records before this offset are committed: a majority of the voters has them."),
});

/** @type {(role: string) => string | undefined} */
export const meaningOfRole = (role) => meanings()[role];

/** @type {(part: import('../model/quorum.mjs').Span) => string} */
export const meaningOfRecords = ({ kind, text }) => meanings()[/^(un)?fence /.test(text) ? 'fence' : kind] ?? '';

export const legend = () => [
  h('button', { class: 'legend-button', popovertarget: 'quorum-legend' }, t('Legend')),
  h(
    'dl',
    { id: 'quorum-legend', popover: true },
    Object.entries(meanings()).map(([word, meaning]) => [h('dt', null, termOf(word)), h('dd', null, meaning)]),
  ),
];
