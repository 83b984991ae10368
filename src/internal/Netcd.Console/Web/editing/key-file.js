// The file of an export, which netcdctl reads too. The entry with the empty name says which folder and API it is from.
import { decodeUtf8, encodeUtf8, formatKey, parseKey } from '../api/bytes.js';
import { t } from '../parts/ui.js';

/** @import { Bytes } from '../api/bytes.js' */
/** @import { Entry } from './key-store.js' */

const knownFields = ['value', 'base64', 'keyBase64', 'dir', 'ttl', 'leaseName', 'folder', 'api'];

/** @returns {Promise<any>} */
const loadYaml = () => import('../vendor/js-yaml.mjs');

/** @param {string} api @param {Bytes} folder @param {Entry[]} entries @param {boolean} isYaml @returns {Promise<string>} */
export async function formatFile(api, folder, entries, isYaml) {
  const top = entries.some(({ path }) => path === '') ? [] : [{ path: '', value: '', ttl: 0, isDirectory: true }];
  const pairs = /** @type {Entry[]} */ ([...top, ...entries]).map(({ path, value, ttl, leaseName, isDirectory }) => {
    const [name, text] = [decodeUtf8(path), decodeUtf8(value)];
    const fields = {
      ...(name === null && { keyBase64: btoa(path) }),
      ...(isDirectory ? { dir: true } : text === null ? { base64: btoa(value) } : { value: text }),
      ...(ttl > 0 && { ttl }),
      ...(leaseName && { leaseName }),
      ...(path === '' && { folder: formatKey(folder), api }),
    };
    return [name ?? formatKey(path), Object.keys(fields).join() === 'value' ? text : fields];
  });
  return isYaml ? (await loadYaml()).dump(Object.fromEntries(pairs), { lineWidth: -1 })
    : `{\n${pairs.map(([name, content]) => `  ${JSON.stringify(name)}: ${JSON.stringify(content)}`).join(',\n')}\n}\n`;
}

/** Reverses `formatFile`; JSON is YAML too. @param {File} file @returns {Promise<{ folder: Bytes | null, entries: Entry[] }>} */
export async function readFile(file) {
  const yaml = await loadYaml();
  const found = yaml.load(decode(new Uint8Array(await file.arrayBuffer())), { schema: yaml.FAILSAFE_SCHEMA }); // Numbers stay as written.
  if (found === null || typeof found !== 'object' || Array.isArray(found)) {
    throw new Error(t('fileNoObject'));
  }
  const all = Object.entries(found).map(([name, content]) => entryOf(name, content));
  if (new Set(all.map(({ path }) => path)).size < all.length) {
    throw new Error(t('fileBadKeys'));
  }
  const folder = found['']?.folder;
  const entries = all.filter(({ path, isDirectory, ttl }) => path !== '' || !isDirectory || ttl > 0 || all.length === 1);
  return { folder: folder === undefined ? null : parseKey(folder), entries };
}

/** Decodes UTF-8, or UTF-16 with a byte order mark, and refuses any other encoding. @param {Uint8Array} bytes */
function decode(bytes) {
  const encoding = { 0xfffe: 'UTF-16LE', 0xfeff: 'UTF-16BE' }[(bytes[0] << 8) | bytes[1]] ?? 'UTF-8';
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (!text.includes('\0')) {
      return text;
    }
  } catch {
    // Refused below.
  }
  throw new Error(t('fileNotUtf8'));
}

/** @param {string} name @param {any} content @returns {Entry} */
function entryOf(name, content) {
  const fields = typeof content === 'string' ? { value: content } : content ?? { value: '' };
  const ttl = Number(fields.ttl ?? 0);
  const isDirectory = /^true$/i.test(fields.dir);
  const hasValue = (fields.value ?? fields.base64) !== undefined;
  const wrongField = Object.keys(fields).find((field) => !knownFields.includes(field) || typeof fields[field] !== 'string')
    ?? ('ttl' in fields && !(Number.isInteger(ttl) && ttl > 0) ? 'ttl'
      : !/^(true|false)$/i.test(fields.dir ?? 'false') || (isDirectory && hasValue) ? 'dir' : null);
  if (wrongField !== null) {
    throw new Error(t('fileBadEntry', { key: name, field: wrongField }));
  }
  if (!isDirectory && !hasValue) {
    throw new Error(t(ttl ? 'fileAmbiguousTtl' : 'fileAmbiguous', { key: name }));
  }
  const value = bytesOf(name, fields.value ?? '', fields.base64);
  return { path: bytesOf(name, name, fields.keyBase64), value, ttl, leaseName: fields.leaseName, isDirectory };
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
