// Chooses the API that the page opens on.
import { isOn } from './auth.js';
import { request } from './client.js';
import { prefixRange } from './bytes.js';
import { isV3Error } from './v3/gateway.js';
import { countKeys } from './v3/kv.js';
import { isAtLearner } from './v3/range.js';

/**
 * Returns v3 if it has keys, and at a learner. Otherwise v2 if that has keys, has a login of its own, or is the only API.
 * @returns {Promise<'v2' | 'v3'>}
 */
export async function findDefaultApi() {
  try {
    if ((await countKeys([prefixRange('')], '')).count > 0) {
      return 'v3';
    }
  } catch (error) {
    if (!isV3Error(error, 'guest', 'denied', 'commonName')) {
      return 'v2';
    }
  }
  if (isAtLearner()) {
    return 'v3';
  }
  try {
    return (await request('GET', 'v2/keys/', {})).body.node.nodes ? 'v2' : 'v3';
  } catch (error) {
    return /** @type {{ status?: number }} */ (error).status === 401 && await isOn().catch(() => false) ? 'v2' : 'v3';
  }
}
