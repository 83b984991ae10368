// Asks a netcd about a past time: which revision it had then, and which keys its backup has.
import { Refusal, request } from '../client.js';
import { encodeRange } from '../bytes.js';
import { parseKeyValue } from './kv.js';

/** @import { KeyRange } from '../bytes.js' */
/** @import { KeyValue } from './kv.js' */

/** @typedef {{ from: string, to: string }} Period */
/** @typedef {Period & { history: string, gaps: Period[] }} Coverage What the backup can answer for. */

const secondsOf = (/** @type {Date} */ time) => String(Math.floor(time.getTime() / 1000));

/** Returns null if the member does not know, or is a proxy. @param {Date} time @returns {Promise<number | null>} */
export async function revisionAt(time) {
  try {
    return (await request('GET', `console/revision?at=${secondsOf(time)}`)).body.revision;
  } catch (error) {
    if (error instanceof Refusal && /** @type {any} */ (error).status === 404) {
      return null;
    }
    throw error;
  }
}

/**
 * For root only. The member restores its backup for this, which may take long.
 * @param {Date} time @param {KeyRange} range @param {AbortSignal} signal
 * @returns {Promise<{ revision: number, kvs: KeyValue[], coverage?: Coverage }>} 0.10.0 sends no coverage
 */
export async function readBackup(time, range, signal) {
  const query = new URLSearchParams({ at: secondsOf(time), ...encodeRange(range) });
  const { body } = await request('GET', `netcd/backup/keys?${query}`, { signal, waitsForEver: true });
  return { revision: body.revision, kvs: body.kvs.map(parseKeyValue), coverage: body.coverage };
}
