// A key with all that is below it: as entries, as a file that netcdctl reads too, and as the writes that make one.
import { checkPath, readIfThere, remove, write } from '../api/keys.js';
import { t } from '../parts/words.js';

/** Writes that are under way at a time: a browser has six connections to a server, and one brings the changes. */
const writersMax = 5;

/**
 * All keys below a node, with their paths from there; its directories only where they are empty or have a time to live.
 * @returns {{ path: string, value?: string, dir?: boolean, ttl?: number }[]}
 */
export function entriesOf(top) {
  const start = (top.key ?? '').length;
  const entries = [];
  const open = [top];
  while (open.length > 0) {
    const node = open.pop();
    const ttl = node.expiration ? Math.max(1, node.ttl) : undefined; // One that is due does not become permanent.
    if (!node.dir || !node.nodes?.length || ttl) {
      entries.push({
        path: (node.key ?? '').slice(start).replace(/^\//, ''), ...(node.dir ? { dir: true } : { value: node.value ?? '' }), ...(ttl && { ttl }),
      });
    }
    open.push(...(node.nodes ?? []));
  }
  return entries.filter((entry) => entry.path || !entry.dir).sort((one, other) => (one.path < other.path ? -1 : 1));
}

const contentOf = ({ value, dir, ttl }) => (dir || ttl ? { ...(dir ? { dir } : { value }), ...(ttl && { ttl }) } : value);

/** The file that `netcdctl export` writes. */
export const toFile = (entries, isYaml) => formatFile(entries.map((entry) => [entry.path, contentOf(entry)]), isYaml);

/** Writes pairs of a name and its content. */
export async function formatFile(pairs, isYaml) {
  if (isYaml) {
    const yaml = await import('../vendor/js-yaml.mjs');
    return yaml.dump(Object.fromEntries(pairs), { lineWidth: -1 });
  }
  const lines = pairs.map(([name, content]) => `  ${JSON.stringify(name)}: ${JSON.stringify(content)}`);
  return `{\n${lines.join(',\n')}\n}\n`;
}

/** Decodes a file without loss: UTF-8, or UTF-16 with a byte order mark. Refuses any other encoding. */
export function decodeFile(bytes) {
  const encoding = { 0xfffe: 'UTF-16LE', 0xfeff: 'UTF-16BE' }[(bytes[0] << 8) | bytes[1]];
  let text = null;
  try {
    text = new TextDecoder(encoding ?? 'UTF-8', { fatal: true }).decode(bytes);
  } catch {
    // Refused below.
  }
  if (text === null || text.includes('\0')) {
    throw new Error(t('fileNotUtf8'));
  }
  return text;
}

/** Reverses `formatFile`; JSON is YAML, too. */
export async function parseFile(text) {
  const yaml = await import('../vendor/js-yaml.mjs');
  const found = yaml.load(text, { schema: yaml.FAILSAFE_SCHEMA }); // Numbers stay as they are written.
  if (found === null || typeof found !== 'object' || Array.isArray(found)) {
    throw new Error(t('fileNoObject'));
  }
  return Object.entries(found);
}

/** Checks the content of one name in a file. `binaryFields` are those that only v3 has. */
export function fieldsOf(name, content, binaryFields) {
  const fields = typeof content === 'string' ? { value: content } : content ?? { value: '' };
  const known = ['value', 'ttl', 'dir', ...binaryFields];
  const unknown = Object.keys(fields).find((field) => !known.includes(field) || typeof fields[field] !== 'string');
  const ttl = fields.ttl === undefined ? undefined : Number(fields.ttl);
  if (unknown !== undefined || (ttl !== undefined && !(Number.isInteger(ttl) && ttl > 0))) {
    throw new Error(t('fileBadEntry', { key: name, field: unknown ?? 'ttl' }));
  }
  const isDirectory = fields.dir?.toLowerCase() === 'true';
  const hasValue = (fields.value ?? fields.base64) !== undefined;
  if (!/^(true|false)$/i.test(fields.dir ?? 'false') || (isDirectory && hasValue)) {
    throw new Error(t('fileBadEntry', { key: name, field: 'dir' }));
  }
  if (!isDirectory && !hasValue) {
    throw new Error(t(ttl ? 'fileAmbiguousTtl' : 'fileAmbiguous', { key: name }));
  }
  return { ...fields, ttl, isDirectory };
}

/** Reads such a file. What is wrong with it is told with its place. */
export async function fromFile(text) {
  return (await parseFile(text)).map(([name, content]) => {
    const path = name.split('/').filter(Boolean).join('/');
    checkPath(path);
    const { value, ttl, isDirectory } = fieldsOf(name, content, []);
    return { path, ...(isDirectory ? { dir: true } : { value }), ...(ttl && { ttl }) };
  });
}

/**
 * What has to be written so that the entries are below a key: nothing is deleted.
 * @returns {{ key: string, kind: 'create' | 'change' | 'same' | 'blocked', entry: object, prevIndex?: number }[]}
 */
export async function plan(entries, target) {
  const now = new Map();
  const collect = (node) => {
    now.set(node.key ?? '', node);
    node.nodes?.forEach(collect);
  };
  const there = await readIfThere(target, { recursive: true });
  if (there) {
    collect(there);
  }
  const keyOf = ({ path }) => (path === '' ? target : `${target === '/' ? '' : target}/${path}`);
  const values = new Set(entries.filter(({ dir }) => !dir).map(keyOf));
  const isBelowKey = (key) => {
    for (let end = key.lastIndexOf('/'); end > 0; end = key.lastIndexOf('/', end - 1)) {
      const above = key.slice(0, end);
      if (values.has(above) || (now.has(above) && !now.get(above).dir)) {
        return true;
      }
    }
    return false;
  };
  return entries.map((entry) => {
    const key = keyOf(entry);
    const old = now.get(key);
    return { key, entry, kind: isBelowKey(key) ? 'blocked' : kindOf(entry, old), prevIndex: old?.modifiedIndex };
  });
}

function kindOf(entry, old) {
  if (!old) {
    return 'create';
  }
  if (Boolean(entry.dir) !== Boolean(old.dir)) {
    return 'blocked';
  }
  return entry.dir || (entry.value === old.value && Boolean(entry.ttl) === Boolean(old.ttl)) ? 'same' : 'change';
}

/**
 * Carries a plan out, each step only if the key is still as it was planned for. It stops at the first that fails, or when the
 * reader leaves; what is left can be planned anew.
 */
export async function carryOut(steps, { onprogress, signal }) {
  const open = steps.filter(({ kind }) => kind === 'create' || kind === 'change');
  let done = 0;
  onprogress(done, open.length);
  const make = async ({ key, entry, kind, prevIndex }) => {
    await write(key, { ...entry, ...(kind === 'create' ? { prevExist: false } : { prevIndex }) });
    onprogress(++done, open.length);
  };
  const directories = open.filter(({ entry }) => entry.dir).sort((one, other) => (one.key < other.key ? -1 : 1));
  await each(directories, make, { signal, atOnce: 1 }); // A key would make its directory, without the time to live.
  await each(open.filter(({ entry }) => !entry.dir), make, { signal, atOnce: writersMax });
  return done;
}

/**
 * Removes what was copied, each key only if it is still the one that was copied.
 * @returns {Promise<boolean>} false if something stayed: what was written meanwhile, or is hidden
 */
export async function removeCopied(copied, signal) {
  const [keys, directories] = [[], []];
  const collect = (node) => {
    (node.dir ? directories : keys).push(node);
    node.nodes?.forEach(collect);
  };
  collect(copied);
  let isAllGone = true;
  const erase = (options) => async (node) => {
    try {
      await remove(node.key, options(node));
    } catch (failure) {
      if (![100, 101, 108].includes(failure.code)) {
        throw failure;
      }
      isAllGone &&= failure.code === 100;
    }
  };
  await each(keys, erase(({ modifiedIndex }) => ({ prevIndex: modifiedIndex })), { signal, atOnce: writersMax });
  await each(directories.reverse(), erase(() => ({ dir: true })), { signal, atOnce: 1 }); // What is in a directory goes first.
  return isAllGone;
}

/** Does something with all items, a few at once; a failure ends it and tells of which key it was. */
async function each(items, act, { signal, atOnce }) {
  let next = 0;
  let failure = null;
  await Promise.all(Array.from({ length: Math.min(atOnce, items.length) }, async () => {
    while (next < items.length && !failure) {
      const item = items[next++];
      try {
        signal.throwIfAborted();
        await act(item);
      } catch (problem) {
        failure ??= Object.assign(problem, { key: item.key });
      }
    }
  }));
  if (failure) {
    throw failure;
  }
}
