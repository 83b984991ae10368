// Recognizes the objects that a Kubernetes API server stores: protobuf for built-in kinds, JSON for custom resources.
import { decodeUtf8 } from '../../api/v3/bytes.js';
import { bytesField, parseMessage } from './protobuf.js';

/** @import { Bytes } from '../../api/v3/bytes.js' */
/** @typedef {{ apiVersion: string, kind: string, name: string }} KubernetesObject The name starts with the namespace, if any. */

const magic = 'k8s\0';

/** Whether the API server has encrypted the object at rest. @param {Bytes} value */
export const isEncrypted = (value) => value.startsWith('k8s:enc:');

/** Returns the fields of an object's protobuf envelope, or null for other values. @param {Bytes} value */
export const parseEnvelope = (value) => (value.startsWith(magic) ? parseMessage(value.slice(magic.length)) : null);

/** Returns null for a value that is no Kubernetes object. @param {Bytes} value @returns {KubernetesObject | null} */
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
