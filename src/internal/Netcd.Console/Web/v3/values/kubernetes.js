// Recognizes the objects that a Kubernetes API server stores: protobuf for built-in kinds, JSON for custom resources.
import { decodeUtf8 } from '../../api/v3/bytes.js';
import { bytesField, parseMessage } from './protobuf.js';

/** @import { Bytes } from '../../api/v3/bytes.js' */
/** @import { Schema } from './protobuf.js' */
/** @typedef {{ apiVersion: string, kind: string, name: string }} KubernetesObject The name starts with the namespace, if any. */

const magic = 'k8s\0';

// The names and numbers are those of k8s.io/apimachinery: pkg/apis/meta/v1/generated.proto and pkg/runtime/generated.proto.

/** @type {Schema} */
const ownerReference = {
  1: ['kind', 'string'],
  3: ['name', 'string'],
  4: ['uid', 'string'],
  5: ['apiVersion', 'string'],
  6: ['controller', 'boolean'],
  7: ['blockOwnerDeletion', 'boolean'],
};

/** @type {Schema} */
const managedFieldsEntry = {
  1: ['manager', 'string'],
  2: ['operation', 'string'],
  3: ['apiVersion', 'string'],
  4: ['time', 'time'],
  6: ['fieldsType', 'string'],
  7: ['fieldsV1', { 1: ['Raw', 'json'] }],
  8: ['subresource', 'string'],
};

/** @type {Schema} */
const objectMeta = {
  1: ['name', 'string'],
  2: ['generateName', 'string'],
  3: ['namespace', 'string'],
  4: ['selfLink', 'string'],
  5: ['uid', 'string'],
  6: ['resourceVersion', 'string'],
  7: ['generation', 'integer'],
  8: ['creationTimestamp', 'time'],
  9: ['deletionTimestamp', 'time'],
  10: ['deletionGracePeriodSeconds', 'integer'],
  11: ['labels', 'map'],
  12: ['annotations', 'map'],
  13: ['ownerReferences', ownerReference],
  14: ['finalizers', 'string'],
  17: ['managedFields', managedFieldsEntry],
};

/** @type {Schema} The other fields of an object depend on its kind. */
export const envelopeSchema = {
  1: ['typeMeta', { 1: ['apiVersion', 'string'], 2: ['kind', 'string'] }],
  2: ['raw', { 1: ['metadata', objectMeta] }],
  3: ['contentEncoding', 'string'],
  4: ['contentType', 'string'],
};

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
