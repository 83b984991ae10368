// Reads the size, quota and alarms of the v3 store, and compacts and defragments it.
import { readMetrics } from '../cluster.js';
import { call, isV3Error, write } from './gateway.js';

/** @typedef {{ size: number | null, quota: number | null, revision: number | null, compacted: number | null }} StoreStatus */
/** @typedef {{ memberID?: string, alarm: string }} Alarm */

/**
 * Reads the member's metrics, which are public. A proxy has none of the store, so there the status call gives what root may know.
 * @returns {Promise<StoreStatus>} null for what is unknown
 */
export async function readStatus() {
  const metric = await readMetrics();
  const revision = metric('etcd_debugging_mvcc_current_revision');
  if (revision !== null) {
    const size = metric('netcd_mvcc_size_in_bytes') ?? metric('etcd_mvcc_db_total_size_in_bytes');
    const quota = metric('etcd_server_quota_backend_bytes');
    return { size, quota, revision, compacted: metric('etcd_debugging_mvcc_compact_revision') };
  }
  try {
    const { dbSize, header } = await call('maintenance/status');
    return { size: Number(dbSize), quota: null, revision: Number(header.revision), compacted: null };
  } catch (error) {
    if (isV3Error(error, 'denied')) {
      return { size: null, quota: null, revision: null, compacted: null };
    }
    throw error;
  }
}

/** @returns {Promise<Alarm[]>} */
export const listAlarms = async () => (await call('maintenance/alarm', { action: 'GET' })).alarms ?? [];

/** @param {Alarm} alarm */
export const disarm = (alarm) => write('maintenance/alarm', { action: 'DEACTIVATE', ...alarm });

/** Waits until the space is free, so that a defragmentation can follow. @param {number} revision */
export const compact = (revision) => call('kv/compaction', { revision, physical: true }, { isWrite: true, waitsForEver: true });

/** @param {string} id of a member, which serves no request meanwhile @param {AbortSignal} signal */
export const defragment = (id, signal) => call(`maintenance/defragment?member=${id}`, {}, { isWrite: true, waitsForEver: true, signal });
