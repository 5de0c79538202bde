// The guided experiments, from first to last. `id` is that of the script, and sketch.mjs draws `sketch`.
import { t } from '../labels.mjs';

export { markDone } from '../course/path.mjs';

export const experiments = () => [
  {
    id: 'partitions-experiment',
    address: '/experiments/partitions',
    minutes: 5,
    note: 'partition',
    lab: '04',
    sketch: ['0000', '11', '222'],
    title: t('Partitions and offsets'),
    question: t('Where does a record go?'),
    text: t('Send orders with keys, and read them with two groups. See what a commit stores, and rewind a group.'),
  },
  {
    id: 'retention-experiment',
    address: '/experiments/retention',
    minutes: 5,
    note: 'retention',
    lab: '06',
    sketch: ['xxx 01 20', '', 'x1x20 01'],
    title: t('Retention and compaction'),
    question: t('When is a record removed?'),
    text: t('Let old records expire, keep only the latest value of each key, and delete a key.'),
  },
  {
    id: 'delivery-experiment',
    address: '/experiments/delivery',
    minutes: 5,
    note: 'delivery',
    lab: '11',
    sketch: ['201>x01', '', '201>2201'],
    title: t('Delivery'),
    question: t('Can an order be lost or doubled?'),
    text: t('Crash a consumer before and after its commit, and a producer in the middle of a transaction.'),
  },
  {
    id: 'group-experiment',
    address: '/experiment',
    minutes: 5,
    note: 'consumer_group',
    lab: '10',
    sketch: ['0000>o', '1111>o', '2222>!'],
    title: t('Consumer groups'),
    question: t('How does a group share the work?'),
    text: t(
      'Add consumers, send them a hot key, and kill one of them. See who gets which partition, and which orders are processed twice.',
    ),
  },
  {
    id: 'leader-experiment',
    address: '/cluster?experiment',
    minutes: 5,
    note: 'failover',
    lab: '13',
    sketch: ['! 333xx', '', '* 333'],
    layout: 'two-brokers',
    title: t('A leader dies'),
    question: t("What is lost when a partition's leader dies?"),
    text: t(
      'Customers send orders to two brokers, and you kill the leader. Change one setting in each round, and count the lost orders.',
    ),
  },
  {
    id: 'quorum-experiment',
    address: '/quorum',
    minutes: 10,
    note: 'quorum',
    lab: '15',
    sketch: ['* 3311', 'o 3311', '! 33'],
    layout: 'three-nodes',
    title: t('The quorum decides'),
    question: t('Who becomes the next controller, and what is committed?'),
    text: t('Take controllers out of a quorum of three. Step through each election, and see what needs a majority.'),
  },
];
