// Confirms a deletion or a revocation. It fails, and shows the new state, if it would hit more than the dialog has shown.
import { ask, checkName, explain, fill, h, named, nameToType, t } from './ui.js';

/** @typedef {{ text: unknown, destroy: () => Promise<boolean> }} Survey `destroy` returns false if it would hit more. */

/**
 * @param {object} options
 * @param {string} options.subject
 * @param {string} [options.name] what the user must type
 * @param {(typed: string) => boolean} [options.accepts] other spellings of the name
 * @param {() => Promise<Survey>} options.survey
 * @param {() => unknown} options.ondone
 */
export async function askToDestroy({ subject, name = subject, accepts, survey, ondone }, title = t('deleteTitle'), action = t('delete')) {
  const consequence = h('p', { role: 'status' }, t('counting'));
  /** @type {Survey} */
  let shown;
  const look = async () => fill(consequence, (shown = await survey()).text);
  const { submit } = ask({
    title,
    action,
    isDangerous: true,
    body: [h('p', { class: 'key' }, named(subject)), consequence, nameToType(name)],
    act: async (data) => {
      if (!accepts?.(String(data.get('name')))) {
        checkName(data, name);
      }
      if (!await shown.destroy()) {
        await look();
        throw new Error(t('changedSinceShown'));
      }
      await ondone();
    },
  });
  submit.disabled = true;
  await look().then(() => { submit.disabled = false; }, (error) => fill(consequence, explain(error)));
}

/**
 * Surveys for an API that cannot make the deletion conditional: it lists what goes once more, just before.
 * @param {() => Promise<string[]>} list @param {(names: string[]) => unknown} describe @param {() => Promise<unknown>} destroy
 * @returns {Promise<Survey>}
 */
export async function surveyByListing(list, describe, destroy) {
  const seen = new Set(await list());
  return {
    text: describe([...seen]),
    destroy: async () => (await list()).every((name) => seen.has(name)) && destroy().then(() => true),
  };
}
