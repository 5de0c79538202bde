// The guided experiments, as the page of all experiments shows them.
import { t } from '../labels.mjs';

export const experiments = () => [
  {
    address: '/experiment',
    title: t('Consumer groups'),
    question: t('How does a group share the work?'),
    text: t(
      'Add consumers, send them a hot key, and kill one of them. See who gets which partition, and which orders are processed twice.',
    ),
  },
  {
    address: '/cluster?experiment',
    layout: 'two-brokers',
    title: t('A leader dies'),
    question: t("What is lost when a partition's leader dies?"),
    text: t(
      'Customers send orders to two brokers, and you kill the leader. Change one setting in each round, and count the lost orders.',
    ),
  },
  {
    address: '/quorum',
    layout: 'three-nodes',
    title: t('The quorum decides'),
    question: t('Who becomes the next controller, and what is committed?'),
    text: t('Take controllers out of a quorum of three. Step through each election, and see what needs a majority.'),
  },
];
