// LiveLog: the end of a topic's log, as the page last saw it. parts/log_picture.mjs draws it.
import { get, path } from './api.mjs';
import { withCells } from './model/log_cells.mjs';

const retry_ms = 100;
const tries_max = 80;

// Kafka's retriable errors, which a new topic, group or segment causes for a moment.
const retriable = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'OFFSET_OUT_OF_RANGE',
]);

/** @type {<T>(request: () => Promise<T>) => Promise<T>} */
export async function patiently(request) {
  for (let tries = 1; ; ++tries) {
    try {
      return await request();
    } catch (/** @type {any} */ error) {
      if (tries === tries_max || !retriable.has(error.code)) throw error;
      await new Promise((done) => setTimeout(done, retry_ms));
    }
  }
}

/** @type {() => Promise<string[]>} */
export const topicNames = async () =>
  (await get('/api/topics?names')).topics.map((/** @type {{ name: string }} */ { name }) => name);

export class LiveLog {
  /**
   * The log is null without a topic, and undefined while it is unknown.
   * @type {import('./model/log_cells.mjs').Log | null | undefined}
   */
  log;
  /**
   * The last log that was loaded, which outlasts a failed request.
   * @type {import('./model/log_cells.mjs').Log | undefined}
   */
  remembered;

  /**
   * Loads the log. The caller must wait for one call before it makes the next.
   * @param {string | null} topic
   * @param {number} [partition] Without a partition, the first few partitions come with records.
   */
  async load(topic, partition) {
    const query = partition === undefined ? '' : `?partition=${partition}`;
    const isGone = (/** @type {any} */ error) => (error.status === 404 ? null : Promise.reject(error));
    try {
      const log = topic && (await patiently(() => get(path('api', 'topics', topic, 'log') + query).catch(isGone)));
      this.log = log ? (this.remembered = withCells(log, this.remembered)) : null;
    } catch (error) {
      this.log = undefined;
      throw error;
    }
  }
}
