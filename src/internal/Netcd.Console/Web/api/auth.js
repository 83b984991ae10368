// Users and roles as the v2 API has them.
import { request } from './client.js';

const user = (name) => `v2/auth/users/${encodeURIComponent(name)}`;
const role = (name) => `v2/auth/roles/${encodeURIComponent(name)}`;

export const isOn = async () => (await request('GET', 'v2/auth/enable')).body.enabled;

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
