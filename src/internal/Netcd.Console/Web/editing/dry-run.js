// A dialog that first shows what it would write, and writes that at the next click. A changed answer drops the plan.
import { formatKey } from '../api/bytes.js';
import { ask, explain, fill, h, hint, notify, staysOpen, t } from '../parts/ui.js';

/** @import { Progress } from './key-store.js' */

/**
 * @typedef {object} Plan
 * @property {unknown} description
 * @property {string | false} action the label of the button; false if it cannot be carried out
 * @property {(progress: Progress) => Promise<void>} carryOut
 */

/**
 * @param {{ title: string, questions: unknown, action?: string, makePlan: (data: FormData, signal: AbortSignal) => Promise<Plan> }} options
 */
export function askWithDryRun({ title, questions, action = t('dryRun'), makePlan }) {
  /** @type {Plan | null} */
  let shown = null;
  let written = 0;
  const control = new AbortController();
  const { signal } = control;
  const form = h('div', { class: 'stack', oninput: () => show(null) }, questions);
  const answer = h('div', { class: 'stack', role: 'status' });
  const { submit } = ask({ title, action, isWide: true, body: [form, answer], onclose: () => control.abort(), act });

  /** @param {Plan | null} plan */
  function show(plan) {
    shown = plan;
    fill(answer, plan?.description);
    submit.textContent = plan?.action || action;
  }

  /** @param {FormData} data */
  async function act(data) {
    form.inert = true;
    try {
      if (shown?.action) {
        return await shown.carryOut({ onprogress, signal });
      }
      fill(answer, hint(t('loading')));
      show(await makePlan(data, signal));
      return staysOpen;
    } catch (error) {
      if (signal.aborted && shown?.action) {
        return notify(t('stopped', { n: written }));
      }
      show(null);
      const { key } = /** @type {{ key?: string }} */ (error);
      throw key ? new Error(t('stoppedAt', { key: formatKey(key), reason: explain(error) })) : error;
    } finally {
      form.inert = false;
    }
  }

  /** @param {number} done @param {number} all */
  function onprogress(done, all) {
    written = done;
    fill(answer, h('progress', { max: all, value: done }), t('progress', { done, all }));
  }
}
