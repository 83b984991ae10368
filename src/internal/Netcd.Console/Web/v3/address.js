// Builds and parses the addresses of the v3 views, such as `#/v3/keys?key=/app/config&revision=7`.
import { formatKey, parseKey } from '../api/bytes.js';
import { t } from '../parts/ui.js';

/** @import { Bytes } from '../api/bytes.js' */
/** @typedef {{ key?: Bytes, prefix?: Bytes, revision?: number, lease?: string }} Target */

/** @param {string} view @param {Target} target */
export function addressOf(view, { key = '', prefix = '', revision = 0, lease = '' } = {}) {
  const fields = { key: formatKey(key), prefix: formatKey(prefix), revision: revision ? String(revision) : '', lease };
  const query = new URLSearchParams(Object.entries(fields).filter(([, value]) => value)).toString().replaceAll('%2F', '/');
  return `#/v3/${view}${query && `?${query}`}`;
}

/** @param {string} view @param {Target} [target] */
export function navigate(view, target) {
  location.hash = addressOf(view, target);
}

/** Parses the page's address. Throws for an invalid revision. @returns {Required<Target>} */
export function currentTarget() {
  const query = new URLSearchParams(location.hash.replace(/^[^?]*/, ''));
  const text = (/** @type {string} */ name) => query.get(name) ?? '';
  const revision = text('revision') === '' ? 0 : parseRevision(text('revision'));
  return { key: parseKey(text('key')), prefix: parseKey(text('prefix')), revision, lease: text('lease') };
}

/** Throws for all but a positive whole number, whose digits may be grouped. @param {string} text */
export function parseRevision(text) {
  if (!/^[1-9](\d{0,14}|\d{0,2}([,.'’\s]\d{3}){1,4})$/.test(text.trim())) {
    throw new Error(t('invalidRevision', { text }));
  }
  return Number(text.replace(/\D/g, ''));
}
