// Reads keys through the leader, or from this member alone if there is none, or if it is a learner.
import { call, isV3Error } from './gateway.js';

let wasLocal = false;
let wasAtLearner = false;

/** Whether no leader confirmed the last read, so that the cluster may have newer keys. */
export const mayBeOld = () => wasLocal;

/** Whether the last read found this member to be a learner. */
export const isAtLearner = () => wasAtLearner;

/** @param {object} request @param {AbortSignal} [signal] @returns {Promise<any>} */
export async function readRange(request, signal) {
  try {
    const response = await call('kv/range', request, { signal, metadata: { hasleader: 'true' } }); // Fails at once without one.
    [wasLocal, wasAtLearner] = [false, false];
    return response;
  } catch (error) {
    if (!isV3Error(error, 'timeout', 'learner')) {
      throw error;
    }
    wasAtLearner = isV3Error(error, 'learner');
  }
  const response = await call('kv/range', { ...request, serializable: true }, { signal });
  wasLocal = !wasAtLearner; // A learner has a banner of its own.
  return response;
}

/** Returns the header of the cheapest read. @param {import('../bytes.js').KeyRange} range one that the user may read */
export const readHeader = async ({ from }) => (await readRange({ key: btoa(from), count_only: true })).header;
