// Puts a key or a folder back to a past time or revision, as new writes. Nothing is written before the user has seen the difference.
import { formatKey, parseKey } from '../../api/bytes.js';
import { now } from '../../api/client.js';
import { askWithDryRun } from '../../editing/dry-run.js';
import { asFolder } from '../../editing/key-store.js';
import { v3Store } from '../../editing/v3-store.js';
import { checkbox, field, fill, h, hint, keyLabel, notify, t, textInput, textOf } from '../../parts/ui.js';
import { dateAndTime } from '../../parts/words.js';
import { diffTable } from '../../values/diff.js';
import { isObject } from '../../values/kubernetes.js';
import { compare, readAtRevision, readAtTime } from './past-folder.js';
import { readTime, timeField } from './time-field.js';

/** @import { Bytes, KeyRange } from '../../api/bytes.js' */
/** @import { Difference } from './past-folder.js' */

const rowsMax = 200;
const suggestedAgeMs = 10 * 60_000;

/** @param {KeyRange[]} scope @param {Bytes} prefix @param {number} revision 0 to ask for a time */
export function askToUndo(scope, prefix, revision) {
  const store = v3Store(scope);
  askWithDryRun({
    title: revision === 0 ? t('undoTitle') : t('undoToRevision', { revision }),
    action: t('showDifference'),
    questions: [
      field(t('undoFolder'), textInput('folder', { value: formatKey(prefix) }), t('undoFolderHint')),
      revision === 0 && timeField(now() - suggestedAgeMs),
      checkbox('deletesLater', true), checkbox('dropsEndedLeases', false),
      store.limits,
    ],
    makePlan: async (data, signal) => {
      const name = parseKey(textOf(data, 'folder'));
      const time = revision === 0 ? readTime(data) : null;
      const past = await (time ? readAtTime(scope, name, time, signal) : readAtRevision(scope, name, revision));
      const { steps, leftOut } = await compare(past.entries, (await readAtRevision(scope, name, 0)).entries, {
        deletesLater: data.has('deletesLater'), dropsEndedLeases: data.has('dropsEndedLeases'),
      });
      const then = time ? dateAndTime(time) : t('revisionNumber', { revision });
      const isKey = steps.every(({ target }) => target === name);
      return {
        description: [
          time && hint(t(past.isFromBackup ? 'fromBackup' : 'fromHistory', { time: then, revision: past.revision })),
          past.coverage && hint(describeCoverage(past.coverage)),
          describe(steps, then),
          leftOut > 0 && h('p', { class: 'warning' }, t('leasesEnded', { n: leftOut })),
          steps.some(({ entry, current }) => isObject(current ?? entry.value)) && h('p', { class: 'warning' }, t('kubernetesEdit')),
        ],
        action: steps.length > 0 && t('putBackKeys', { n: steps.length }),
        carryOut: async (progress) => {
          await store.write(steps, progress);
          notify(t('keysPutBack', { n: steps.length }));
          store.show({ key: isKey ? name : asFolder(name), isFolder: !isKey });
        },
      };
    },
  });
}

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
function row({ target, kind, entry, current }, then) {
  const values = h('div');
  const ontoggle = () => fill(values, diffTable([t('undoNow'), then], current ?? '', entry.value));
  return h('li', { class: kind },
    h('details', { ontoggle }, h('summary', null, h('span', { class: 'kind' }, t(`undoKind_${kind}`)), ' ', keyLabel(target)), values));
}

/** @param {import('../../api/v3/past.js').Coverage} coverage */
function describeCoverage(coverage) {
  const timesOf = (/** @type {import('../../api/v3/past.js').Period} */ { from, to }) =>
    ({ from: dateAndTime(new Date(from)), to: dateAndTime(new Date(to)) });
  const gaps = coverage.gaps.map((gap) => t('backupGap', timesOf(gap)));
  return [t('backupCovers', { history: coverage.history, ...timesOf(coverage) }), ...gaps].join(' ');
}
