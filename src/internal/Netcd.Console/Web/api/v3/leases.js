// Lists, grants and revokes leases. An ID is a decimal string, as in the gateway; users see it in hex, as in etcdctl.
import { call, write } from './gateway.js';

/** @import { Bytes } from './bytes.js' */
/** @typedef {{ id: string, grantedTtl: number, ttl: number, keys: Bytes[] }} Lease */

/** Returns the IDs in ascending order. @returns {Promise<string[]>} */
export async function listLeases() {
  /** @type {{ ID: string }[]} */
  const leases = (await call('lease/leases')).leases ?? [];
  return leases.map(({ ID }) => BigInt(ID)).sort((one, other) => (one < other ? -1 : 1)).map(String);
}

/** Returns null if the lease has expired. @param {string} id @param {boolean} withKeys @returns {Promise<Lease | null>} */
export async function getLease(id, withKeys) {
  const { grantedTTL, TTL, keys = [] } = await call('lease/timetolive', { ID: id, keys: withKeys });
  return TTL === '-1' ? null : { id, grantedTtl: Number(grantedTTL), ttl: Number(TTL ?? 0), keys: keys.map(atob).sort() };
}

/** @param {number} ttl in seconds @returns {Promise<string>} */
export const grantLease = async (ttl) => (await write('lease/grant', { TTL: ttl })).ID;

/** @param {string} id */
export const revokeLease = (id) => write('lease/revoke', { ID: id });

/** Formats a lease or member ID. @param {string} id */
export const formatId = (id) => BigInt.asUintN(64, BigInt(id)).toString(16);

/** Returns null for a text that is no lease ID. @param {string} hex */
export const parseLeaseId = (hex) => (/^[0-9a-f]{1,16}$/i.test(hex) ? String(BigInt.asIntN(64, BigInt(`0x${hex}`))) : null);
