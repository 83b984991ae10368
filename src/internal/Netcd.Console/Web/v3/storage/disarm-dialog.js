// Clears an alarm. An etcd member's quota counts its whole file, so NOSPACE would return at once without a defragmentation.
import { readProbes } from '../../api/cluster.js';
import { defragment, disarm, listAlarms } from '../../api/v3/maintenance.js';
import { describeAlarm } from '../../page/banners.js';
import { ask, explain, fill, h, t } from '../../parts/ui.js';

/** @import { Alarm } from '../../api/v3/maintenance.js' */
/** @import { Status } from '../../page/status.js' */

/** @param {Alarm} alarm */
export const adviceFor = ({ alarm }) => t(alarm === 'NOSPACE' ? 'noSpaceAdvice' : 'corruptAdvice');

/** @param {Status} status @param {Alarm} alarm */
export function askToDisarm(status, alarm) {
  const isNoSpace = alarm.alarm === 'NOSPACE';
  const control = new AbortController();
  const progress = h('p', { role: 'status' });
  /** @type {{ name: string, isReachable: boolean | null }[]} */
  const members = isNoSpace && !status.cluster.isNetcd ? status.cluster.members : [];
  const skipped = members.filter(({ name, isReachable }) => name && isReachable === false)
    .map(({ name }) => h('p', null, t('defragmentSkipped', { name })));
  ask({
    title: describeAlarm(status, alarm),
    action: t('disarm'),
    isDangerous: true,
    body: [h('p', null, adviceFor(alarm)), isNoSpace && h('p', null, t('defragmentsFirst')), ...skipped, progress],
    onclose: () => control.abort(),
    act: async () => {
      for (const { id, name } of isNoSpace ? await listEtcdMembers(status) : []) {
        fill(progress, t('defragmenting', { name }));
        await defragment(id, control.signal)
          .catch((error) => Promise.reject(new Error(t('defragmentFailed', { name, reason: explain(error) }))))
          .finally(() => fill(progress));
      }
      for (const one of isNoSpace ? (await listAlarms()).filter((other) => other.alarm === alarm.alarm) : [alarm]) {
        await disarm(one);
      }
      await status.refresh();
    },
  });
}

/** The leader comes last, since it may lose its leadership meanwhile. @param {Status} status */
async function listEtcdMembers({ cluster }) {
  const probes = await readProbes();
  /** @type {{ id: string, name: string, isLeader: boolean, isReachable: boolean | null }[]} */
  const members = cluster.members;
  const isEtcd = (/** @type {string} */ id) => (probes.has(id) ? !probes.get(id).netcdVersion : !cluster.isNetcd);
  return members.filter(({ id, isReachable }) => isReachable !== false && isEtcd(id))
    .sort((one, other) => Number(one.isLeader) - Number(other.isLeader));
}
