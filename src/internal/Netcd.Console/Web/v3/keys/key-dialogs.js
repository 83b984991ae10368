// The dialogs that create and delete keys, and that choose a revision.
import { formatKey, parseKey, prefixRange } from '../../api/v3/bytes.js';
import { V3Error } from '../../api/v3/gateway.js';
import { countKeys, deleteIfUnchanged, deletePrefixIfUnchanged, putIfUnchanged } from '../../api/v3/kv.js';
import { grantLease, revokeLease } from '../../api/v3/leases.js';
import { revisionAt } from '../../api/v3/past.js';
import { navigate, parseRevision } from '../address.js';
import { ask, checkName, explain, field, fill, h, keyLabel, nameToType, notify, t, textInput, textOf } from '../ui.js';
import { ValueField } from '../values/value-field.js';
import { readTime, timeField } from './time-field.js';

/** @import { Bytes } from '../../api/v3/bytes.js' */
/** @import { KeyValue } from '../../api/v3/kv.js' */

/** The server's limit. */
const ttlMax = 9_000_000_000;

const lastSegment = (/** @type {Bytes} */ key) => formatKey(key.match(/[^/]+(?=\/*$)/)?.[0] ?? key);

const parentOf = (/** @type {Bytes} */ key) => key.replace(/[^/]*\/?$/, '');

/** @param {Bytes} prefix */
export function askToCreate(prefix) {
  const value = new ValueField('');
  ask({
    title: t('createTitle'),
    action: t('create'),
    body: [
      field(t('key'), textInput('key', { required: true, value: formatKey(prefix) }), t('keyEscapes')),
      value.elements,
      field(t('leaseTtl'), h('input', { name: 'ttl', type: 'number', min: 1, max: ttlMax, step: 1 }), t('leaseTtlHint')),
    ],
    act: async (data) => {
      const key = parseKey(textOf(data, 'key'));
      await create(key, value.read(), Number(textOf(data, 'ttl')));
      notify(t('created', { key: formatKey(key) }));
      navigate('keys', { key });
    },
  });
}

/** Revokes the new lease if the key is certainly not created. @param {Bytes} key @param {Bytes} value @param {number} ttl 0 for none */
async function create(key, value, ttl) {
  const lease = ttl ? await grantLease(ttl) : null;
  const undo = () => lease && revokeLease(lease).catch(() => {}); // It expires anyway.
  const { succeeded } = await putIfUnchanged(key, value, 0, lease).catch(async (error) => {
    if (error instanceof V3Error && error.kind !== 'timeout') {
      await undo();
    }
    throw error;
  });
  if (!succeeded) {
    await undo();
    throw new Error(t('failExists', { key: formatKey(key) }));
  }
}

/** @param {KeyValue} kv */
export function askToDelete(kv) {
  confirmDelete(kv.key, t('deleteOne'), async () => {
    if (!await deleteIfUnchanged(kv)) {
      throw new Error(t('failChanged'));
    }
  });
}

/** Deletes only the keys that were counted. @param {Bytes} prefix */
export async function askToDeletePrefix(prefix) {
  const amount = h('strong', null, t('counting'));
  let countedAt = 0;
  const count = async () => {
    const counted = await countKeys([prefixRange(prefix)], prefix);
    countedAt = counted.revision;
    fill(amount, t('deleteKeys', { n: counted.count }));
  };
  const { submit } = confirmDelete(prefix, amount, async () => {
    if (!await deletePrefixIfUnchanged(prefix, countedAt)) {
      await count();
      throw new Error(t('prefixChanged'));
    }
  });
  submit.disabled = true;
  await count().then(() => { submit.disabled = false; }, (error) => fill(amount, explain(error)));
}

/** @param {Bytes} key @param {unknown} consequence @param {() => Promise<void>} remove */
function confirmDelete(key, consequence, remove) {
  return ask({
    title: t('deleteTitle'),
    action: t('delete'),
    isDangerous: true,
    body: [h('p', { class: 'key' }, keyLabel(key)), h('p', { role: 'status' }, consequence), nameToType(lastSegment(key))],
    act: async (data) => {
      checkName(data, lastSegment(key));
      await remove();
      notify(t('deleted', { key: formatKey(key) }));
      navigate('keys', { prefix: parentOf(key) });
    },
  });
}

/**
 * Stays open if the revision is compacted or in the future.
 * @param {{ key: Bytes, prefix: Bytes, revision: number }} target @param {import('../../api/v3/bytes.js').KeyRange[]} scope
 */
export function askForRevision({ key, prefix, revision }, scope) {
  ask({
    title: t('pastRevision'),
    action: t('view'),
    body: [
      timeField(null),
      field(t('revision'), textInput('revision', { inputmode: 'numeric', value: revision || '' }), t('pastRevisionHint')),
    ],
    act: async (data) => {
      const wanted = textOf(data, 'time') ? await revisionAt(readTime(data)) : parseRevision(textOf(data, 'revision'));
      if (wanted === null) {
        throw new Error(t('timeUnknown'));
      }
      await countKeys(scope.slice(0, 1), '', wanted);
      navigate('keys', { key, prefix, revision: wanted });
    },
  });
}
