// Follows the changes of key ranges, and reads their history.
import { encodeRange } from '../bytes.js';
import { dropToken, isV3Error, stream, V3Error } from './gateway.js';
import { parseKeyValue } from './kv.js';
import { mayBeOld, readHeader } from './range.js';

/** @import { KeyRange } from '../bytes.js' */
/** @import { KeyValue } from './kv.js' */
/** @typedef {{ isDelete: boolean, kv: KeyValue, previous: KeyValue | null }} WatchEvent */

const [backoffMinMs, backoffMaxMs] = [250, 2000];

/** @param {any} response @returns {WatchEvent[]} */
const eventsOf = (response) => (response.events ?? []).map((/** @type {any} */ event) => ({
  isDelete: event.type === 'DELETE', kv: parseKeyValue(event.kv), previous: event.prev_kv ? parseKeyValue(event.prev_kv) : null,
}));

/** Watches ranges on one stream. After a disconnect or a pause, each watch resumes after its last event. */
export class WatchFeed {
  /** @type {AbortController | null} */
  #running = null;
  #isFirstStream = true;
  /** Whether the stream has failed, and is not back yet. */
  isBroken = false;

  /**
   * @param {KeyRange[]} ranges
   * @param {any} header of a read. The feed starts after its revision.
   * @param {object} handlers
   * @param {(event: WatchEvent) => void} handlers.onevent
   * @param {(from: number, to: number) => void} handlers.ongap gets revisions that were compacted before the feed had read them
   * @param {() => void} handlers.ondenied the feed has stopped, because the user may no longer read a range
   * @param {() => void} handlers.onrestore the feed has stopped, because the cluster has another history
   */
  constructor(ranges, header, handlers) {
    this.watches = ranges.map((range) => ({ range, next: Number(header.revision) + 1 }));
    this.header = header;
    this.handlers = handlers;
  }

  resume() {
    if (!this.#running && this.watches.length > 0) {
      this.#running = new AbortController();
      this.#run(this.#running.signal);
    }
  }

  pause() {
    this.#running?.abort();
    this.#running = null;
  }

  /** @param {AbortSignal} signal */
  async #run(signal) {
    for (let backoffMs = backoffMinMs; !signal.aborted; backoffMs = Math.min(backoffMaxMs, backoffMs * 2)) {
      try {
        if (!this.#isFirstStream && await this.#wasRestored() && !signal.aborted) {
          this.pause();
          this.handlers.onrestore();
          return;
        }
        this.#isFirstStream = false;
        await this.#follow(signal, () => { [backoffMs, this.isBroken] = [backoffMinMs, false]; });
      } catch (error) {
        this.isBroken = !signal.aborted;
        if (isV3Error(error, 'token')) {
          dropToken();
        } else if (isV3Error(error, 'guest', 'denied', 'login') && !signal.aborted) {
          this.pause();
          this.handlers.ondenied();
        }
      }
      await new Promise((resolve) => setTimeout(resolve, backoffMs));
    }
  }

  /** A watch from a revision that a restored cluster has yet to reach would stay silent. */
  async #wasRestored() {
    const [old, header] = [this.header, await readHeader(this.watches[0].range)];
    if (mayBeOld()) {
      throw new V3Error('no leader');
    }
    this.header = header;
    return header.cluster_id !== old.cluster_id || Number(header.raft_term) < Number(old.raft_term)
      || this.watches.some(({ next }) => next > Number(header.revision) + 1);
  }

  /** @param {AbortSignal} signal @param {() => void} onresponse */
  async #follow(signal, onresponse) {
    const requests = this.watches.map(({ range, next }) =>
      ({ create_request: { ...encodeRange(range), start_revision: next, progress_notify: true } }));
    for await (const response of stream('watch', requests, signal)) {
      signal.throwIfAborted();
      const watch = this.watches[Number(response.watch_id ?? 0)]; // The server numbers the watches of a stream from 0.
      if (response.compact_revision) {
        // Skip the compacted revision too: etcd 3.4 has lost its deletes.
        this.handlers.ongap(watch.next, Number(response.compact_revision));
        watch.next = Number(response.compact_revision) + 1;
        return;
      }
      if (response.canceled) {
        throw new V3Error(response.cancel_reason ?? '');
      }
      onresponse();
      if (!response.created) {
        const events = eventsOf(response);
        watch.next = Math.max(watch.next, (events.at(-1)?.kv.modRevision ?? Number(response.header.revision)) + 1);
        events.forEach(this.handlers.onevent);
      }
    }
  }
}

/**
 * Yields the changes of a range after the last compaction and up to a revision, each with the value that it replaced. Only for netcd:
 * the history ends at a progress response, which etcd may send early or not at all.
 * @param {KeyRange} range @param {number} revision @param {AbortSignal} signal
 * @returns {AsyncGenerator<WatchEvent[]>}
 */
export async function* readHistory(range, revision, signal, from = 1) {
  const create = { create_request: { ...encodeRange(range), start_revision: from, prev_kv: true } };
  let hasYielded = false;
  for await (const response of stream('watch', [create, { progress_request: {} }], signal)) {
    if (response.compact_revision && !hasYielded) {
      const next = Number(response.compact_revision) + 1;
      yield* next > revision ? [] : readHistory(range, revision, signal, next);
      return;
    }
    if (response.canceled) {
      throw new V3Error(response.cancel_reason ?? 'required revision has been compacted');
    }
    const events = eventsOf(response);
    hasYielded ||= events.length > 0;
    yield events.filter(({ kv }) => kv.modRevision <= revision);
    if (!response.created && (events.at(-1)?.kv.modRevision ?? revision) >= revision) {
      return;
    }
  }
  throw new V3Error('the watch ended early');
}
