// Shows the quota, the alarms and the compaction of the v3 store, and what fills it.
import { compact, disarm, readStatus } from '../../api/v3/maintenance.js';
import { describeAlarm } from '../../page/banners.js';
import { Report } from '../../parts/report.js';
import { update } from '../../parts/update.js';
import { currentTarget, parseRevision } from '../address.js';
import { ask, button, bytes, facts, field, h, hint, notify, number, t, textInput, textOf } from '../../parts/ui.js';
import { LargestPanel, quotaWarning } from './largest-panel.js';
import { askForSnapshot } from './snapshot-dialog.js';
import { UsagePanel } from './usage-panel.js';

/** @import { Alarm, StoreStatus } from '../../api/v3/maintenance.js' */
/** @import { Page, View } from '../../parts/ui.js' */

/** A smaller store is analyzed without asking. */
const analyzedAtOnceBytes = 20_000_000;

/** @param {Page} page @returns {View} */
export function storageView(page) {
  /** @type {StoreStatus | null} */
  let store = null;
  let largestRound = 0;
  const alarms = h('div', { class: 'stack' });
  const state = new Report(page, read);
  const largest = new LargestPanel();
  const usage = new UsagePanel(page);
  const element = h('section', { class: 'report' }, alarms, largest.warnings, state.element, largest.element, usage.element);
  return { element, open, refresh, close, onstatus: () => update(alarms, page.status.alarms.map(drawAlarm)) };

  async function open() {
    close();
    await state.open();
    analyze();
  }

  async function refresh() {
    const hadFailed = state.hasFailed || (usage.hasFailed && largestRound !== page.status.round);
    await state.refresh();
    if (hadFailed && !state.hasFailed) {
      analyze();
    } else if (largestRound !== page.status.round) {
      largestRound = page.status.round;
      await largest.show();
    }
  }

  function close() {
    largest.stop();
    usage.stop();
  }

  function analyze() {
    if (store && !state.hasFailed && element.isConnected) {
      largestRound = page.status.round;
      largest.show();
      usage.show(currentTarget().prefix, (store.size ?? Infinity) < analyzedAtOnceBytes);
    }
  }

  async function read() {
    currentTarget(); // Rejects an invalid address.
    store = await readStatus();
    return [drawQuota(store), drawRevisions(store, page.status.alarms)];
  }

  /** @param {Alarm} alarm */
  function drawAlarm(alarm) {
    const title = describeAlarm(page.status, alarm);
    const advice = t(alarm.alarm === 'NOSPACE' ? 'noSpaceAdvice' : 'corruptAdvice');
    const askToDisarm = () => ask({
      title, action: t('disarm'), isDangerous: true, body: h('p', null, advice), act: () => disarm(alarm).then(() => page.status.refresh()),
    });
    return h('div', { class: 'quorum bad', 'data-key': title },
      h('div', null, h('p', { class: 'large-text' }, title), h('p', null, advice)),
      alarm.memberID && button(t('disarm'), askToDisarm, 'writes'));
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
