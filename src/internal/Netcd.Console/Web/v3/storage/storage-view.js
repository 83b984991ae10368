// Shows the quota, the alarms and the compaction of the v3 store, and what fills it.
import { compact, readStatus } from '../../api/v3/maintenance.js';
import { describeAlarm } from '../../page/banners.js';
import { Report } from '../../parts/report.js';
import { update, whole } from '../../parts/update.js';
import { currentTarget, parseRevision } from '../address.js';
import { ask, button, bytes, facts, field, fill, h, hint, notify, number, t, textInput, textOf } from '../../parts/ui.js';
import { adviceFor, askToDisarm } from './disarm-dialog.js';
import { LargestPanel, quotaWarning } from './largest-panel.js';
import { askForSnapshot } from './snapshot-dialog.js';
import { UsagePanel } from './usage-panel.js';

/** @import { Alarm, StoreStatus } from '../../api/v3/maintenance.js' */
/** @import { Page, View } from '../../parts/ui.js' */

/** A smaller store is analyzed without asking. */
const analyzedAtOnceBytes = 20_000_000;

/** An analysis is replaced when the store's size has changed by this share. */
const outdatingShare = 0.1;

/** @param {Page} page @returns {View} */
export function storageView(page) {
  /** @type {StoreStatus | null} */
  let store = null;
  let [largestRound, analyzedSize] = [0, 0];
  const alarms = h('div', { class: 'stack' });
  const alarmCount = whole(h('span'));
  const state = new Report(read);
  const largest = new LargestPanel();
  const usage = new UsagePanel(page);
  const element = h('section', { class: 'report' }, alarms, largest.warnings, state.element, largest.element, usage.element);
  return { element, open, refresh, close, onstatus };

  function onstatus() {
    const raised = page.status.alarms;
    update(alarms, raised?.map(drawAlarm));
    update(alarmCount, !raised ? t('unknown') : raised.length === 0 ? t('none') : number(raised.length));
  }

  async function open() {
    close();
    fill(usage.element);
    await state.open();
    analyze();
  }

  async function refresh() {
    const hadFailed = state.hasFailed || (usage.hasFailed && largestRound !== page.status.round);
    await state.refresh();
    const isOutdated = !usage.isRunning && Math.abs((store?.size ?? 0) - analyzedSize) > outdatingShare * analyzedSize;
    if ((hadFailed || isOutdated) && !state.hasFailed) {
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
      [largestRound, analyzedSize] = [page.status.round, store.size ?? 0];
      largest.show();
      usage.show(currentTarget().prefix, (store.size ?? Infinity) < analyzedAtOnceBytes);
    }
  }

  async function read() {
    currentTarget(); // Rejects an invalid address.
    store = await readStatus();
    return [drawQuota(store), drawRevisions(store)];
  }

  /** @param {Alarm} alarm */
  function drawAlarm(alarm) {
    const title = describeAlarm(page.status, alarm);
    return h('div', { class: 'quorum bad', 'data-key': title },
      h('div', null, h('p', { class: 'large-text' }, title), h('p', null, adviceFor(alarm))),
      alarm.memberID && button(t('disarm'), () => askToDisarm(page.status, alarm), 'writes'));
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

  /** @param {StoreStatus} status */
  function drawRevisions({ revision, compacted }) {
    return h('div', { class: 'toolbar spread' },
      facts([
        [t('currentRevision'), revision === null ? t('unknown') : number(revision)],
        [t('compactedRevision'), compacted === null ? t('unknown') : compacted === 0 ? t('none') : number(compacted)],
        [t('alarms'), alarmCount],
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
        await state.refresh();
        analyze();
      },
    });
  }
}
