// A folder as it was: read from the member's history or from the backup, and compared with what it is now.
import { prefixEnd, prefixRange } from '../../api/bytes.js';
import { isV3Error } from '../../api/v3/gateway.js';
import { getLease } from '../../api/v3/leases.js';
import { readBackup, revisionAt } from '../../api/v3/past.js';
import { asFolder } from '../../editing/key-store.js';
import { readEntries } from '../../editing/v3-store.js';
import { explain, readEach, t } from '../../parts/ui.js';

/** @import { Bytes, KeyRange } from '../../api/bytes.js' */
/** @import { Coverage } from '../../api/v3/past.js' */
/** @import { Entry, Step } from '../../editing/key-store.js' */

/** @typedef {{ entries: Entry[], revision: number, isFromBackup: boolean, coverage?: Coverage }} PastFolder Each path is a whole key. */
/** @typedef {Step & { current: Bytes | null }} Difference */

/** The name `/app` means that key and the folder `/app/`, and not `/apple`. @param {Bytes} name */
const rangeOf = (name) => ({ from: prefixRange(name).from, end: prefixEnd(asFolder(name)) });

/** @param {Entry[]} entries @param {Bytes} name */
const within = (entries, name) => entries.filter(({ path }) => path === name || path.startsWith(asFolder(name)));

/** @param {KeyRange[]} scope @param {Bytes} name @param {number} revision 0 for now @returns {Promise<PastFolder>} */
export const readAtRevision = async (scope, name, revision) =>
  ({ entries: within(await readEntries(scope, rangeOf(name), '', revision), name), revision, isFromBackup: false });

/**
 * Asks the backup only if the member's history does not have the time.
 * @param {KeyRange[]} scope @param {Bytes} name @param {Date} time @param {AbortSignal} signal @returns {Promise<PastFolder>}
 */
export async function readAtTime(scope, name, time, signal) {
  const revision = await revisionAt(time);
  try {
    if (revision !== null) {
      return await readAtRevision(scope, name, revision);
    }
  } catch (error) {
    if (!isV3Error(error, 'compacted')) {
      throw error;
    }
  }
  try {
    const found = await readBackup(time, rangeOf(name), signal);
    const entries = found.kvs.map(({ key, value, lease }) => ({ path: key, value, lease, ttl: 0 }));
    return { entries: within(entries, name), revision: found.revision, isFromBackup: true, coverage: found.coverage };
  } catch (error) {
    const { status, message } = /** @type {any} */ (error);
    const reason = status === 401 ? t('backupForRoot') : message === '404 page not found' ? t('backupNeedsMember') : explain(error);
    throw new Error(`${t(revision === null ? 'timeUnknown' : 'timeCompacted')} ${reason}`, { cause: error });
  }
}

/**
 * Lists the writes that make a folder what it was.
 * @param {Entry[]} past @param {Entry[]} present @param {{ deletesLater: boolean, dropsEndedLeases: boolean }} options
 * @returns {Promise<{ steps: Difference[], leftOut: number }>} `leftOut` counts the keys whose lease has ended
 */
export async function compare(past, present, { deletesLater, dropsEndedLeases }) {
  const remaining = new Map(present.map((entry) => [entry.path, entry]));
  const changed = past.map((old) => ({ old, now: remaining.get(old.path) }))
    .filter(({ old, now }) => old.value !== now?.value || old.lease !== now.lease);
  past.forEach(({ path }) => remaining.delete(path));
  const leases = [...new Set(changed.flatMap(({ old }) => old.lease ?? []))];
  const live = new Set((await readEach(leases, (id) => getLease(id, false))).map((lease) => lease?.id));

  /** @type {Difference[]} */
  const steps = [];
  let leftOut = 0;
  for (const { old, now } of changed) {
    const hasEnded = old.lease && !live.has(old.lease);
    if (hasEnded && !now && !dropsEndedLeases) {
      leftOut++;
    } else if (!hasEnded || old.value !== now?.value) {
      steps.push(stepOf(now ? 'change' : 'create', { ...old, lease: hasEnded ? now?.lease ?? null : old.lease }, now));
    }
  }
  for (const later of deletesLater ? remaining.values() : []) {
    steps.push({ ...stepOf('delete', { ...later, value: '' }, later), source: { key: later.path, modRevision: later.modRevision ?? 0 } });
  }
  return { steps: steps.sort((one, other) => (one.target < other.target ? -1 : 1)), leftOut };
}

/** @param {Step['kind']} kind @param {Entry} entry @param {Entry | undefined} now @returns {Difference} */
const stepOf = (kind, entry, now) =>
  ({ kind, entry, target: entry.path, modRevision: now?.modRevision ?? 0, current: now?.value ?? null });
