// The dialogs that copy, rename, export and import a key or a folder.
import { formatKey, parseKey } from '../api/bytes.js';
import { ask, field, h, hint, keyLabel, notify, saveFile, t, textInput, textOf } from '../parts/ui.js';
import { askWithDryRun } from './dry-run.js';
import { formatFile, readFile } from './key-file.js';
import { asFolder, parentOf } from './key-store.js';

/** @import { Bytes } from '../api/bytes.js' */
/** @import { Plan } from './dry-run.js' */
/** @import { KeyStore, Source, Step } from './key-store.js' */

const stepsShownMax = 200;

/** @param {KeyStore} store @param {Source} source */
const describe = (store, { key, isFolder }) => [h('p', { class: 'key' }, key ? keyLabel(key) : t('allKeys')), isFolder && store.limits];

/** @param {KeyStore} store @param {Source} source @param {'Copy' | 'Rename'} verb */
export function askToTransfer(store, source, verb) {
  const { key, isFolder } = source;
  askWithDryRun({
    title: t(`${verb.toLowerCase()}Title`),
    questions: [
      describe(store, source),
      field(t('newPath'), textInput('target', { required: true, value: formatKey(key) }), t(`${store.api}${verb}Hint`)),
    ],
    makePlan: async (data) => {
      const typed = parseKey(textOf(data, 'target'));
      const ownName = !isFolder && typed.endsWith('/') ? key.replace(/^.*\//s, '') : ''; // It goes into that folder.
      const target = { key: isFolder ? asFolder(store.clean(typed)) : store.clean(typed + ownName), isFolder };
      if (isFolder ? target.key.startsWith(key) : target.key === key) {
        throw new Error(t('intoItself'));
      }
      const entries = await store.read(source);
      if (entries.length === 0) {
        throw new Error(t('failNotFound', { key: formatKey(key) }));
      }
      const steps = await store.plan(entries, target.key);
      return verb === 'Copy' ? planToWrite(store, steps, target) : planToRename(store, steps, source, target);
    },
  });
}

/** @param {KeyStore} store @param {Bytes} folder is offered unless the file names its own */
export function askToImport(store, folder) {
  const into = textInput('target', { value: formatKey(folder), oninput: () => { isTyped = true; } });
  const file = h('input', { type: 'file', required: true, accept: '.json,.yaml,.yml', onchange: () => load().catch(() => {}) });
  let isTyped = false;
  askWithDryRun({
    title: t('importTitle'),
    questions: [field(t('file'), file, t('importHint')), field(t('into'), into, t(`${store.api}IntoHint`))],
    makePlan: async () => {
      const { entries } = await load();
      const key = asFolder(parseKey(into.value));
      return planToWrite(store, await store.plan(entries, key), { key, isFolder: true });
    },
  });

  /** Each dry run reads the file again. A browser refuses that if it has changed since it was chosen. */
  async function load() {
    const found = await readFile(file.files?.[0] ?? new File([], '')).catch((error) => {
      if (error instanceof DOMException) {
        file.value = '';
      }
      throw error instanceof DOMException ? new Error(t('fileChanged')) : error;
    });
    into.value = isTyped ? into.value : formatKey(found.folder ?? folder);
    return found;
  }
}

/** The file of a single key names it as its folder's file would. @param {KeyStore} store @param {Source} source */
export function askToExport(store, source) {
  const { key, isFolder } = source;
  const folder = isFolder ? key : parentOf(key);
  const formats = ['json', 'yaml'].map((format, index) => h('label', { class: 'check' },
    h('input', { type: 'radio', name: 'format', value: format, checked: index === 0 }), format.toUpperCase()));
  ask({
    title: t('exportTitle'),
    action: t('export'),
    body: [describe(store, source), h('fieldset', null, h('legend', null, t('fileForm')), formats), hint(t(`${store.api}ExportHint`))],
    act: async (data) => {
      const format = textOf(data, 'format');
      const entries = (await store.read(source, true)).map((entry) => ({ ...entry, path: key.slice(folder.length) + entry.path }));
      const name = formatKey(key.split('/').filter(Boolean).at(-1) ?? 'keys');
      saveFile(`${name}.${format}`, await formatFile(store.api, folder, entries, format === 'yaml'));
      const lost = entries.filter(({ isLossy }) => isLossy).length;
      const unleased = entries.filter(({ hasLostLease }) => hasLostLease).length;
      notify([
        t('exported', { n: entries.length }), lost > 0 && t('exportedLost', { n: lost }),
        unleased > 0 && t('exportedUnleased', { n: unleased }),
      ].filter(Boolean).join('. '));
    },
  });
}

/** @param {KeyStore} store @param {Step[]} steps @param {Source} target @returns {Plan} */
function planToWrite(store, steps, target) {
  const [n, obstacle] = [count(steps, 'create') + count(steps, 'change'), count(steps, 'blocked') > 0 && t('planBlocked')];
  return {
    description: describeSteps(steps, obstacle),
    action: !obstacle && n > 0 && t('carryOut', { n }),
    carryOut: async (progress) => {
      await store.write(steps, progress);
      notify(t('written', { n }));
      store.show(target);
    },
  };
}

/** A rename overwrites nothing. @param {KeyStore} store @param {Step[]} copies @param {Source} source @param {Source} target */
function planToRename(store, copies, source, target) {
  const sources = new Set(copies.map(({ entry }) => source.key + entry.path));
  /** @type {Step[]} */
  const steps = copies.map((step) => ({
    ...step,
    kind: store.mayRenameTo(step) && !sources.has(step.target) ? step.kind : 'blocked',
    source: { key: source.key + step.entry.path, modRevision: step.entry.modRevision ?? 0 },
  }));
  const obstacle = count(steps, 'lost') > 0 ? t('lostStays') : count(steps, 'blocked') > 0 && t('targetExists');
  return /** @type {Plan} */ ({
    description: describeSteps(steps, obstacle),
    action: !obstacle && t('renameKeys', { n: steps.length }),
    carryOut: async (progress) => {
      await store.write(steps, progress);
      await store.finishRename(source, steps, progress.signal);
      notify(t('renamedKeys', { n: steps.length }));
      store.show(target);
    },
  });
}

/** @param {Step[]} steps @param {string} kind */
const count = (steps, kind) => steps.filter((step) => step.kind === kind).length;

/** @param {Step[]} steps @param {string | false} obstacle */
function describeSteps(steps, obstacle) {
  const amounts = ['create', 'change', 'same', 'permanent', 'blocked', 'lost'].filter((kind) => count(steps, kind) > 0)
    .map((kind) => t(`plan_${kind}`, { n: count(steps, kind) }));
  const unending = steps.filter(({ kind, endsExpiry }) => kind === 'change' && endsExpiry).length;
  return [
    h('p', null, h('strong', null, t('planTitle')), ' ', amounts.join(' · ') || t('planEmpty')),
    h('ul', { class: 'plan', tabindex: 0 }, steps.slice(0, stepsShownMax)
      .map(({ target, kind }) => h('li', { class: kind }, h('span', null, t(`kind_${kind}`)), keyLabel(target)))),
    steps.length > stepsShownMax && hint(t('andMore', { n: steps.length - stepsShownMax })),
    unending > 0 && h('p', { class: 'warning' }, t('planEndsExpiry', { n: unending })),
    obstacle && h('p', { class: 'problem' }, obstacle),
  ];
}
