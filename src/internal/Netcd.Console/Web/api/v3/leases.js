// Lists, grants and revokes leases. An ID is a decimal string, as in the gateway; users see it in hex, as in etcdctl.
import { call, write } from './gateway.js';

/** @import { Bytes } from '../bytes.js' */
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

/** Formats a member ID. @param {string} id */
export const formatId = (id) => BigInt.asUintN(64, BigInt(id)).toString(16);

/** Formats a lease ID as etcdctl does. @param {string} id */
export const formatLeaseId = (id) => formatId(id).padStart(16, '0');

/** Returns the IDs that a text may mean: in hex, or in the decimal of etcdctl's JSON. @param {string} typed */
export function parseLeaseId(typed) {
  const text = typed.trim().replace(/^"|"$/g, '');
  const [, sign, hex] = text.match(/^(-?)(?:0x)?([0-9a-f]{1,16})$/i) ?? [];
  const ids = [hex && (sign ? -1n : 1n) * BigInt(`0x${hex}`), /^-?\d{1,19}$/.test(text) && BigInt(text)];
  return ids.filter((id) => typeof id === 'bigint').map((id) => String(BigInt.asIntN(64, id)));
}
