// The terms of the experiment with the quorum. Three of them have another meaning for a partition.
import { t } from '../labels.mjs';

/** @type {(id: number, role: string, log: string[], marks: number[]) => import('./terms.mjs').Box} */
const voter = (id, role, log, marks) => ({ name: t('node {}', id), role, leads: id === 1, log, committed: 2, marks });

const log = ['create orders', 'create refunds', 'create returns'];

/** @type {() => import('./terms.mjs').Terms} */
export const terms = () => ({
  caption: t('Three controllers with their metadata logs. Only one has the dashed record, so it is not committed.'),
  drawing: [
    { words: t('A quorum of three controllers'), marks: [1, 2] },
    voter(1, t('leader'), log, [3, 6, 7]),
    { words: `↓ ${t('copies of the records')}`, marks: [] },
    voter(2, t('follower'), log.slice(0, 2), [4, 5]),
    voter(3, t('follower'), log.slice(0, 1), [4]),
  ],
  definitions: [
    [
      t('Controller'),
      t(
        "A server, or node, that stores the cluster's metadata: which topics exist, and which broker leads each partition. Each change is a record in the metadata log. Here, each node is a broker, too.",
      ),
    ],
    [t('Quorum'), t('All controllers together. Each is a voter. A majority is more than half of them: two of three.')],
    [
      t('Leader'),
      t("The one controller that appends to the metadata log. It is not a partition's leader, but it chooses those."),
    ],
    [t('Follower'), t("A voter that copies the leader's log.")],
    [
      t('Committed record'),
      t(
        "A record that a majority has. It counts only then. This differs from a consumer's commit, and from a partition's, which needs all in-sync replicas. The high watermark is the offset where the committed records end.",
      ),
    ],
    [
      t('Election and epoch'),
      t(
        'A voter that has lost the leader asks the others for their votes. With a majority, it becomes the leader. The epoch is the number of that election.',
      ),
    ],
    [
      t('Other records'),
      t(
        '"unfence broker 2" admits that broker to the cluster. No-ops are empty records, which the leader appends twice a second. "Routine" stands for no-ops and other minor records.',
      ),
    ],
  ],
});
