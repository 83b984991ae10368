// Downloads a snapshot of the v3 store. Closing the dialog cancels it.
import { readSnapshot } from '../../api/v3/snapshot.js';
import { ask, bytes, fill, h, hint, notify, saveFile, t } from '../../parts/ui.js';

const progressIntervalMs = 200;

export function askForSnapshot() {
  const cancellation = new AbortController();
  const progress = h('div', { class: 'stack' });
  let drawnAt = -Infinity;
  ask({
    title: t('snapshotTitle'),
    action: t('download'),
    body: [h('p', null, t('snapshotMeans')), hint(t('snapshotSecret')), progress],
    onclose: () => cancellation.abort(),
    act: async () => {
      const name = `snapshot-${new Date().toISOString().replace(/[-:]|\.\d+/g, '')}.db`;
      fill(progress, h('progress', { 'aria-label': t('snapshotTitle') }));
      const file = await readSnapshot({ signal: cancellation.signal, onprogress }).finally(() => fill(progress));
      saveFile(name, file);
      notify(t('snapshotSaved', { name, size: bytes(file.size) }));
    },
  });

  /** @param {number} done @param {number} all */
  function onprogress(done, all) {
    if (performance.now() - drawnAt >= progressIntervalMs) {
      drawnAt = performance.now();
      fill(progress,
        h('progress', { max: all, value: done, 'aria-label': t('snapshotTitle') }), t('progress', { done: bytes(done), all: bytes(all) }));
    }
  }
}
