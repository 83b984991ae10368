// Puts a folder back to a past time or revision, as new writes. Nothing is written before the user has seen the difference.
import { now, user } from '../../api/client.js';
import { formatKey, isAllKeys, parseKey, prefixRange } from '../../api/v3/bytes.js';
import { dateAndTime } from '../../parts/words.js';
import { navigate } from '../address.js';
import { ask, explain, field, fill, h, hint, named, notify, t, textInput, textOf } from '../ui.js';
import { diffTable } from '../values/diff.js';
import { isObject } from '../values/kubernetes.js';
import { compare, readAtRevision, readAtTime } from './past-folder.js';
import { readEntries, writeSteps } from './subtree.js';
import { readTime, timeField } from './time-field.js';

/** @import { Bytes, KeyRange } from '../../api/v3/bytes.js' */
/** @import { Difference } from './past-folder.js' */

const rowsMax = 200;
const suggestedAgeMs = 10 * 60_000;

/** @param {KeyRange[]} scope @param {Bytes} prefix @param {number} revision 0 to ask for a time */
export function askToUndo(scope, prefix, revision) {
  /** @type {{ folder: Bytes, steps: Difference[] } | null} */
  let shown = null;
  const control = new AbortController();
  const answer = h('div', { class: 'stack', role: 'status' });
  const questions = h('div', { class: 'stack', oninput: forget },
    field(t('undoFolder'), textInput('folder', { required: true, value: formatKey(prefix) }), t('undoFolderHint')),
    revision === 0 && timeField(now() - suggestedAgeMs),
    checkbox('deletesLater', true), checkbox('dropsEndedLeases', false),
    !scope.some(isAllKeys) && hint(t('limitedScope', { user: user() })));
  const { submit } = ask({
    title: revision === 0 ? t('undoTitle') : t('undoToRevision', { revision }),
    action: t('showDifference'),
    isWide: true,
    body: [questions, answer],
    onclose: () => control.abort(),
    act: async (data) => {
      const confirmed = shown;
      questions.inert = true;
      try {
        await (confirmed ? write(confirmed) : showDifference(data));
      } catch (error) {
        forget();
        throw error;
      } finally {
        questions.inert = false;
      }
      if (!confirmed) {
        throw new Error(''); // Keeps the dialog open.
      }
    },
  });

  function forget() {
    shown = null;
    fill(answer);
    submit.textContent = t('showDifference');
  }

  /** @param {FormData} data */
  async function showDifference(data) {
    const typed = parseKey(textOf(data, 'folder'));
    const folder = typed.endsWith('/') ? typed : `${typed}/`;
    const time = revision === 0 ? readTime(data) : null;
    fill(answer, hint(t('loading')));
    const past = await (time ? readAtTime(scope, folder, time, control.signal) : readAtRevision(scope, folder, revision));
    const { steps, leftOut } = await compare(past.entries, await readEntries(scope, prefixRange(folder), '', 0), {
      deletesLater: data.has('deletesLater'), dropsEndedLeases: data.has('dropsEndedLeases'),
    });
    const then = time ? dateAndTime(time) : t('revisionNumber', { revision });
    fill(answer,
      time && hint(t(past.isFromBackup ? 'fromBackup' : 'fromHistory', { time: then, revision: past.revision })),
      describe(steps, then),
      leftOut > 0 && h('p', { class: 'warning' }, t('leasesEnded', { n: leftOut })),
      steps.some(({ entry, current }) => isObject(current ?? entry.value)) && h('p', { class: 'warning' }, t('kubernetesEdit')));
    if (steps.length > 0) {
      shown = { folder, steps };
      submit.textContent = t('putBackKeys', { n: steps.length });
    }
  }

  /** @param {{ folder: Bytes, steps: Difference[] }} confirmed */
  async function write({ folder, steps }) {
    let written = 0;
    const onprogress = (/** @type {number} */ done, /** @type {number} */ all) => {
      written = done;
      fill(answer, h('progress', { max: all, value: done }), t('progress', { done, all }));
    };
    try {
      await writeSteps(steps, { onprogress, signal: control.signal });
    } catch (error) {
      if (!control.signal.aborted) {
        throw new Error(t('undoStoppedAt', { key: /** @type {any} */ (error).key, reason: explain(error) }));
      }
      notify(t('stopped', { n: written }));
      return;
    }
    notify(t('keysPutBack', { n: written }));
    navigate('keys', { prefix: folder });
  }
}

/** @param {string} name is also that of its text @param {boolean} checked */
const checkbox = (name, checked) => h('label', { class: 'check' }, h('input', { type: 'checkbox', name, checked }), t(name));

/** @param {Difference[]} steps @param {string} then */
function describe(steps, then) {
  const amounts = ['create', 'change', 'delete'].flatMap((kind) => {
    const n = steps.filter((step) => step.kind === kind).length;
    return n > 0 ? t(`undo_${kind}`, { n }) : [];
  });
  return [
    h('p', null, h('strong', null, t('planTitle')), ' ', amounts.join(' · ') || t('undoEmpty')),
    steps.length > 0 && h('ul', { class: 'differences', tabindex: 0 }, steps.slice(0, rowsMax).map((step) => row(step, then))),
    steps.length > rowsMax && hint(t('andMore', { n: steps.length - rowsMax })),
  ];
}

/** The values are compared only when the row is opened. @param {Difference} step @param {string} then */
function row({ key, kind, entry, current }, then) {
  const values = h('div');
  const ontoggle = () => fill(values, diffTable([t('undoNow'), then], current ?? '', entry.value));
  return h('li', { class: kind },
    h('details', { ontoggle }, h('summary', null, h('span', { class: 'kind' }, t(`undoKind_${kind}`)), ' ', named(key)), values));
}
