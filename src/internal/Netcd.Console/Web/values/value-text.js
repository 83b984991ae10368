// Turns values, which may be binary, into text and back.
import { decodeUtf8, encodeUtf8, toArray } from '../api/bytes.js';
import { fromEditor, hexDump, indent, isJson, toEditor } from '../keys/value-forms.js';
import { bytes, t } from '../parts/ui.js';
import { identify, isCbor, isEncrypted } from './kubernetes.js';

/** @import { Bytes } from '../api/bytes.js' */

const summaryLengthMax = 120;

/** Returns null for a binary value: one that is not UTF-8, or has a zero byte. @param {Bytes} value */
export const asText = (value) => (value.includes('\0') ? null : decodeUtf8(value));

/** Returns one short line for a list. @param {Bytes} value */
export const summarize = (value) => summaryOf(value)();

/** The same, in the language of the time when it is shown. It does not keep a long value alive. @param {Bytes} value */
export function summaryOf(value) {
  const [object, { length }] = [identify(value), value];
  const name = isEncrypted(value) ? 'encryptedObject' : isCbor(value) ? 'cborObject' : null;
  const text = object ? `${object.kind} ${object.name}` : name ? null : asText(value);
  const start = text && [...text.slice(0, summaryLengthMax)].join('');
  return () => start ?? t(name ?? 'binaryValue', { size: bytes(length) });
}

/** Returns the value as lines that compare well. @param {Bytes} value @returns {string} */
export function toLines(value) {
  const text = asText(value);
  return text === null ? hexDump(toArray(value)) : isJson(text) ? indent(text) : text;
}

export const encodings = ['text', 'hex', 'base64'];

/** Whether a text field preserves the value. It would change mixed line ends. @param {Bytes} value */
export function isEditableAsText(value) {
  const text = asText(value);
  return text !== null && fromEditor(toEditor(text), text) === text;
}

/** Formats a value for the editor. @param {Bytes} value @param {string} encoding @returns {string} */
export function encode(value, encoding) {
  if (encoding === 'text') {
    return toEditor(asText(value));
  }
  return encoding === 'base64' ? btoa(value) : Array.from(toArray(value), (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

/**
 * Parses the editor's content. Throws if it is not valid in its encoding.
 * @param {string} text @param {string} encoding @param {Bytes} oldValue gives the line ends of a text @returns {Bytes}
 */
export function decode(text, encoding, oldValue) {
  if (encoding === 'text') {
    return encodeUtf8(fromEditor(text, oldValue));
  }
  const digits = text.replace(/\s+/g, '');
  if (encoding === 'hex') {
    if (/[^0-9a-f]/i.test(digits) || digits.length % 2 !== 0) {
      throw new Error(t('invalidHex'));
    }
    return digits.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16)));
  }
  try {
    return atob(digits);
  } catch {
    throw new Error(t('invalidBase64'));
  }
}
