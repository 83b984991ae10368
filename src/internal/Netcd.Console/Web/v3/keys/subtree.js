// The keys with a prefix: as entries, as a file that netcdctl reads too, and as the writes that create them elsewhere.
import { decodeUtf8, encodeUtf8, formatKey } from '../../api/v3/bytes.js';
import { getAll, readPage, writeAllIfUnchanged } from '../../api/v3/kv.js';
import { getLease, grantLease } from '../../api/v3/leases.js';
import { fieldsOf, formatFile, parseFile } from '../../keys/subtree.js';
import { readEach, t } from '../ui.js';

/** @import { Bytes, KeyRange } from '../../api/v3/bytes.js' */

/**
 * @typedef {object} Entry
 * @property {Bytes} path the key without the prefix
 * @property {Bytes} value
 * @property {string | null} lease of a key that is read from the cluster
 * @property {number} [modRevision] of a key that is read from the cluster
 * @property {number} ttl of a key that is read from a file; 0 for none
 */

/**
 * @typedef {object} Step
 * @property {string} key as it is shown
 * @property {'create' | 'change' | 'same' | 'blocked' | 'delete'} kind
 * @property {Entry} entry
 * @property {Bytes} target
 * @property {number} modRevision of the target; 0 if it does not exist
 * @property {{ key: Bytes, modRevision: number }} [source] the key that it deletes
 */

const pageSize = 500;

/** A tab holds all entries, and their file. */
const [keysMax, bytesMax] = [500_000, 200_000_000];

/** By default, a server accepts 128 operations and 1.5 MB in a transaction. */
const [batchKeysMax, batchBytesMax] = [100, 256 * 1024];

/**
 * Reads a range at one revision.
 * @param {KeyRange[]} scope @param {KeyRange} range @param {Bytes} prefix is cut off @param {number} revision 0 for the current one
 */
export async function readEntries(scope, range, prefix, revision) {
  /** @type {Entry[]} */
  const entries = [];
  let size = 0;
  for (let next = /** @type {Bytes | null} */ (range.from); next !== null;) {
    const page = await readPage(scope, { from: next, end: range.end }, { limit: pageSize, revision });
    ({ next, revision } = page);
    for (const { key, value, lease, modRevision } of page.kvs) {
      entries.push({ path: key.slice(prefix.length), value, lease, modRevision, ttl: 0 });
      size += key.length + value.length;
    }
    if (entries.length > keysMax || size > bytesMax) {
      throw new Error(t('tooManyForPage'));
    }
  }
  return entries;
}

/** Returns the file of `netcdctl export --api 3`. @param {Entry[]} entries @param {boolean} isYaml @returns {Promise<string>} */
export async function toFile(entries, isYaml) {
  const leases = [...new Set(entries.flatMap(({ lease }) => lease ?? []))];
  const found = await readEach(leases, (id) => getLease(id, false));
  const ttls = new Map(leases.map((id, index) => [id, Math.max(1, found[index]?.ttl ?? 0)])); // An expired key does not become permanent.
  return formatFile(entries.map(({ path, value, lease }) => {
    const [name, text] = [decodeUtf8(path), decodeUtf8(value)];
    const fields = {
      ...(name === null && { keyBase64: btoa(path) }),
      ...(text === null ? { base64: btoa(value) } : { value: text }),
      ...(lease && { ttl: ttls.get(lease) }),
    };
    return [name ?? formatKey(path), name === null || text === null || lease ? fields : text];
  }), isYaml);
}

/** Reverses `toFile`. Skips the directories of a v2 file, since v3 has none. @param {string} text @returns {Promise<Entry[]>} */
export async function fromFile(text) {
  return (await parseFile(text)).flatMap(([name, content]) => {
    const { isDirectory, keyBase64, base64, value, ttl = 0 } = fieldsOf(name, content, ['keyBase64', 'base64']);
    return isDirectory ? [] : { path: bytesOf(name, name, keyBase64), value: bytesOf(name, value, base64), lease: null, ttl };
  });
}

/** @param {string} name @param {string} text @param {string | undefined} base64 */
function bytesOf(name, text, base64) {
  if (base64 === undefined && !/\p{Surrogate}/u.test(text)) {
    return encodeUtf8(text);
  }
  try {
    return atob(base64 ?? '!');
  } catch {
    throw new Error(t('fileBadBytes', { key: name }));
  }
}

/** Compares the entries with the keys that exist. Nothing is deleted. @param {Entry[]} entries @param {Bytes} prefix */
export async function plan(entries, prefix) {
  const targets = new Set(entries.map(({ path }) => prefix + path));
  if (targets.has('') || targets.size < entries.length) {
    throw new Error(t('fileBadKeys'));
  }
  /** @type {Step[]} */
  const steps = [];
  for (const batch of batchesOf(entries, batchKeysMax, ({ path }) => prefix.length + path.length)) {
    const found = await getAll(batch.map(({ path }) => prefix + path));
    steps.push(...batch.map((entry, index) => {
      const [target, old] = [prefix + entry.path, found[index]];
      const isSame = old?.value === entry.value && (entry.ttl ? old.lease !== null : old.lease === entry.lease);
      /** @type {Step['kind']} */
      const kind = isSame ? 'same' : old ? 'change' : 'create';
      return { key: formatKey(target), kind, entry, target, modRevision: old?.modRevision ?? 0 };
    }));
  }
  return steps;
}

/**
 * Plans to move the entries from one prefix to another. A rename overwrites nothing.
 * @param {Entry[]} entries @param {Bytes} from @param {Bytes} to @returns {Promise<Step[]>}
 */
export const planRename = async (entries, from, to) => (await plan(entries, to)).map((step) => ({
  ...step,
  kind: step.kind === 'create' ? 'create' : 'blocked',
  source: { key: from + step.entry.path, modRevision: step.entry.modRevision ?? 0 },
}));

/**
 * Writes a plan in transactions, each only if its keys are as the plan found them. Keys with the same TTL share a new lease.
 * @param {Step[]} steps @param {{ onprogress: (done: number, all: number) => void, signal: AbortSignal }} options
 */
export async function writeSteps(steps, { onprogress, signal }) {
  const open = steps.filter(({ kind }) => kind !== 'same');
  /** @type {Map<number, string>} */
  const leases = new Map();
  let done = 0;
  const stepsMax = open.some(({ source }) => source) ? batchKeysMax / 2 : batchKeysMax;
  const sizeOf = (/** @type {Step} */ { target, source, entry }) => 2 * (target.length + (source?.key.length ?? 0)) + entry.value.length;
  for (const batch of batchesOf(open, stepsMax, sizeOf)) {
    onprogress(done, open.length);
    try {
      signal.throwIfAborted();
      const puts = [];
      for (const { target, modRevision, entry: { value, lease, ttl } } of batch.filter(({ kind }) => kind !== 'delete')) {
        if (ttl && !leases.has(ttl)) {
          leases.set(ttl, await grantLease(ttl));
        }
        puts.push({ key: target, value, modRevision, lease: lease ?? leases.get(ttl) ?? null });
      }
      if (!await writeAllIfUnchanged(puts, batch.flatMap(({ source }) => source ?? []))) {
        throw new Error(t('planOutdated'));
      }
    } catch (error) {
      throw Object.assign(/** @type {Error} */ (error), { key: formatKey(batch[0].source?.key ?? batch[0].target) });
    }
    done += batch.length;
  }
  onprogress(done, open.length);
}

/** @template Item @param {Item[]} items @param {number} itemsMax @param {(item: Item) => number} sizeOf */
function* batchesOf(items, itemsMax, sizeOf) {
  /** @type {Item[]} */
  let batch = [];
  let size = 0;
  for (const item of items) {
    if (batch.length === itemsMax || (batch.length > 0 && size + sizeOf(item) > batchBytesMax)) {
      yield batch;
      [batch, size] = [[], 0];
    }
    batch.push(item);
    size += sizeOf(item);
  }
  if (batch.length > 0) {
    yield batch;
  }
}
