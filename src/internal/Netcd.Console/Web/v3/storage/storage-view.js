// Shows the quota, the alarms and the compaction of the v3 store, and what fills it.
import { formatId } from '../../api/v3/leases.js';
import { compact, disarm, listAlarms, readStatus } from '../../api/v3/maintenance.js';
import { isPressed } from '../../parts/press.js';
import { currentTarget, parseRevision } from '../address.js';
import { ask, button, bytes, facts, field, h, hint, notify, number, problem, refill, t, textInput, textOf } from '../ui.js';
import { LargestPanel, quotaWarning } from './largest-panel.js';
import { askForSnapshot } from './snapshot-dialog.js';
import { UsagePanel } from './usage-panel.js';

/** @import { Alarm, StoreStatus } from '../../api/v3/maintenance.js' */
/** @import { Page, View } from '../ui.js' */

const refreshMs = 5000;

/** A smaller store is analyzed without asking. */
const analyzedAtOnceBytes = 20_000_000;

/** @param {Page} page @returns {View} */
export function storageView(page) {
  let [generation, timer] = [0, 0];
  const state = h('div', { class: 'stack' });
  const largest = new LargestPanel();
  const usage = new UsagePanel(page);
  return { element: h('section', { class: 'report' }, largest.warnings, state, largest.element, usage.element), open, close };

  async function open() {
    close();
    const status = await refresh();
    if (status) {
      largest.show();
      usage.show(currentTarget().prefix, (status.size ?? Infinity) < analyzedAtOnceBytes);
    }
  }

  function close() {
    generation++;
    clearTimeout(timer);
    largest.stop();
    usage.stop();
  }

  /** Returns null if it failed, or the view has moved on. */
  async function refresh() {
    clearTimeout(timer);
    const own = ++generation;
    let [status, elements] = [/** @type {StoreStatus | null} */ (null), /** @type {unknown} */ (null)];
    try {
      currentTarget(); // Rejects an invalid address.
      const alarms = await listAlarms();
      status = await readStatus();
      elements = [alarms.map(drawAlarm), drawQuota(status), drawRevisions(status, alarms)];
    } catch (error) {
      elements = problem(page, error);
    }
    if (own !== generation) {
      return null;
    }
    if (!isPressed(state)) { // A redraw would lose the click.
      refill(state, elements);
    }
    timer = setTimeout(status ? refresh : open, refreshMs);
    return status;
  }

  /** @param {Alarm} alarm */
  function drawAlarm(alarm) {
    const title = t('alarmRaised', { alarm: alarm.alarm, member: formatId(alarm.memberID ?? '0') });
    const advice = t(alarm.alarm === 'NOSPACE' ? 'noSpaceAdvice' : 'corruptAdvice');
    const askToDisarm = () => ask({
      title, action: t('disarm'), isDangerous: true, body: h('p', null, advice), act: () => disarm(alarm).then(open),
    });
    return h('div', { class: 'quorum bad' },
      h('div', null, h('p', { class: 'large-text' }, title), h('p', null, advice)), button(t('disarm'), askToDisarm, 'writes'));
  }

  /** @param {StoreStatus} status */
  function drawQuota({ size, quota }) {
    if (size === null || !quota) {
      return hint(size === null ? t('sizeUnknown') : t('quotaUnknown', { used: bytes(size) }));
    }
    return h('div', { class: ['quorum', size / quota > quotaWarning && 'warn'] },
      h('strong', { class: 'large' }, `${number((100 * size) / quota)}%`),
      h('div', { class: 'grow' },
        h('p', { class: 'large-text' }, t('quotaUsed', { used: bytes(size), quota: bytes(quota) })),
        h('progress', { max: quota, value: size, 'aria-label': t('quota') })));
  }

  /** @param {StoreStatus} status @param {Alarm[]} alarms */
  function drawRevisions({ revision, compacted }, alarms) {
    return h('div', { class: 'toolbar spread' },
      facts([
        [t('currentRevision'), revision === null ? t('unknown') : number(revision)],
        [t('compactedRevision'), compacted === null ? t('unknown') : compacted === 0 ? t('none') : number(compacted)],
        [t('alarms'), alarms.length === 0 ? t('none') : number(alarms.length)],
      ]),
      h('div', { class: 'actions' },
        button(t('snapshotTitle'), askForSnapshot),
        button(t('compact'), () => askToCompact(revision), 'writes')));
  }

  /** @param {number | null} current */
  function askToCompact(current) {
    ask({
      title: t('compact'),
      action: t('compact'),
      isDangerous: true,
      body: [
        h('p', null, t('compactMeans')),
        field(t('revision'), textInput('revision', { required: true, inputmode: 'numeric' }), t('currentIs', { revision: current ?? '?' })),
      ],
      act: async (data) => {
        const revision = parseRevision(textOf(data, 'revision'));
        await compact(revision);
        notify(t('compactedTo', { revision }));
        await open();
      },
    });
  }
}
