// Puts an old value of a key back, as a new revision. It replaces only the version that the dialog shows.
import { formatKey } from '../../api/bytes.js';
import { isV3Error } from '../../api/v3/gateway.js';
import { get, putIfUnchanged } from '../../api/v3/kv.js';
import { formatLeaseId, getLease } from '../../api/v3/leases.js';
import { navigate } from '../address.js';
import { ask, button, explain, fill, h, hint, keyLabel, notify, t } from '../../parts/ui.js';
import { diffTable } from '../../values/diff.js';
import { isObject } from '../../values/kubernetes.js';

/** @import { KeyValue } from '../../api/v3/kv.js' */

/** @param {KeyValue} old */
export const restoreButton = (old) =>
  button(t('restoreRevision', { revision: old.modRevision }), () => askToRestore(old), 'restore writes');

/** @param {KeyValue} old */
async function askToRestore(old) {
  const { key, value, modRevision: revision } = old;
  const preview = h('div', { class: 'stack', role: 'status' }, hint(t('loading')));
  /** @type {{ modRevision: number, lease: string | null }} */
  let shown;
  const { submit } = ask({
    title: t('restoreRevision', { revision }),
    action: t('restore'),
    isWide: true,
    body: [h('p', { class: 'key' }, keyLabel(key)), isObject(value) && h('p', { class: 'warning' }, t('kubernetesEdit')), preview],
    act: async () => {
      const written = await write();
      if (!written) {
        await compare();
        throw new Error(t('notRestored'));
      }
      notify(t('restored', { key: formatKey(key), revision, current: written.modRevision }));
      navigate('keys', { key });
    },
  });
  submit.disabled = true;
  await compare().then(() => { submit.disabled = false; }, (error) => fill(preview, h('p', { class: 'problem' }, explain(error))));

  /** An existing key keeps its lease. A deleted one gets its old lease, if that is alive. */
  async function compare() {
    const current = await get(key);
    const lease = current ? current.lease : old.lease && await getLease(old.lease, false) && old.lease;
    shown = { modRevision: current?.modRevision ?? 0, lease };
    const titles = /** @type {[string, string]} */ (
      [t('v3Theirs', { revision: shown.modRevision }), t('revisionNumber', { revision })]);
    fill(preview,
      current ? diffTable(titles, current.value, value) : h('p', null, t('restoreCreates')),
      lease ? hint(t('restoreWithLease', { id: formatLeaseId(lease) }))
        : old.lease && h('p', { class: 'warning' }, t('restoreWithoutLease')));
  }

  /** Returns null if the key has changed, or its lease has ended. */
  async function write() {
    try {
      const { succeeded, current } = await putIfUnchanged(key, value, shown.modRevision, shown.lease);
      return succeeded ? current : null;
    } catch (error) {
      if (isV3Error(error, 'noLease')) {
        return null;
      }
      throw error;
    }
  }
}
