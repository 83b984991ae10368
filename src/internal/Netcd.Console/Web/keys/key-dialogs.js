// Creating, copying, renaming, deleting, exporting and importing: each says first what will happen.
import { explain } from '../api/client.js';
import { count, read, remove, write } from '../api/keys.js';
import { ask, checkName, field, nameToType, tell } from '../parts/dialog.js';
import { fill, h, named } from '../parts/element.js';
import { guardJson } from '../parts/json-guard.js';
import { t } from '../parts/words.js';
import { carryOut, decodeFile, entriesOf, fromFile, plan, removeCopied, toFile } from './subtree.js';
import { hasLostBytes } from './value-forms.js';

/** As many steps of a plan are listed; their number tells the rest. */
const stepsShownMax = 200;

/** A path as people type it, as the API knows it. */
const clean = (path) => `/${path.split('/').filter(Boolean).join('/')}`;

const below = (directory, name) => (directory === '/' ? `/${name}` : `${directory}/${name}`);

export function create(directory, ondone) {
  const value = h('textarea', { name: 'value', rows: 6, spellcheck: 'false' });
  const json = guardJson(value, null);
  ask({
    title: t('createTitle'),
    action: t('create'),
    body: [
      field(t('path'), h('input', { name: 'path', required: true, value: below(directory, ''), autocomplete: 'off', spellcheck: 'false' }), t('createHint')),
      h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'dir' }), t('asDirectory')),
      field(t('value'), value),
      json.element,
      ttlField(''),
    ],
    act: async (data) => {
      json.check();
      const key = clean(data.get('path'));
      await write(key, { value: data.get('value'), dir: data.has('dir'), ttl: data.get('ttl'), prevExist: false });
      tell(t('created', { key }));
      ondone(key);
    },
  });
}

export const ttlField = (seconds) =>
  field(t('ttlSeconds'), h('input', { name: 'ttl', type: 'number', min: 1, step: 1, value: seconds, inputmode: 'numeric' }), t('ttlHint'));

/** Asks for the name, and says how many keys go with it. */
export function erase({ path, isDirectory, modified }, ondone) {
  const name = path.split('/').at(-1);
  const amount = h('p', { role: 'status' }, isDirectory ? t('counting') : t('deleteOne'));
  const control = new AbortController();
  const { submit } = ask({
    title: t('deleteTitle'),
    action: t('delete'),
    isDangerous: true,
    body: [
      h('p', { class: 'key' }, named(path)),
      amount,
      nameToType(name),
    ],
    onclose: () => control.abort(),
    act: async (data) => {
      checkName(data, name);
      await remove(path, isDirectory ? { recursive: true } : { prevIndex: modified });
      tell(t('deleted', { key: path }));
      ondone();
    },
  });
  if (isDirectory) {
    submit.disabled = true;
    count(path, control.signal).then(
      ({ keys, directories }) => {
        fill(amount, h('strong', null, t('deleteMany', { n: keys })), ' ', t('deleteDirectories', { n: directories }));
        submit.disabled = false;
      },
      (failure) => !control.signal.aborted && fill(amount, explain(failure)));
  }
}

/** Copies a key or directory to another path; as a renaming, the old one then goes. */
export function copy(path, isRenaming, ondone) {
  let source = null;
  planned({
    title: t(isRenaming ? 'renameTitle' : 'copyTitle'),
    first: [
      h('p', { class: 'key' }, named(path)),
      field(t('newPath'), h('input', { name: 'target', required: true, value: path, autocomplete: 'off', spellcheck: 'false' }), t(isRenaming ? 'renameHint' : 'copyHint')),
    ],
    makePlan: async (data) => {
      const target = clean(data.get('target'));
      if (target === path || target.startsWith(`${path}/`)) {
        throw new Error(t('intoItself'));
      }
      source = (await read(path, { recursive: true })).node;
      const entries = entriesOf(source);
      const steps = await plan(entries.length > 0 ? entries : [{ path: '', dir: true }], target);
      return { target, steps: steps.map((step) => (hasLostBytes(step.entry.value) ? { ...step, kind: 'lost' } : step)) };
    },
    finish: async ({ target }, signal) => {
      if (isRenaming && !await removeCopied(source, signal)) {
        throw new Error(t('changedWhileMoved', { key: path }));
      }
      ondone(target);
    },
    isRenaming,
  });
}

export function importInto(directory, ondone) {
  planned({
    title: t('importTitle'),
    first: [
      field(t('file'), h('input', { name: 'file', type: 'file', required: true, accept: '.json,.yaml,.yml' }), t('importHint')),
      field(t('into'), h('input', { name: 'target', required: true, value: directory, autocomplete: 'off', spellcheck: 'false' })),
    ],
    makePlan: async (data) => {
      const target = clean(data.get('target'));
      const text = decodeFile(new Uint8Array(await data.get('file').arrayBuffer()));
      return { target, steps: await plan(await fromFile(text), target) };
    },
    finish: ({ target }) => ondone(target),
  });
}

/** First the questions, then the plan, then what it did: nothing is written before the reader has seen the plan. */
export function planned({
  title, first, makePlan, finish, isRenaming = false, writeSteps = carryOut,
  texts = { action: 'carryOut', done: 'written', stopped: 'stopped' },
}) {
  let found = null;
  const control = new AbortController();
  const questions = h('div', { class: 'stack', oninput: forget }, first);
  const answer = h('div', { class: 'stack', role: 'status' });
  const { submit } = ask({
    title,
    action: t('dryRun'),
    isWide: true,
    body: [questions, answer],
    onclose: () => control.abort(),
    act: async (data) => {
      if (!found) {
        showDryRun(await makePlan(data));
        throw new PlanShown();
      }
      await make(found, control.signal);
    },
  });

  function forget() {
    found = null;
    fill(answer);
    submit.textContent = t('dryRun');
  }

  function showDryRun(made) {
    const writes = writesIn(made.steps);
    const obstacle = obstacleIn(made.steps, isRenaming);
    fill(answer, showPlan(made.steps), obstacle && h('p', { class: 'problem' }, t(obstacle)));
    if (!obstacle && (writes > 0 || isRenaming)) {
      found = made;
      submit.textContent = writes > 0 ? t(texts.action, { n: writes }) : t('deleteOld');
    }
  }

  async function make(made, signal) {
    let written = 0;
    const onprogress = (done, all) => {
      written = done;
      fill(answer, h('progress', { max: all, value: done }), t('progress', { done, all }));
    };
    questions.inert = true;
    try {
      await writeSteps(made.steps, { onprogress, signal });
      await finish(made, signal);
      tell(t(texts.done, { n: written }));
    } catch (failure) {
      if (signal.aborted) {
        tell(t(texts.stopped, { n: written }));
        return;
      }
      forget();
      throw failure.key ? new Error(t('stoppedAt', { key: failure.key, reason: explain(failure) })) : failure;
    } finally {
      questions.inert = false;
    }
  }
}

/** Keeps the dialog open, without a complaint. */
class PlanShown extends Error {
  constructor() {
    super('');
  }
}

/** The name of the text that says why a plan can't be carried out. A renaming may go on where one was interrupted. */
function obstacleIn(steps, isRenaming) {
  const has = (...kinds) => steps.some(({ kind }) => kinds.includes(kind));
  if (isRenaming) {
    return has('lost') ? 'lostStays' : has('change', 'blocked') && 'targetExists';
  }
  return has('blocked') && 'planBlocked';
}

const writesIn = (steps) => steps.filter(({ kind }) => kind === 'create' || kind === 'change').length;

function showPlan(steps) {
  const amounts = ['create', 'change', 'same', 'blocked', 'lost']
    .map((kind) => [kind, steps.filter((step) => step.kind === kind).length])
    .filter(([, amount]) => amount > 0);
  return [
    h('p', null, h('strong', null, t('planTitle')), ' ', amounts.map(([kind, n]) => t(`plan_${kind}`, { n })).join(' · ') || t('planEmpty')),
    h('ul', { class: 'plan', tabindex: 0 }, steps.slice(0, stepsShownMax).map(({ key, kind }) => h('li', { class: kind }, h('span', null, t(`kind_${kind}`)), named(key)))),
    steps.length > stepsShownMax && h('p', { class: 'hint' }, t('andMore', { n: steps.length - stepsShownMax })),
  ];
}

export function exportFrom(path) {
  ask({
    title: t('exportTitle'),
    action: t('export'),
    body: [
      h('p', { class: 'key' }, named(path)),
      formatField(),
      h('p', { class: 'hint' }, t('exportHint')),
    ],
    act: async (data) => {
      const form = data.get('form');
      const entries = entriesOf((await read(path, { recursive: true })).node);
      save(`${path.split('/').at(-1) || 'keys'}.${form}`, await toFile(entries, form === 'yaml'));
      const lost = entries.filter(({ value }) => hasLostBytes(value)).length;
      tell([t('exported', { n: entries.length }), lost > 0 && t('exportedLost', { n: lost })].filter(Boolean).join('. '));
    },
  });
}

export const formatField = () => h('fieldset', null, h('legend', null, t('fileForm')),
  ['json', 'yaml'].map((form, place) => h('label', { class: 'check' }, h('input', { type: 'radio', name: 'form', value: form, checked: place === 0 }), form.toUpperCase())));

export function save(name, text) {
  const url = URL.createObjectURL(new Blob([text]));
  h('a', { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
