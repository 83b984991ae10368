// Reads keys through the leader, or from this member alone if there is none.
import { call, isV3Error } from './gateway.js';

let wasLocal = false;

/** Whether no leader confirmed the last read, so that the cluster may have newer keys. */
export const mayBeOld = () => wasLocal;

/** @param {object} request @param {AbortSignal} [signal] @returns {Promise<any>} */
export async function readRange(request, signal) {
  try {
    const response = await call('kv/range', request, { signal, requiresLeader: true }); // Fails at once without one.
    wasLocal = false;
    return response;
  } catch (error) {
    if (!isV3Error(error, 'timeout')) {
      throw error;
    }
  }
  const response = await call('kv/range', { ...request, serializable: true }, { signal });
  wasLocal = true;
  return response;
}
