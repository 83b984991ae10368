// Reads a snapshot of the v3 store: the file that `etcdctl snapshot save` writes.
import { t } from '../../parts/words.js';
import { toArray } from '../bytes.js';
import { stream, V3Error, withValidToken } from './gateway.js';

/** @typedef {{ signal: AbortSignal, onprogress: (done: number, all: number) => void }} SnapshotOptions */

/** The database is a multiple of a sector, and its SHA-256 follows. */
const [sectorBytes, hashBytes] = [512, 32];

/**
 * Returns only a complete snapshot. The script holds one chunk at a time, and the browser spools a response's blob to a temporary file.
 * A file picker or a service worker would need https.
 * @param {SnapshotOptions} options @returns {Promise<Blob>}
 */
export const readSnapshot = (options) => withValidToken(async () => {
  const chunks = readChunks(options);
  /** @type {unknown} `blob` would report it as "Failed to fetch". */
  let failure = null;
  const body = new ReadableStream({
    pull: (controller) => chunks.next().then(
      (chunk) => (chunk.done ? controller.close() : controller.enqueue(chunk.value)),
      (error) => controller.error(failure = error)),
    cancel: async () => { await chunks.return(); },
  });
  try {
    return await new Response(body, { headers: { 'Content-Type': 'application/octet-stream' } }).blob();
  } catch {
    throw failure ?? new Error(t('snapshotNoRoom'));
  }
});

/** @param {SnapshotOptions} options @returns {AsyncGenerator<Uint8Array, void>} */
async function* readChunks({ signal, onprogress }) {
  let size = 0;
  try {
    // A member measures a large store before it responds.
    for await (const { blob = '', remaining_bytes: remaining = 0 } of stream('maintenance/snapshot', [{}], signal, true)) {
      const chunk = toArray(atob(blob));
      size += chunk.length;
      onprogress(size, size + Number(remaining));
      yield chunk;
    }
  } catch (error) {
    throw size === 0 || error instanceof V3Error ? error : new Error(t('snapshotIncomplete'));
  }
  if (size < sectorBytes || size % sectorBytes !== hashBytes) {
    throw new Error(t('snapshotIncomplete'));
  }
}
