// Holds what the v3 views share for one user: the readable key ranges, the watch on them, and its recent events.
import { readScope } from '../api/v3/auth.js';
import { WatchFeed } from '../api/v3/watch.js';
import { summarize } from './values/value-text.js';

/** @import { Bytes, KeyRange } from '../api/v3/bytes.js' */
/** @import { WatchEvent } from '../api/v3/watch.js' */

/**
 * @typedef {{ at: Date, revision: number, key: Bytes, action: string, summary: string }} Change
 * @typedef {{ onevent: (event: WatchEvent) => void, onreset: () => void }} Listener A reset outdates all that was read.
 */

const changesMax = 5000;
const reconnectMs = 1000;

export class V3Session {
  /** @type {Change[]} Oldest first. */
  changes = [];
  changeCount = 0;
  /** @type {{ from: number, to: number } | null} The last revisions that the watch missed. */
  gap = null;
  /** @type {Listener | null} */
  listener = null;
  /** @type {Promise<KeyRange[]> | null} */
  #scope = null;
  /** @type {WatchFeed | null} */
  #feed = null;
  #isPaused = false;
  #generation = 0;

  /** @param {() => void} onchange */
  constructor(onchange) {
    this.onchange = onchange;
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

  /** Stops the watch and drops all that was read, since the user or the permissions have changed. */
  reset() {
    this.#generation++;
    this.#feed?.pause();
    [this.#feed, this.#scope, this.gap, this.changes, this.changeCount] = [null, null, null, [], 0];
  }

  async #start() {
    const generation = this.#generation;
    const { scope, revision } = await readScope().catch((error) => {
      if (generation === this.#generation) {
        this.#scope = null; // The next call tries again.
      }
      throw error;
    });
    if (generation === this.#generation) {
      const startedAt = performance.now();
      this.#feed = new WatchFeed(scope, revision, {
        onevent: (event) => this.#record(event),
        ongap: (from, to) => {
          this.gap = { from, to };
          this.listener?.onreset();
        },
        // Wait if the watch was denied at once, or a server that allows ranges but no watch would get requests in a tight loop.
        ondenied: () => setTimeout(() => this.#reconnect(generation), startedAt + reconnectMs - performance.now()),
      });
      this.setPaused(this.#isPaused);
    }
    return scope;
  }

  /** @param {number} generation */
  #reconnect(generation) {
    if (generation === this.#generation) {
      this.reset();
      this.listener?.onreset();
    }
  }

  /** @param {WatchEvent} event */
  #record(event) {
    const { isDelete, kv } = event;
    const action = isDelete ? 'delete' : kv.version === 1 ? 'create' : 'update';
    this.changes.push({ at: new Date(), revision: kv.modRevision, key: kv.key, action, summary: summarize(kv.value) });
    this.changeCount++;
    if (this.changes.length > changesMax * 1.2) {
      this.changes = this.changes.slice(-changesMax);
    }
    this.listener?.onevent(event);
    this.onchange();
  }
}
