// Reads and changes v3 users and roles, and finds the keys that the user may read.
import { request, user } from '../client.js';
import { encodeRange, firstKey, noEnd, prefixRange } from '../bytes.js';
import { call, callAsGuest, isV3Error, write } from './gateway.js';
import { readHeader, readRange } from './range.js';

/** @import { Bytes, KeyRange } from '../bytes.js' */
/** @typedef {{ type: string, key: Bytes, rangeEnd: Bytes }} Permission `rangeEnd` is empty for one key, and `\0` for no end. */
/** @typedef {{ name: string, permissions: Permission[] }} Role */
/** @typedef {{ name: string, roles: string[] }} User */

/** @returns {Promise<string[]>} */
export const listUsers = async () => (await call('auth/user/list')).users ?? [];

/** @returns {Promise<string[]>} */
export const listRoles = async () => (await call('auth/role/list')).roles ?? [];

/** @param {string} name @returns {Promise<User>} */
export const getUser = async (name) => ({ name, roles: (await call('auth/user/get', { name })).roles ?? [] });

/** @param {string} name @returns {Promise<Role>} */
export async function getRole(name) {
  /** @type {any[]} The role root needs no record, and has all permissions. */
  const permissions = name === 'root' ? [] : (await call('auth/role/get', { role: name })).perm ?? [];
  return {
    name,
    permissions: permissions.map((json) =>
      ({ type: json.permType ?? 'READ', key: atob(json.key ?? ''), rangeEnd: atob(json.range_end ?? '') })),
  };
}

/** @param {string} name @param {string} password */
export const addUser = (name, password) => write('auth/user/add', { name, password });

/** @param {string} name @param {string} password */
export const changePassword = (name, password) => write('auth/user/changepw', { name, password });

/** @param {string} name */
export const deleteUser = (name) => write('auth/user/delete', { name });

/** @param {string} name @param {string} role */
export const grantRole = (name, role) => write('auth/user/grant', { user: name, role });

/** @param {string} name @param {string} role */
export const revokeRole = (name, role) => write('auth/user/revoke', { name, role });

/** @param {string} name */
export const addRole = (name) => write('auth/role/add', { name });

/** @param {string} role */
export const deleteRole = (role) => write('auth/role/delete', { role });

/** @param {string} name @param {Permission} permission */
export const grantPermission = (name, { type, key, rangeEnd }) =>
  write('auth/role/grant', { name, perm: { permType: type, key: btoa(key), range_end: btoa(rangeEnd) } });

/** @param {string} role @param {Permission} permission */
export const revokePermission = (role, { key, rangeEnd }) => write('auth/role/revoke', { role, key: btoa(key), range_end: btoa(rangeEnd) });

/** netcd reports it to everybody. etcd 3.4 has no call for it, but rejects a guest's read. @returns {Promise<boolean>} */
export async function isAuthEnabled() {
  const self = await request('GET', 'netcd/members', {}).then(({ body }) => body.self, () => null);
  return self ? self.v3Auth === true : callAsGuest('kv/range', { key: btoa(firstKey), count_only: true })
    .then(() => false, (error) => isV3Error(error, 'guest', 'denied', 'commonName'));
}

/** @param {boolean} isEnabled */
export const setAuthEnabled = (isEnabled) => write(isEnabled ? 'auth/enable' : 'auth/disable');

/**
 * Returns the ranges that the user may read, sorted and merged. The server rejects a request that reaches beyond them, instead of
 * filtering its result.
 * @returns {Promise<{ scope: KeyRange[], header: any }>} the header is that of a read, unless the scope is empty
 */
export async function readScope() {
  try {
    const { header } = await readRange({ ...encodeRange(prefixRange('')), count_only: true });
    return { scope: [prefixRange('')], header };
  } catch (error) {
    if (!isV3Error(error, 'denied') || !user()) {
      throw error;
    }
  }
  const roles = await Promise.all((await getUser(user())).roles.map(getRole));
  const scope = merge(roles.flatMap(({ permissions }) => permissions).filter(({ type }) => type !== 'WRITE').map(rangeOf));
  return { scope, header: scope.length > 0 ? await readHeader(scope[0]) : {} };
}

/** @param {Permission} permission @returns {KeyRange} */
export const rangeOf = ({ key, rangeEnd }) => ({ from: key || firstKey, end: rangeEnd === '\0' ? noEnd : rangeEnd || `${key}\0` });

/** @param {KeyRange[]} ranges */
function merge(ranges) {
  /** @type {KeyRange[]} */
  const merged = [];
  for (const range of ranges.filter(({ from, end }) => from < end).sort((one, other) => (one.from < other.from ? -1 : 1))) {
    const last = merged.at(-1);
    if (!last || last.end < range.from) {
      merged.push(range);
    } else if (last.end < range.end) {
      last.end = range.end;
    }
  }
  return merged;
}
