// Converts the keys and values of v3, which are arbitrary bytes.

/** @typedef {string} Bytes One character per byte, so that `<` orders keys as the server does. */

/** Sorts after every key: the end of a range without an upper bound. */
export const noEnd = '\u0100';

/** The smallest key. */
export const firstKey = '\0';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const isAscii = (/** @type {string} */ text) => !/[\x80-\uffff]/.test(text);

/** @param {Bytes} bytes */
export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let index = 0; index < bytes.length; index++) {
    array[index] = bytes.charCodeAt(index);
  }
  return array;
}

/** @param {string} text @returns {Bytes} */
export const encodeUtf8 = (text) =>
  (isAscii(text) ? text : Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));

/** Returns null if the bytes are not UTF-8. @param {Bytes} bytes */
export function decodeUtf8(bytes) {
  try {
    return isAscii(bytes) ? bytes : decoder.decode(toArray(bytes));
  } catch {
    return null;
  }
}

const escapeBytes = (/** @type {Bytes} */ bytes) =>
  [...bytes].map((byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`).join('');

/** Formats a key as text. Control characters and bytes that are not UTF-8 become `\xNN`. @param {Bytes} key */
export const formatKey = (key) => key
  .replace(/\\(?=x[0-9a-fA-F]{2})|[^ -~\x80-\xff]/g, escapeBytes)
  .replace(/[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g,
    (sequence) => decodeUtf8(sequence) ?? escapeBytes(sequence));

/** Reverses `formatKey`. @param {string} text @returns {Bytes} */
export const parseKey = (text) => encodeUtf8(text).replace(/\\x([0-9a-fA-F]{2})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));

/** Returns whether a key contains a text, in any case. @param {string} text as the user has typed it */
export function findsIn(text) {
  const fold = (/** @type {Bytes} */ bytes) => formatKey(bytes).toLowerCase();
  const [part, folded] = [parseKey(text.trim()), fold(parseKey(text.trim()))];
  return (/** @type {Bytes} */ key) => key.includes(part) || (isAscii(key) ? key.toLowerCase() : fold(key)).includes(folded);
}

/** Returns the first key after all keys with a prefix. @param {Bytes} prefix */
export function prefixEnd(prefix) {
  for (let index = prefix.length - 1; index >= 0; index--) {
    if (prefix[index] !== '\xff') {
      return prefix.slice(0, index) + String.fromCharCode(prefix.charCodeAt(index) + 1);
    }
  }
  return noEnd;
}

/** @typedef {{ from: Bytes, end: Bytes }} KeyRange The end is exclusive. */

/** @param {Bytes} prefix @returns {KeyRange} */
export const prefixRange = (prefix) => ({ from: prefix || firstKey, end: prefixEnd(prefix) });

/** @param {KeyRange} range */
export const isAllKeys = ({ from, end }) => from === firstKey && end === noEnd;

/** Returns the gateway's fields for a range. @param {KeyRange} range */
export const encodeRange = ({ from, end }) => ({ key: btoa(from), range_end: btoa(end === noEnd ? '\0' : end) });

/** Returns the parts of sorted ranges that lie within another. @param {KeyRange[]} ranges @param {KeyRange} bounds */
export const intersect = (ranges, bounds) => ranges
  .map(({ from, end }) => ({ from: from > bounds.from ? from : bounds.from, end: end < bounds.end ? end : bounds.end }))
  .filter(({ from, end }) => from < end);
