// Recognizes the objects that a Kubernetes API server stores. The member decodes them, as netcdctl does.
import { request } from '../api/client.js';
import { decodeUtf8, toArray } from '../api/bytes.js';

/** @import { Bytes } from '../api/bytes.js' */
/** @typedef {{ apiVersion: string, kind: string, name: string }} KubernetesObject The name starts with the namespace, if any. */

const magic = 'k8s\0';

/** Whether the API server has encrypted the object at rest. @param {Bytes} value */
export const isEncrypted = (value) => value.startsWith('k8s:enc:');

/** @param {Bytes} value */
export const isCbor = (value) => value.startsWith('\xd9\xd9\xf7');

/** Whether it is meant as an object, even if it is damaged. @param {Bytes} value */
export const isObject = (value) => value.startsWith(magic) || isCbor(value)
  || (/^\{"(kind|apiVersion)":"/.test(value.slice(0, 16)) && value.includes('"kind":"') && value.includes('"apiVersion":"'))
  || identify(value) !== null;

/** Returns an object as kubectl prints it, or null for another value. @param {Bytes} value @param {number} revision */
export const showObject = async (value, revision) => (await post(`decode?revision=${revision}`, value))[0];

/** Returns the two sides of a diff, with the values of a Secret masked. @param {Bytes} left @param {Bytes} right */
export const compareObjects = (left, right) => post(`compare?length=${left.length}`, left + right);

/** @param {string} path @param {Bytes} values @returns {Promise<(string | null)[]>} */
const post = async (path, values) => (await request('POST', `console/${path}`, { body: toArray(values), isWrite: false })).body;

/** Names an object in a list, which cannot ask the member for each change. @param {Bytes} value @returns {KubernetesObject | null} */
export function identify(value) {
  const [apiVersion, kind, name, namespace] = value.startsWith(magic) ? readProtobuf(value.slice(magic.length)) : readJson(value);
  if (![apiVersion, kind, name].every((part) => typeof part === 'string') || !kind) {
    return null;
  }
  return { apiVersion, kind, name: namespace && typeof namespace === 'string' ? `${namespace}/${name}` : name };
}

/** The envelope has the type in field 1 and the object in field 2. Each object starts with its metadata. @param {Bytes} envelope */
function readProtobuf(envelope) {
  const [type, metadata] = [bytesField(envelope, 1), bytesField(bytesField(envelope, 2), 1)];
  return [bytesField(type, 1), bytesField(type, 2), bytesField(metadata, 1), bytesField(metadata, 3)].map(decodeUtf8);
}

/** Returns one of the length-delimited fields at the start of a message, or nothing. @param {Bytes} message @param {number} number */
function bytesField(message, number) {
  for (let offset = 0; message.charCodeAt(offset) % 8 === 2;) {
    const found = message.charCodeAt(offset++) >> 3;
    let length = 0;
    for (let factor = 1, byte = 0x80; byte >= 0x80; factor *= 0x80) {
      byte = message.charCodeAt(offset++);
      length += (byte & 0x7f) * factor;
    }
    if (found === number) {
      return message.slice(offset, offset + length);
    }
    offset += length || 0;
  }
  return '';
}

/** @param {Bytes} value @returns {any[]} */
function readJson(value) {
  if (!value.startsWith('{') || !value.includes('"apiVersion"')) {
    return [];
  }
  try {
    const { apiVersion, kind, metadata } = JSON.parse(decodeUtf8(value) ?? '');
    return [apiVersion, kind, metadata?.name, metadata?.namespace];
  } catch {
    return [];
  }
}
