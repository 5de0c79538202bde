// All pages. The router takes the first one whose path fits. The server (server/page_files.cc) reads the
// paths from this file, and returns 404 for any other address. All state that is worth a link is in the address.
//
// In a path, * is any part, ? is a part that may be missing, and ** is one or more parts.
import { t } from './labels.mjs';

/**
 * @typedef {object} Page
 * @property {string} path
 * @property {string} module in places/
 * @property {string} [tab] the address of the tab that is marked, if it is not the path's first part
 * @property {boolean} [isPlain] it does not need places.css
 */

/** @type {Page[]} */
const pages = [
  { path: '/', module: 'wire', isPlain: true },
  { path: '/start', module: 'start', tab: '/course' },
  { path: '/course', module: 'course' },
  { path: '/course/end', module: 'course_end' },
  { path: '/labs', module: 'labs' },
  { path: '/lab/**', module: 'lab', tab: '/course' },
  { path: '/drills', module: 'drills' },
  { path: '/drill/?', module: 'drill', tab: '/course' },
  { path: '/notes/**', module: 'note', tab: '/notes/README.md' },
  { path: '/t', module: 'topics' },
  { path: '/t/*/config', module: 'topic_config' },
  { path: '/t/*/?/?', module: 'topic' }, // name, partition, offset
  { path: '/groups/?', module: 'groups' },
  { path: '/experiments', module: 'experiments' },
  { path: '/experiments/partitions', module: 'log_experiment', tab: '/course' },
  { path: '/experiments/retention', module: 'log_experiment', tab: '/course' },
  { path: '/experiments/delivery', module: 'log_experiment', tab: '/course' },
  { path: '/experiment', module: 'experiment', tab: '/course' },
  { path: '/quorum', module: 'quorum', tab: '/course' },
  { path: '/cluster', module: 'cluster' },
  { path: '/runs', module: 'runs' },
  { path: '/run/*', module: 'run', tab: '/runs', isPlain: true },
  { path: '/diagnoses', module: 'diagnoses' },
  { path: '/acls', module: 'acls' },
  { path: '/schemas', module: 'schemas' },
  { path: '/schemas/*/?', module: 'subject' }, // name, version
];

/** @type {(path: string) => string[]} */
export const partsOf = (path) => path.split('/').filter(Boolean);

/** @type {(pattern: string[], parts: string[]) => boolean} */
const fits = (pattern, parts) =>
  (pattern.includes('**') || parts.length <= pattern.length) &&
  pattern.every((wanted, at) => wanted === '?' || (wanted.startsWith('*') ? at < parts.length : wanted === parts[at]));

/** @type {(path: string) => Page} */
export const pageAt = (path) =>
  pages.find((page) => fits(partsOf(page.path), partsOf(path))) ?? { path, module: 'missing' };

// The navigation has three groups: for learning, for looking at the cluster, and behind "More".
export const tabs = () => [
  { address: '/course', name: t('Course'), group: 'learning', key: 'c' },
  { address: '/notes/README.md', name: t('Notes'), group: 'learning', key: '9', needsLabs: true },
  { address: '/', name: t('Wire'), group: 'looking', key: '1' },
  { address: '/t', name: t('Topics'), group: 'looking', key: '2' },
  { address: '/groups', name: t('Groups'), group: 'looking', key: '3' },
  { address: '/cluster', name: t('Cluster'), group: 'looking', key: '4' },
  { address: '/labs', name: t('Labs'), group: 'more', key: '0', needsLabs: true },
  { address: '/experiments', name: t('Experiments'), group: 'more', key: '8' },
  { address: '/drills', name: t('Drills'), group: 'more', needsLabs: true },
  { address: '/runs', name: t('Runs'), group: 'more', key: '5', needsLabs: true },
  { address: '/acls', name: t('ACLs'), group: 'more', key: '6' },
  { address: '/schemas', name: t('Schemas'), group: 'more', key: '7' },
];
