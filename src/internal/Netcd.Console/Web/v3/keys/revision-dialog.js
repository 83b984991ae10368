// Asks for the past revision or time at which to show the keys.
import { countKeys } from '../../api/v3/kv.js';
import { revisionAt } from '../../api/v3/past.js';
import { ask, field, t, textInput, textOf } from '../../parts/ui.js';
import { navigate, parseRevision } from '../address.js';
import { readTime, timeField } from './time-field.js';

/** @import { Bytes } from '../../api/bytes.js' */

/**
 * Stays open if the revision is compacted or in the future.
 * @param {{ key: Bytes, prefix: Bytes, revision: number }} target @param {import('../../api/bytes.js').KeyRange[]} scope
 */
export function askForRevision({ key, prefix, revision }, scope) {
  ask({
    title: t('pastRevision'),
    action: t('view'),
    body: [
      timeField(null),
      field(t('revision'), textInput('revision', { inputmode: 'numeric', value: revision || '' }), t('pastRevisionHint')),
    ],
    act: async (data) => {
      const wanted = textOf(data, 'time') ? await revisionAt(readTime(data)) : parseRevision(textOf(data, 'revision'));
      if (wanted === null) {
        throw new Error(t('timeUnknown'));
      }
      await countKeys(scope.slice(0, 1), '', wanted);
      navigate('keys', { key, prefix, revision: wanted });
    },
  });
}
