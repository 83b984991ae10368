// The page's one clock: it reads the cluster, its authentication and its alarms, and lets the view refresh itself.
import { isOn } from '../api/auth.js';
import { user } from '../api/client.js';
import { readCluster, readMetrics, slowMs } from '../api/cluster.js';
import { isAuthEnabled } from '../api/v3/auth.js';
import { listAlarms } from '../api/v3/maintenance.js';

/** @import { Alarm } from '../api/v3/maintenance.js' */

const lookMs = 3000;

/** What costs the cluster more is read this often, unless a metric shows that it has changed. */
const roundMs = 15_000;

export class Status {
  /** @type {any} The last that `readCluster` has returned. */
  cluster = null;
  /** @type {unknown} Why the last read has failed. */
  problem = null;
  isSlow = false;
  isV2AuthOn = false;
  isV3AuthOn = false;
  /** Changes when v3's users, roles or authentication may have. */
  v3AuthVersion = '';
  /** @type {Alarm[] | null} Null while they are unknown. */
  alarms = null;
  #readAt = performance.now();
  #askedAt = 0;
  #fingerprint = '';
  /** @type {Map<string, Promise<unknown>>} */
  #running = new Map();

  /**
   * @param {object} handlers
   * @param {() => void} handlers.onchange
   * @param {() => void} handlers.onrestore the cluster has begun another history
   * @param {() => Promise<unknown>} handlers.refreshView
   */
  constructor(handlers) {
    this.handlers = handlers;
  }

  /** Whether the member has stopped responding, so that all that the page shows may be old. */
  get isStale() {
    return this.problem !== null || performance.now() - this.#readAt > 3 * lookMs;
  }

  /** Counts the longer intervals. */
  get round() {
    return Math.floor(performance.now() / roundMs);
  }

  start() {
    setInterval(() => this.#look(), lookMs);
    document.addEventListener('visibilitychange', () => this.#look());
    this.#look();
  }

  /** Reads it all now. A read that is under way may have begun before the change that the user wants to see. */
  async refresh() {
    await this.#running.get('cluster');
    await this.#once('cluster', () => this.#readCluster());
    this.#running.get('access')?.then(() => { this.#fingerprint = ''; });
    this.#fingerprint = '';
    this.#once('access', () => this.#readAccess());
  }

  #look() {
    if (!document.hidden) {
      this.isSlow = this.#running.has('cluster') && performance.now() - this.#askedAt > slowMs;
      this.#once('cluster', () => this.#readCluster());
      this.#once('access', () => this.#readAccess());
      this.#once('view', this.handlers.refreshView);
      this.handlers.onchange();
    }
  }

  /**
   * A slow member is not asked twice. What fails is tried again at the next look.
   * @param {string} name @param {() => Promise<unknown>} read
   */
  #once(name, read) {
    if (!this.#running.has(name)) {
      this.#running.set(name, read().catch(() => {}).finally(() => this.#running.delete(name)));
    }
    return this.#running.get(name);
  }

  async #readCluster() {
    const history = this.cluster?.history;
    this.#askedAt = performance.now();
    try {
      this.cluster = await readCluster();
      this.cluster.history ??= history;
      [this.problem, this.#readAt] = [null, performance.now()];
    } catch (error) {
      this.problem = error;
    }
    this.isSlow = false;
    if (history && this.cluster.history !== history) {
      this.handlers.onrestore();
    }
    this.handlers.onchange();
  }

  async #readAccess() {
    const metric = await readMetrics();
    const flags = ['NOSPACE', 'CORRUPT'].map((alarm) => ({ alarm, flag: metric(`netcd_mvcc_alarm{alarm="${alarm}"}`) }));
    const authRevision = metric('etcd_debugging_auth_revision') ?? `round ${this.round}`;
    const fingerprint = JSON.stringify([flags, authRevision, metric('netcd_auth_v3_enabled'), user(), this.round]);
    if (fingerprint !== this.#fingerprint) {
      this.isV3AuthOn = await isAuthEnabled();
      this.v3AuthVersion = `${authRevision} ${this.isV3AuthOn}`;
      this.isV2AuthOn = await isOn().catch(() => false);
      this.handlers.onchange();
      const raised = flags.filter(({ flag }) => flag === 1).map(({ alarm }) => ({ alarm })); // A guest learns only their kinds.
      this.alarms = flags.every(({ flag }) => flag === 0) ? [] : await listAlarms().catch(() => (raised.length > 0 ? raised : null));
      this.#fingerprint = fingerprint;
      this.handlers.onchange();
    }
  }
}
