// Reads protobuf messages, and names the fields that a partial schema knows.
import { decodeUtf8 } from '../../api/v3/bytes.js';

/** @import { Bytes } from '../../api/v3/bytes.js' */
/** @typedef {{ number: number, value: Bytes | bigint }} Field */
/** @typedef {'string' | 'integer' | 'boolean' | 'time' | 'json' | 'map' | Schema} FieldType A map has string keys and values. */
/** @typedef {{ [number: number]: [name: string, type: FieldType] }} Schema */

const depthMax = 16;

/** Returns null if the bytes are not a message. @param {Bytes} bytes @returns {Field[] | null} */
export function parseMessage(bytes) {
  let offset = 0;
  const readVarint = () => {
    let value = 0n;
    for (let shift = 0n; shift < 70n && offset < bytes.length; shift += 7n) {
      const byte = bytes.charCodeAt(offset++);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) {
        return value;
      }
    }
    return null;
  };
  const readBytes = (/** @type {number} */ length) => (offset + length <= bytes.length ? bytes.slice(offset, offset += length) : null);
  const fields = [];
  while (offset < bytes.length) {
    const tag = Number(readVarint() ?? 0);
    const wireType = tag % 8;
    const value = wireType === 0 ? readVarint()
      : wireType === 2 ? readBytes(Number(readVarint() ?? Infinity))
        : wireType === 1 || wireType === 5 ? readBytes(wireType === 1 ? 8 : 4) : null;
    if (tag < 8 || value === null) {
      return null;
    }
    fields.push({ number: Math.floor(tag / 8), value });
  }
  return fields;
}

/** Returns a length-delimited field of a message, or nothing if it is absent. @param {Bytes} message @param {number} number */
export function bytesField(message, number) {
  const value = parseMessage(message)?.find((field) => field.number === number)?.value;
  return typeof value === 'string' ? value : '';
}

/**
 * Formats a message with one field per line. A field that is not in the schema, or does not fit it, appears as `protoc --decode_raw`
 * shows it.
 * @param {Field[]} fields @param {Schema} schema @returns {string[]}
 */
export const formatMessage = (fields, schema, depth = 0) => fields.flatMap(({ number, value }) =>
  (schema[number] && formatKnown(...schema[number], value, depth)) ?? formatUnknown(number, value, depth));

/**
 * Returns null if the value is not of the type. Leaves out an empty field, since Kubernetes writes those that are not set.
 * @param {string} name @param {FieldType} type @param {Bytes | bigint} value @param {number} depth @returns {string[] | null}
 */
function formatKnown(name, type, value, depth) {
  if (typeof value === 'bigint') {
    return type === 'integer' ? [`${name}: ${BigInt.asIntN(64, value)}`] : type === 'boolean' ? [`${name}: ${value !== 0n}`] : null;
  }
  if (value === '') {
    return [];
  }
  if (type === 'string') {
    return [`${name}: ${quote(value)}`];
  }
  if (type === 'json') {
    return [`${name}: ${asLine(value) ?? quote(value)}`];
  }
  const fields = parseMessage(value);
  if (fields && type === 'map') {
    return [`${name}[${quote(bytesField(value, 1))}]: ${quote(bytesField(value, 2))}`];
  }
  if (fields && type === 'time') {
    const seconds = fields.find(({ number }) => number === 1)?.value;
    const time = typeof seconds === 'bigint' ? new Date(1000 * Number(BigInt.asIntN(64, seconds))).toJSON() : null;
    return time ? [`${name}: ${time.replace('.000', '')}`] : null;
  }
  return fields && typeof type === 'object' ? block(name, formatMessage(fields, type, depth + 1)) : null;
}

/** @param {number} number @param {Bytes | bigint} value @param {number} depth @returns {string[]} */
function formatUnknown(number, value, depth) {
  if (typeof value === 'bigint') {
    return [`${number}: ${BigInt.asIntN(64, value)}`];
  }
  const nested = asLine(value) === null && depth < depthMax ? parseMessage(value) : null;
  return nested ? block(String(number), formatMessage(nested, {}, depth + 1)) : [`${number}: ${quote(value)}`];
}

/** Returns null for bytes that are not one line of text. @param {Bytes} value */
const asLine = (value) => (/[^ -~\x80-\xff]/.test(value) ? null : decodeUtf8(value));

/** @param {Bytes} value */
const quote = (value) => JSON.stringify(decodeUtf8(value) ?? value);

/** @param {string} name @param {string[]} lines */
const block = (name, lines) => [`${name} {`, ...lines.map((line) => `  ${line}`), '}'];
