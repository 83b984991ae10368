// Edits v3 keys. Each write is a transaction that compares what the user has seen.
import { user } from '../api/client.js';
import { formatKey, isAllKeys, prefixRange } from '../api/bytes.js';
import { V3Error } from '../api/v3/gateway.js';
import * as kv from '../api/v3/kv.js';
import { formatLeaseId, getLease, grantLease, revokeLease } from '../api/v3/leases.js';
import { hint, notify, readEach, t } from '../parts/ui.js';
import { navigate } from '../v3/address.js';

/** @import { Bytes, KeyRange } from '../api/bytes.js' */
/** @import { Entry, KeyStore, Progress, Step } from './key-store.js' */

const pageSize = 500;

/** A tab holds all entries, and their file. */
const [keysMax, bytesMax] = [500_000, 200_000_000];

/** By default, a server accepts 128 operations and 1.5 MB in a transaction. */
const [batchKeysMax, batchBytesMax] = [100, 256 * 1024];

/** @param {KeyRange[]} scope the keys that the user may read @returns {KeyStore} */
export const v3Store = (scope) => ({
  api: 'v3',
  limits: !scope.some(isAllKeys) && hint(t('limitedScope', { user: user() })),
  clean: (typed) => typed,
  show: ({ key, isFolder }) => navigate('keys', { [isFolder ? 'prefix' : 'key']: key }),
  create,
  save: (key, value, base) => kv.putIfUnchanged(key, value, base?.modRevision ?? 0),
  deleteKey: kv.deleteKey,
  surveyFolder: async (folder) => {
    const { count, revision } = await kv.countKeys([prefixRange(folder)], folder);
    return { text: t('deleteKeys', { n: count }), destroy: () => kv.deletePrefixUnlessGrown(folder, revision) };
  },
  read: async ({ key, isFolder, revision = 0 }, needsTtls) => {
    const entries = await readEntries(scope, isFolder ? prefixRange(key) : { from: key, end: `${key}\0` }, key, revision);
    return needsTtls ? withTtls(entries, revision !== 0) : entries;
  },
  plan,
  write: writeSteps,
  mayRenameTo: ({ kind }) => kind === 'create',
  finishRename: async ({ key, isFolder }, steps) => {
    const inside = steps.filter(({ target }) => target.startsWith(key)).length; // From a/b/ to a/, the key a/b/b/c stays within.
    const late = isFolder ? (await kv.countKeys(scope, key)).count - inside : 0;
    if (late > 0) {
      notify(t('renameLeft', { n: late, key: formatKey(key) }));
    }
  },
});

/** Revokes the new lease if the key is certainly not created. @type {KeyStore['create']} */
async function create(key, { value, ttl }) {
  const lease = ttl ? await grantLease(ttl) : null;
  const undo = () => lease && revokeLease(lease).catch(() => {}); // It expires anyway.
  const { succeeded } = await kv.putIfUnchanged(key, value, 0, lease).catch(async (error) => {
    if (error instanceof V3Error && error.kind !== 'timeout') {
      await undo();
    }
    throw error;
  });
  if (!succeeded) {
    await undo();
    throw new Error(t('failExists', { key: formatKey(key) }));
  }
}

/**
 * Reads a range at one revision.
 * @param {KeyRange[]} scope @param {KeyRange} range @param {Bytes} prefix is cut off @param {number} revision 0 for the current one
 */
export async function readEntries(scope, range, prefix, revision) {
  /** @type {Entry[]} */
  const entries = [];
  let size = 0;
  for (let next = /** @type {Bytes | null} */ (range.from); next !== null;) {
    const page = await kv.readPage(scope, { from: next, end: range.end }, { limit: pageSize, revision });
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

/**
 * A key that expires just now does not become permanent. An old one whose lease is gone does, or an import would lose it at once.
 * @param {Entry[]} entries @param {boolean} areOld
 */
async function withTtls(entries, areOld) {
  const leases = [...new Set(entries.flatMap(({ lease }) => lease ?? []))];
  const ttls = new Map(await readEach(leases, async (id) => /** @type {const} */ ([id, (await getLease(id, false))?.ttl])));
  return entries.map((entry) => (!entry.lease ? entry
    : areOld && ttls.get(entry.lease) === undefined ? { ...entry, hasLostLease: true }
      : { ...entry, ttl: ttls.get(entry.lease) || 1, leaseName: formatLeaseId(entry.lease) }));
}

/** Skips the directories of a v2 file. @type {KeyStore['plan']} */
async function plan(entries, prefix) {
  const keys = entries.filter(({ isDirectory }) => !isDirectory);
  if (keys.some(({ path }) => prefix + path === '')) {
    throw new Error(t('fileBadKeys'));
  }
  /** @type {Step[]} */
  const steps = [];
  for (const batch of batchesOf(keys, batchKeysMax, ({ path }) => prefix.length + path.length)) {
    const found = await kv.getAll(batch.map(({ path }) => prefix + path));
    for (const [index, entry] of batch.entries()) {
      const old = found[index];
      const isSame = old?.value === entry.value && (entry.ttl ? old.lease !== null : old.lease === (entry.lease ?? null));
      const kind = isSame ? 'same' : old ? 'change' : 'create';
      const endsExpiry = Boolean(old?.lease) && !entry.ttl && !entry.lease;
      steps.push({ kind, entry, target: prefix + entry.path, modRevision: old?.modRevision ?? 0, endsExpiry });
    }
  }
  return steps;
}

/** A key with a TTL gets a new lease, which it shares only if its file says so. @param {Step[]} steps @param {Progress} progress */
async function writeSteps(steps, { onprogress, signal }) {
  const open = steps.filter(({ kind }) => kind !== 'same');
  /** @type {Map<string | Entry, Promise<string>>} */
  const leases = new Map();
  const leaseOf = (/** @type {Entry} */ entry) => {
    const name = entry.leaseName ?? entry;
    return entry.ttl ? leases.get(name) ?? leases.set(name, grantLease(entry.ttl)).get(name) : entry.lease;
  };
  let done = 0;
  const stepsMax = open.some(({ source }) => source) ? batchKeysMax / 2 : batchKeysMax;
  const sizeOf = (/** @type {Step} */ { target, source, entry }) => 2 * (target.length + (source?.key.length ?? 0)) + entry.value.length;
  for (const batch of batchesOf(open, stepsMax, sizeOf)) {
    onprogress(done, open.length);
    try {
      signal.throwIfAborted();
      const puts = await readEach(batch.filter(({ kind }) => kind !== 'delete'),
        async ({ target, modRevision, entry }) => ({ key: target, value: entry.value, modRevision, lease: await leaseOf(entry) ?? null }));
      if (!await kv.writeAllIfUnchanged(puts, batch.flatMap(({ source }) => source ?? []))) {
        throw new Error(t('planOutdated'));
      }
    } catch (error) {
      throw Object.assign(/** @type {Error} */ (error), { key: batch[0].source?.key ?? batch[0].target });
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
