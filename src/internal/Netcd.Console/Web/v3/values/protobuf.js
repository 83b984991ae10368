// Reads protobuf messages without a schema.
import { decodeUtf8 } from '../../api/v3/bytes.js';

/** @import { Bytes } from '../../api/v3/bytes.js' */
/** @typedef {{ number: number, value: Bytes | bigint }} Field */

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

/** Formats a message with one field per line, as `protoc --decode_raw` does. @param {Field[]} fields @returns {string} */
export function formatMessage(fields, depth = 0) {
  const indent = '  '.repeat(depth);
  return fields.map(({ number, value }) => {
    if (typeof value === 'bigint') {
      return `${indent}${number}: ${BigInt.asIntN(64, value)}`;
    }
    const text = /[^ -~\x80-\xff]/.test(value) ? null : decodeUtf8(value);
    const nested = text === null && depth < depthMax ? parseMessage(value) : null;
    return nested ? `${indent}${number} {\n${formatMessage(nested, depth + 1)}\n${indent}}`
      : `${indent}${number}: ${JSON.stringify(text ?? decodeUtf8(value) ?? value)}`;
  }).join('\n');
}
