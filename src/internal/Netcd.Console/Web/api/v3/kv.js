// Reads keys in pages, and writes them with a guard on their mod revision.
import { encodeRange, intersect, prefixRange } from '../bytes.js';
import { call, write } from './gateway.js';
import { readRange } from './range.js';

/** @import { Bytes, KeyRange } from '../bytes.js' */

/**
 * @typedef {object} KeyValue
 * @property {Bytes} key
 * @property {Bytes} value
 * @property {number} createRevision
 * @property {number} modRevision
 * @property {number} version
 * @property {string | null} lease the ID in decimal, since it has 64 bits
 */

/** @param {any} json @returns {KeyValue} */
export const parseKeyValue = (json) => ({
  key: atob(json.key),
  value: atob(json.value ?? ''),
  createRevision: Number(json.create_revision ?? 0),
  modRevision: Number(json.mod_revision),
  version: Number(json.version ?? 0),
  lease: json.lease ?? null,
});

/** Returns null if the key does not exist. @param {Bytes} key @param {number} revision 0 for the current one */
export async function get(key, revision = 0) {
  const { kvs } = await readRange({ key: btoa(key), revision });
  return kvs ? parseKeyValue(kvs[0]) : null;
}

/**
 * Reads the first keys of a range that lie within the scope. The page may be short or empty even if more follow.
 * @param {KeyRange[]} scope @param {KeyRange} range
 * @param {{ limit: number, revision: number, keysOnly?: boolean, signal?: AbortSignal }} options
 * @returns {Promise<{ kvs: KeyValue[], next: Bytes | null, revision: number }>} `next` starts the next page
 */
export async function readPage(scope, range, { limit, revision, keysOnly = false, signal }) {
  const [part, nextPart] = intersect(scope, range);
  if (!part) {
    return { kvs: [], next: null, revision };
  }
  const response = await readRange({ ...encodeRange(part), limit, revision, keys_only: keysOnly }, signal);
  const kvs = (response.kvs ?? []).map(parseKeyValue);
  const next = response.more ? `${kvs.at(-1).key}\0` : nextPart?.from ?? null;
  return { kvs, next, revision: revision || Number(response.header.revision) };
}

/** Counts the keys with a prefix that lie within the scope. @param {KeyRange[]} scope @param {Bytes} prefix */
export async function countKeys(scope, prefix, revision = 0) {
  let count = 0;
  for (const part of intersect(scope, prefixRange(prefix))) {
    const response = await readRange({ ...encodeRange(part), revision, count_only: true });
    count += Number(response.count ?? 0);
    revision ||= Number(response.header.revision);
  }
  return { count, revision };
}

/**
 * Writes a key unless it has changed. An existing key keeps its lease.
 * @param {Bytes} key @param {Bytes} value @param {number} modRevision 0 if the key must not exist
 * @param {string | null} lease for a new key
 * @returns {Promise<{ succeeded: boolean, current: KeyValue | null }>}
 */
export async function putIfUnchanged(key, value, modRevision, lease = null) {
  const read = { request_range: { key: btoa(key) } };
  const put = { key: btoa(key), value: btoa(value), ...(modRevision ? { ignore_lease: true } : lease && { lease }) };
  const response = await write('kv/txn', { compare: [isAt(key, modRevision)], success: [{ request_put: put }, read], failure: [read] });
  const { kvs } = response.responses.at(-1).response_range;
  return { succeeded: response.succeeded === true, current: kvs ? parseKeyValue(kvs[0]) : null };
}

/** Reads keys in one request. A key that does not exist is null. @param {Bytes[]} keys @returns {Promise<(KeyValue | null)[]>} */
export async function getAll(keys, revision = 0) {
  /** @type {{ responses: any[] }} */
  const { responses } = await call('kv/txn', { success: keys.map((key) => ({ request_range: { key: btoa(key), revision } })) });
  return responses.map(({ response_range: { kvs } }) => (kvs ? parseKeyValue(kvs[0]) : null));
}

/**
 * Writes and deletes all keys, or none if one has changed.
 * @param {{ key: Bytes, value: Bytes, lease: string | null, modRevision: number }[]} puts
 * @param {{ key: Bytes, modRevision: number }[]} deletes
 */
export async function writeAllIfUnchanged(puts, deletes) {
  const compare = [...puts, ...deletes].map(({ key, modRevision }) => isAt(key, modRevision));
  const success = [
    ...puts.map(({ key, value, lease }) => ({ request_put: { key: btoa(key), value: btoa(value), ...(lease && { lease }) } })),
    ...deletes.map(({ key }) => ({ request_delete_range: { key: btoa(key) } })),
  ];
  return (await write('kv/txn', { compare, success })).succeeded === true;
}

/** @param {Bytes} key */
export const deleteKey = (key) => write('kv/deleterange', { key: btoa(key) });

/** Returns false if the prefix has a key that it did not have at the revision. @param {Bytes} prefix @param {number} revision */
export async function deletePrefixUnlessGrown(prefix, revision) {
  const keys = encodeRange(prefixRange(prefix));
  for (let [checked, tries] = [revision, 0]; tries < 3; tries++) {
    const { succeeded, header, responses } = await write('kv/txn', {
      compare: [{ ...keys, target: 'CREATE', result: 'LESS', create_revision: checked + 1 }],
      success: [{ request_delete_range: keys }],
      failure: [{ request_range: { ...keys, min_create_revision: checked + 1, keys_only: true, limit: 100 } }],
    });
    if (succeeded) {
      return true;
    }
    // A lock or a registration is created again and again under one name.
    const { kvs, more } = responses[0].response_range;
    if (more || (await getAll(kvs.map((/** @type {any} */ { key }) => atob(key)), revision).catch(() => [null])).includes(null)) {
      break;
    }
    checked = Number(header.revision);
  }
  return false;
}

/** @param {Bytes} key @param {number} modRevision */
const isAt = (key, modRevision) => ({ key: btoa(key), target: 'MOD', result: 'EQUAL', mod_revision: modRevision });
