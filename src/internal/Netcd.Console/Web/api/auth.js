// Users and roles as the v2 API has them.
import { t } from '../parts/words.js';
import { basicHeader, request } from './client.js';

const user = (name) => `v2/auth/users/${encodeURIComponent(name)}`;
const role = (name) => `v2/auth/roles/${encodeURIComponent(name)}`;

export const isOn = async () => (await request('GET', 'v2/auth/enable')).body.enabled;

/** etcd refuses a wrong password as it does a missing permission, so there this gives false for all but root. */
export function checkPassword(name, password) {
  const options = { authorization: basicHeader(name, password) };
  return request('GET', 'netcd/login', options)
    .catch((failure) => (failure.status !== 404 ? Promise.reject(failure) : name === 'root' && request('GET', user(name), options)))
    .catch((failure) => Promise.reject(failure.isLogin ? new Error(t('failLogin')) : failure));
}

/** Whether the member gives a guest no v2 key, as under v3 authentication. */
export const isClosedToGuests = () => request('GET', 'v2/keys/_', { authorization: '' }).then(() => false, (failure) => failure.isLogin);

export const turn = (on) => request(on ? 'PUT' : 'DELETE', 'v2/auth/enable');

export const users = async () => (await request('GET', 'v2/auth/users')).body.users ?? [];

export const roles = async () => (await request('GET', 'v2/auth/roles')).body.roles ?? [];

export const createUser = (name, password, held) => request('PUT', user(name), { json: { user: name, password, ...(held.length > 0 && { roles: held }) } });

/** Changes what differs: roles, and the password if there is a new one. */
export const changeUser = (name, { grant, revoke, password }) =>
  request('PUT', user(name), { json: { user: name, ...(grant.length > 0 && { grant }), ...(revoke.length > 0 && { revoke }), ...(password && { password }) } });

export const removeUser = (name) => request('DELETE', user(name));

export const createRole = (name, read, write) => request('PUT', role(name), { json: { role: name, permissions: { kv: { read, write } } } });

export const changeRole = (name, grant, revoke) => request('PUT', role(name), { json: { role: name, grant: { kv: grant }, revoke: { kv: revoke } } });

export const removeRole = (name) => request('DELETE', role(name));
