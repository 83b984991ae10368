// Holds what the v3 views share for one user: the readable key ranges, the watch on them, and its recent events.
import { readScope } from '../api/v3/auth.js';
import { isV3Error } from '../api/v3/gateway.js';
import { WatchFeed } from '../api/v3/watch.js';
import { ChangeLog } from '../live/change-log.js';
import { summaryOf } from '../values/value-text.js';

/** @import { KeyRange } from '../api/bytes.js' */
/** @import { WatchEvent } from '../api/v3/watch.js' */

/** @typedef {{ onevent: (event: WatchEvent) => void, onreset: () => void }} Listener A reset outdates all that was read. */

const reconnectMs = 1000;

const isRefusal = (/** @type {unknown} */ error) => isV3Error(error, 'guest', 'denied', 'login');

export class V3Session {
  log = new ChangeLog();
  /** @type {Listener | null} */
  listener = null;
  /** @type {Promise<KeyRange[]> | null} */
  #scope = null;
  /** @type {WatchFeed | null} */
  #feed = null;
  #isPaused = false;
  #generation = 0;
  #authVersion = '';

  /** @param {() => void} onchange @param {() => void} onrestore */
  constructor(onchange, onrestore) {
    this.onchange = onchange;
    this.onrestore = onrestore;
  }

  /** Whether changes do not arrive at the moment. */
  get isBroken() {
    return this.#feed?.isBroken ?? false;
  }

  /** Returns the ranges that the user may read. The first call starts the watch, so no later read misses a change. */
  connect() {
    this.#scope ??= this.#start();
    return this.#scope;
  }

  /** Frees the watch's connection, or takes it again. @param {boolean} isPaused */
  setPaused(isPaused) {
    this.#isPaused = isPaused;
    this.#feed?.[isPaused ? 'pause' : 'resume']();
  }

  /** Starts again if the user may now read other keys. @param {string} authVersion changes when the permissions may have */
  async check(authVersion) {
    const refused = (/** @type {unknown} */ error) => (isRefusal(error) ? null : Promise.reject(error));
    const [generation, old] = [this.#generation, await this.connect().catch(refused)];
    if (authVersion !== this.#authVersion) {
      const scope = await readScope().then((found) => found.scope, refused);
      this.#authVersion = authVersion;
      if (JSON.stringify(scope) !== JSON.stringify(old)) {
        this.#onpermissions(generation);
      }
    }
  }

  /** Drops all that was read, since the user has changed. */
  reset() {
    this.#stop();
    this.log = new ChangeLog();
  }

  /** Reads the scope and the keys again, and keeps the list of changes. */
  restart() {
    const wasConnected = this.#scope !== null;
    this.#stop();
    if (wasConnected) {
      this.connect().catch(() => {}); // The view reports it.
      this.listener?.onreset();
      this.onchange();
    }
  }

  #stop() {
    this.#generation++;
    this.#feed?.pause();
    [this.#feed, this.#scope] = [null, null];
  }

  async #start() {
    const generation = this.#generation;
    const { scope, header } = await readScope().catch((error) => {
      if (generation === this.#generation && !isRefusal(error)) {
        this.#scope = null; // The next call tries again. A refusal holds until `check` finds a change.
      }
      throw error;
    });
    if (generation === this.#generation) {
      const startedAt = performance.now();
      this.#feed = new WatchFeed(scope, header, {
        onevent: (event) => this.#record(event),
        ongap: (from, to) => {
          this.log.note('revisionsMissed', { from, to });
          this.listener?.onreset();
          this.onchange();
        },
        // Wait if the watch was denied at once, or a server that allows ranges but no watch would get requests in a tight loop.
        ondenied: () => setTimeout(() => this.#onpermissions(generation), startedAt + reconnectMs - performance.now()),
        onrestore: this.onrestore,
      });
      this.setPaused(this.#isPaused);
    }
    return scope;
  }

  /** @param {number} generation */
  #onpermissions(generation) {
    if (generation === this.#generation) {
      this.log.note('permissionsNotice');
      this.restart();
    }
  }

  /** @param {WatchEvent} event */
  #record(event) {
    const { isDelete, kv } = event;
    const action = isDelete ? 'delete' : kv.version === 1 ? 'create' : 'update';
    this.log.add({ revision: kv.modRevision, key: kv.key, action, text: summaryOf(kv.value) });
    this.listener?.onevent(event);
    this.onchange();
  }
}
