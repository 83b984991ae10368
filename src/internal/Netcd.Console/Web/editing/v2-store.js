// Edits v2 keys. Their API has text, directories and TTLs, and no transactions.
import { decodeUtf8, encodeUtf8 } from '../api/bytes.js';
import { now } from '../api/client.js';
import * as api from '../api/keys.js';
import { hasLostBytes } from '../keys/value-forms.js';
import { surveyByListing } from '../parts/destroy-dialog.js';
import { t } from '../parts/ui.js';
import { asFolder } from './key-store.js';

/** @import { Bytes } from '../api/bytes.js' */
/** @import { Entry, KeyStore, Progress, Source, Step, Version } from './key-store.js' */

/**
 * @typedef {{ key?: string, value?: string, dir?: boolean, nodes?: Node[], ttl?: number, expiration?: string, modifiedIndex: number }} Node
 */

const [notFound, changed, exists, notEmpty] = [100, 101, 105, 108];

/** A browser has six connections to a server, and one brings the changes. */
const writersMax = 5;

/** @type {(path: string, options: object) => Promise<Node>} */
const put = /** @type {any} */ (api.write);

/** @type {(path: string, options: object) => Promise<unknown>} */
const remove = /** @type {any} */ (api.remove);

/** @type {KeyStore} */
export const v2Store = {
  api: 'v2',
  clean: (typed) => encodeUtf8(pathOf(typed)),
  show: ({ key }) => { location.hash = addressOf(pathOf(key)); },
  create: async (key, { value, ttl, isDirectory }) => {
    await put(pathOf(key), { value: textOf(value), ttl, dir: isDirectory, prevExist: false });
  },
  save,
  deleteKey: (key) => succeeds(remove(pathOf(key), {}), notFound),
  surveyFolder: (folder) => surveyByListing(
    async () => (await readAll(folder)).slice(1).map(({ key, dir }) => `${key}${dir ? '/' : ''}`),
    (names) => [t('deleteMany', { n: names.filter((name) => !name.endsWith('/')).length }), ' ',
      t('deleteDirectories', { n: names.filter((name) => name.endsWith('/')).length })],
    () => remove(requestPathOf(folder), { recursive: true })),
  read,
  plan,
  write,
  mayRenameTo: ({ kind }) => kind !== 'change' && kind !== 'permanent', // An interrupted rename has left equal keys.
  finishRename,
};

/** @param {string} path */
export const addressOf = (path) => `#/keys/${path.split('/').filter(Boolean).map(encodeURIComponent).join('/')}`;

/** @param {Node} node @returns {Version} */
export const versionOf = (node) =>
  ({ key: encodeUtf8(node.key ?? '/'), value: encodeUtf8(node.value ?? ''), modRevision: node.modifiedIndex, ttl: ttlOf(node) });

/** A key that is due does not become permanent. @param {number} expires in Unix ms, if it does */
export const secondsUntil = (expires) => (expires ? Math.max(1, Math.round((expires - now()) / 1000)) : 0);

/** The API rounds a TTL up, which would move the expiry at each save. It bounds what this device's clock says. @param {Node} node */
const ttlOf = ({ expiration, ttl = 0 }) => (expiration ? Math.max(1, ttl - 1, Math.min(ttl, secondsUntil(Date.parse(expiration)))) : 0);

/** @param {Bytes} bytes */
function textOf(bytes) {
  const text = decodeUtf8(bytes);
  if (text === null) {
    throw new Error(t('v2NeedsText'));
  }
  return text;
}

/** @param {Bytes} key */
const pathOf = (key) => `/${textOf(key).split('/').filter(Boolean).join('/')}`;

/** A role for `/app/*` allows `/app/`, and not `/app`. @param {Bytes} key */
const requestPathOf = (key) => (key.endsWith('/') ? asFolder(pathOf(key)) : pathOf(key));

/** @param {Promise<unknown>} request @param {...number} codes the errors that give false */
const succeeds = (request, ...codes) => request.then(() => true, (error) => (codes.includes(error.code) ? false : Promise.reject(error)));

/** Returns a node and all below it; nothing if it does not exist. @param {Bytes} key @returns {Promise<Node[]>} */
async function readAll(key) {
  /** @type {(node: Node) => Node[]} */
  const flatten = (node) => [node, ...(node.nodes ?? []).flatMap(flatten)];
  const top = await api.readIfThere(requestPathOf(key), { recursive: true, quorum: true });
  return top ? flatten(top) : [];
}

/** The API cannot keep an expiry, so this sends the TTL that is left at the last moment. @type {KeyStore['save']} */
async function save(key, value, base, ttl) {
  const [path, text] = [pathOf(key), textOf(value)];
  if (hasLostBytes(text) && hasLostBytes(textOf(base?.value ?? ''))) {
    throw new Error(t('lostBytesNotSaved'));
  }
  const readCurrent = () => api.readIfThere(path, { quorum: true }).then((node) => node && versionOf(node));
  const current = await readCurrent();
  if (ttl === null ? current?.value !== base?.value : current?.modRevision !== base?.modRevision) {
    return { succeeded: false, current };
  }
  const guard = current ? { prevIndex: current.modRevision } : { prevExist: false };
  const saving = put(path, { value: text, ttl: ttl ?? current?.ttl, ...guard });
  const succeeded = await succeeds(saving, notFound, changed, exists);
  return { succeeded, current: succeeded ? versionOf(await saving) : await readCurrent() };
}

/** Lists a directory only if it is empty or has a TTL. @param {Source} source @returns {Promise<Entry[]>} */
async function read({ key }) {
  const start = pathOf(key).length;
  return (await readAll(key)).filter((node) => !node.nodes?.length || ttlOf(node)).map((node) => ({
    path: encodeUtf8((node.key ?? '').slice(start).replace(/^\//, '')),
    value: encodeUtf8(node.value ?? ''),
    ttl: ttlOf(node),
    expires: Date.parse(node.expiration ?? ''),
    modRevision: node.modifiedIndex,
    isDirectory: node.dir,
    isLossy: hasLostBytes(`${node.key}${node.value}`),
  }));
}

/** @type {KeyStore['plan']} */
async function plan(entries, target) {
  const nodes = new Map((await readAll(target)).map((node) => [node.key ?? '/', node]));
  const values = new Set(entries.filter(({ isDirectory }) => !isDirectory).map(({ path }) => pathOf(target + path)));
  const isKey = (/** @type {string} */ path) => values.has(path) || (nodes.has(path) && !nodes.get(path)?.dir);
  return entries.map((entry) => {
    const path = pathOf(target + entry.path);
    api.checkPath(path);
    const old = nodes.get(path);
    const kind = entry.isLossy ? 'lost' : directoriesAbove(path).some(isKey) ? 'blocked' : compare(entry, old);
    const endsExpiry = kind === 'change' && Boolean(old?.expiration) && !entry.ttl;
    return { kind, entry, target: encodeUtf8(path), modRevision: old?.modifiedIndex ?? 0, endsExpiry };
  });
}

/** @param {string} path */
const directoriesAbove = (path) => [...path.matchAll(/\//g)].slice(1).map(({ index }) => path.slice(0, index));

/** A directory that exists gets no TTL, since its other keys would expire with it. @param {Entry} entry @param {Node | undefined} old */
function compare({ value, ttl, isDirectory = false }, old) {
  const text = textOf(value);
  if (!old || isDirectory !== Boolean(old.dir)) {
    return old ? 'blocked' : 'create';
  }
  if (isDirectory) {
    return ttl && !ttlOf(old) ? 'permanent' : 'same';
  }
  return text === old.value && Boolean(ttl) === Boolean(ttlOf(old)) ? 'same' : 'change';
}

/** @param {Step[]} steps @param {Progress} progress */
async function write(steps, { onprogress, signal }) {
  // A rename writes an equal key too, since it may have been deleted meanwhile, or may expire sooner.
  const open = steps.filter(({ kind, source, entry }) => kind === 'create' || kind === 'change' || (source && !entry.isDirectory))
    .sort((one, other) => (one.target < other.target ? -1 : 1));
  let done = 0;
  onprogress(done, open.length);
  const writeOne = async (/** @type {Step} */ { target, modRevision, entry: { value, ttl, expires, isDirectory } }) => {
    const guard = modRevision ? { prevIndex: modRevision } : { prevExist: false };
    await put(pathOf(target), { value: textOf(value), ttl: expires ? secondsUntil(expires) : ttl, dir: isDirectory, ...guard });
    onprogress(++done, open.length);
  };
  await forEach(open.filter(({ entry }) => entry.isDirectory), writeOne, signal, 1); // A key would create its directory without the TTL.
  await forEach(open.filter(({ entry }) => !entry.isDirectory), writeOne, signal, writersMax);
}

/** Deletes the keys that were copied, and the directories that are then empty. @type {KeyStore['finishRename']} */
async function finishRename(source, steps, signal) {
  const top = pathOf(source.key);
  const copied = steps.map(({ entry }) => ({ entry, target: source.key + entry.path }));
  const directories = new Set(copied.flatMap(({ entry, target }) => directoriesAbove(`${pathOf(target)}${entry.isDirectory ? '/' : ''}`)));
  let isAllGone = true;
  const erase = async (/** @type {Bytes} */ key, /** @type {object} */ guard) => {
    isAllGone = await succeeds(succeeds(remove(pathOf(key), guard), notFound), changed, notEmpty) && isAllGone;
  };
  const keys = copied.filter(({ entry }) => !entry.isDirectory);
  await forEach(keys, ({ entry, target }) => erase(target, { prevIndex: entry.modRevision }), signal, writersMax);
  const inner = [...directories].filter((path) => path.length >= top.length).sort().reverse().map((path) => ({ target: encodeUtf8(path) }));
  await forEach(inner, ({ target }) => erase(target, { dir: true }), signal, 1);
  if (!isAllGone) {
    throw new Error(t('changedWhileMoved', { key: top }));
  }
}

/**
 * Acts on a few items at a time, and stops at the first failure.
 * @template {{ target: Bytes }} Item @param {Item[]} items @param {(item: Item) => Promise<void>} act @param {AbortSignal} signal
 * @param {number} atOnce
 */
async function forEach(items, act, signal, atOnce) {
  let next = 0;
  /** @type {Error | null} */
  let failure = null;
  await Promise.all(Array.from({ length: atOnce }, async () => {
    while (next < items.length && !failure) {
      const item = items[next++];
      try {
        signal.throwIfAborted();
        await act(item);
      } catch (error) {
        failure ??= Object.assign(/** @type {Error} */ (error), { key: item.target });
      }
    }
  }));
  if (failure) {
    throw failure;
  }
}
