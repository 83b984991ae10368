// Keys as the v2 API has them.
import { t } from '../parts/words.js';
import { Refusal, request } from './client.js';

/** Browsers take the names . and .. for a way elsewhere, and no key can have them. */
export function checkPath(key) {
  if (key.split('/').some((name) => name === '.' || name === '..')) {
    throw new Error(t('dotName', { key }));
  }
}

/** The path of a key in the API. */
const place = (key, query = {}) => {
  checkPath(key);
  const set = Object.entries(query).filter(([, value]) => value !== undefined && value !== null);
  return `v2/keys${key.split('/').map(encodeURIComponent).join('/')}${set.length > 0 ? `?${new URLSearchParams(set)}` : ''}`;
};

/** The children of a directory, one level, by name. With a slash at the end, a role for /app/* lets /app be listed. */
export async function list(directory) {
  const { body, index } = await request('GET', place(directory === '/' ? '/' : `${directory}/`, { sorted: true }));
  return { node: body.node, index };
}

/** A key, or a directory with all that is in it. */
export async function read(key, { recursive, quorum } = {}) {
  const { body, index } = await request('GET', place(key, { recursive, quorum, sorted: recursive }));
  return { node: body.node, index };
}

/** The same; null if there is no such key. */
export async function readIfThere(key, options) {
  try {
    return (await read(key, options)).node;
  } catch (failure) {
    if (failure instanceof Refusal && failure.code === 100) {
      return null;
    }
    throw failure;
  }
}

/**
 * Writes a key or makes a directory.
 * @param options.prevIndex only if the key was not changed since this index
 * @param options.prevExist false: only if there is none
 */
export async function write(key, { value, ttl, dir, prevIndex, prevExist }) {
  const form = { ...(dir ? { dir: 'true' } : { value }), ...(ttl && { ttl: String(ttl) }) };
  return (await request('PUT', place(key, { prevIndex, prevExist }), { form })).body.node;
}

/** Removes a key, only if it was not changed since `prevIndex`; or a directory, empty or with all that is in it. */
export const remove = (key, { prevIndex, dir, recursive }) => request('DELETE', place(key, { prevIndex, dir, recursive }));
