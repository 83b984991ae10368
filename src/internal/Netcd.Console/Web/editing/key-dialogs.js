// The dialogs that create and delete keys, and the buttons for all that can be done with a key or a folder.
import { formatKey, parseKey } from '../api/bytes.js';
import { askToDestroy } from '../parts/destroy-dialog.js';
import { ask, button, checkbox, field, h, notify, t, textInput, textOf } from '../parts/ui.js';
import { ValueField } from '../values/value-field.js';
import { parentOf } from './key-store.js';
import { askToExport, askToTransfer } from './transfer-dialogs.js';

/** @import { Bytes } from '../api/bytes.js' */
/** @import { KeyStore, Source } from './key-store.js' */

/** The server's limit. */
const ttlMax = 9_000_000_000;

/** @param {number} seconds 0 for none */
export const ttlInput = (seconds) => h('input', { name: 'ttl', type: 'number', min: 1, max: ttlMax, step: 1, value: seconds || '' });

/** @param {KeyStore} store @param {Source} source */
export const keyActions = (store, source) => [
  button(t('copy'), () => askToTransfer(store, source, 'Copy'), 'writes'),
  button(t('rename'), () => askToTransfer(store, source, 'Rename'), 'writes'),
  button(t('export'), () => askToExport(store, source), 'needs-voter'),
  button(t('delete'), () => askToDelete(store, source), 'danger writes'),
];

/** @param {KeyStore} store @param {Bytes} folder */
export function askToCreate(store, folder) {
  const value = new ValueField('');
  ask({
    title: t('createTitle'),
    action: t('create'),
    body: [
      field(t(`${store.api}Key`), textInput('key', { required: true, value: formatKey(folder) }), t(`${store.api}KeyHint`)),
      store.api === 'v2' && checkbox('asDirectory', false),
      value.elements,
      field(t(`${store.api}Ttl`), ttlInput(0), t(`${store.api}TtlHint`)),
    ],
    act: async (data) => {
      const typed = parseKey(textOf(data, 'key'));
      const entry = { path: '', value: value.read(), ttl: Number(textOf(data, 'ttl')), isDirectory: data.has('asDirectory') };
      if (typed === folder) {
        throw new Error(t('nameMissing', { key: formatKey(folder) }));
      }
      if (entry.isDirectory && entry.value) {
        throw new Error(t('directoryWithValue'));
      }
      const key = store.clean(typed);
      await store.create(key, entry);
      notify(t('created', { key: formatKey(key) }));
      store.show({ key, isFolder: false });
    },
  });
}

/** @param {KeyStore} store @param {Source} source */
function askToDelete(store, { key, isFolder }) {
  askToDestroy({
    subject: formatKey(key),
    name: formatKey(key.match(/[^/]+(?=\/*$)/)?.[0] ?? key),
    survey: async () => (isFolder ? store.surveyFolder(key)
      : { text: t('deleteKeys', { n: 1 }), destroy: () => store.deleteKey(key).then(() => true) }),
    ondone: () => {
      notify(t('deleted', { key: formatKey(key) }));
      store.show({ key: parentOf(key), isFolder: true });
    },
  });
}
