// The dialogs that copy, rename, export and import a key or a folder. Nothing is written before the user has seen a dry run.
import { user } from '../../api/client.js';
import { formatKey, isAllKeys, parseKey, prefixRange } from '../../api/v3/bytes.js';
import { countKeys } from '../../api/v3/kv.js';
import * as shared from '../../keys/key-dialogs.js';
import { decodeFile } from '../../keys/subtree.js';
import { navigate } from '../address.js';
import { ask, field, h, hint, keyLabel, notify, t, textInput, textOf } from '../ui.js';
import { fromFile, plan, planRename, readEntries, toFile, writeSteps } from './subtree.js';

/** @import { Bytes, KeyRange } from '../../api/v3/bytes.js' */
/** @import { Step } from './subtree.js' */

/** @typedef {{ scope: KeyRange[], key: Bytes, isFolder: boolean, revision: number }} Source */

/**
 * @type {(options: { title: string, first: unknown, makePlan: (data: FormData) => Promise<{ target: Bytes, steps: Step[] }>,
 *   writeSteps: typeof writeSteps, finish: (plan: { target: Bytes, steps: Step[] }) => unknown, isRenaming?: boolean,
 *   texts?: { action: string, done: string, stopped: string } }) => void}
 */
const askWithDryRun = /** @type {any} */ (shared.planned);

/** As in netcdctl, `/app` means the folder `/app/`. @param {Bytes} prefix */
const asFolder = (prefix) => (prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`);

/** @param {Source} source @param {Bytes} prefix is cut off */
const read = ({ scope, key, isFolder, revision }, prefix) =>
  readEntries(scope, isFolder ? prefixRange(key) : { from: key, end: `${key}\0` }, prefix, revision);

/** @param {Source} source */
const describe = ({ scope, key, isFolder }) => [
  h('p', { class: 'key' }, key ? keyLabel(key) : t('allKeys')),
  isFolder && !scope.some(isAllKeys) && hint(t('limitedScope', { user: user() })),
];

/** @param {Source} source @param {string} advice */
const targetQuestion = (source, advice) =>
  [describe(source), field(t('newPath'), textInput('target', { required: true, value: formatKey(source.key) }), advice)];

/** Throws if the target is the source, or lies within it. @param {Source} source @param {FormData} data */
function readTarget({ key, isFolder }, data) {
  const typed = parseKey(textOf(data, 'target'));
  const target = isFolder ? asFolder(typed) : typed;
  if (isFolder ? target.startsWith(key) : target === key) {
    throw new Error(t('intoItself'));
  }
  return target;
}

/** @param {Source} source */
export function askToCopy(source) {
  const { key, isFolder } = source;
  askWithDryRun({
    title: t('copyTitle'),
    first: targetQuestion(source, t('v3CopyHint')),
    makePlan: async (data) => {
      const target = readTarget(source, data);
      return { target, steps: await plan(await read(source, key), target) };
    },
    writeSteps,
    finish: ({ target }) => navigate('keys', { [isFolder ? 'prefix' : 'key']: target }),
  });
}

/** @param {Source} source */
export function askToRename(source) {
  const { key, isFolder } = source;
  askWithDryRun({
    title: t('renameTitle'),
    first: targetQuestion(source, t(isFolder ? 'v3RenameFolderHint' : 'v3RenameHint')),
    isRenaming: true,
    texts: { action: 'renameKeys', done: 'renamedKeys', stopped: 'renameStopped' },
    makePlan: async (data) => {
      const target = readTarget(source, data);
      const entries = await read(source, key);
      if (entries.length === 0) {
        throw new Error(t('failNotFound', { key: formatKey(key) }));
      }
      return { target, steps: await planRename(entries, key, target) };
    },
    writeSteps,
    finish: async ({ target, steps }) => {
      if (isFolder) {
        await reportLateKeys(source, steps);
      }
      navigate('keys', { [isFolder ? 'prefix' : 'key']: target });
    },
  });
}

/** Keys that were created after the dry run keep their names. @param {Source} source @param {Step[]} steps */
async function reportLateKeys({ scope, key }, steps) {
  const { count } = await countKeys(scope, key);
  const late = count - steps.filter(({ target }) => target.startsWith(key)).length; // From a/b/ to a/, the key a/b/b/c stays within.
  if (late > 0) {
    notify(t('renameLeft', { n: late, key: formatKey(key) }));
  }
}

/** The file of a single key names it as its folder's file would. @param {Source} source */
export function askToExport(source) {
  const { key, isFolder } = source;
  ask({
    title: t('exportTitle'),
    action: t('export'),
    body: [describe(source), shared.formatField(), hint(t('v3ExportHint'))],
    act: async (data) => {
      const format = textOf(data, 'form');
      const entries = await read(source, isFolder ? key : key.replace(/[^/]*$/, ''));
      shared.save(`${formatKey(key.split('/').filter(Boolean).at(-1) ?? 'keys')}.${format}`, await toFile(entries, format === 'yaml'));
      notify(t('exported', { n: entries.length }));
    },
  });
}

/** @param {Bytes} prefix */
export function askToImport(prefix) {
  askWithDryRun({
    title: t('importTitle'),
    first: [
      field(t('file'), h('input', { name: 'file', type: 'file', required: true, accept: '.json,.yaml,.yml' }), t('importHint')),
      field(t('into'), textInput('target', { value: formatKey(prefix) }), t('v3IntoHint')),
    ],
    makePlan: async (data) => {
      const target = asFolder(parseKey(textOf(data, 'target')));
      const text = decodeFile(new Uint8Array(await /** @type {File} */ (data.get('file')).arrayBuffer()));
      return { target, steps: await plan(await fromFile(text), target) };
    },
    writeSteps,
    finish: ({ target }) => navigate('keys', { prefix: target }),
  });
}
