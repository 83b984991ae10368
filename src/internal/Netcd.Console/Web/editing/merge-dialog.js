// Another client has written a key while it was edited. This shows both versions, and one value to save.
import { encodeUtf8 } from '../api/bytes.js';
import { merge } from '../keys/merge.js';
import { fromEditor } from '../keys/value-forms.js';
import { ask, button, duration, fill, h, hint, keyLabel, mayDiscard, t } from '../parts/ui.js';
import { diffTable } from '../values/diff.js';
import { ValueField } from '../values/value-field.js';
import { encode, isEditableAsText } from '../values/value-text.js';

/** @import { Bytes } from '../api/bytes.js' */
/** @import { Version } from './key-store.js' */

/**
 * @param {object} conflict
 * @param {string} conflict.api
 * @param {Version} conflict.base what the user began with
 * @param {Bytes} conflict.mine
 * @param {Version | null} conflict.theirs null if the key was deleted
 * @param {(over: Version | null) => number | null} conflict.ttlFor what a save sets; null if it keeps the expiry
 * @param {(value: Bytes, over: Version | null) => Promise<{ succeeded: boolean, current: Version | null }>} conflict.save
 * @param {() => void} conflict.ongiveup
 */
export function askToMerge({ api, base, mine, theirs, ttlFor, save, ongiveup }) {
  const content = h('div', { class: 'stack' });
  /** @type {ValueField} */
  let result;
  /** @type {string[]} Those of the conflicts, if there are any. */
  let marks = [];
  show(base.value, mine);
  const { dialog } = ask({
    title: t('conflictTitle'),
    action: t('saveMerged'),
    isWide: true,
    body: [h('p', { class: 'key' }, keyLabel(base.key)), content],
    act: async () => {
      if (result.input.value.split('\n').some((line) => marks.includes(line))) {
        throw new Error(t('marksLeft'));
      }
      const [value, common] = [result.read(), theirs?.value ?? ''];
      const { succeeded, current } = await save(value, theirs);
      if (!succeeded) {
        theirs = current;
        show(common, value);
        throw new Error(t('changedAgain'));
      }
    },
  });

  /** @param {Bytes} common @param {Bytes} own */
  function show(common, own) {
    const isText = theirs !== null && [common, own, theirs.value].every(isEditableAsText);
    const [was, ours, other] = [common, own, theirs?.value ?? ''].map((value) => (isText ? encode(value, 'text') : ''));
    const { text, conflicts, marks: used } = merge(was, ours, other);
    const isUntouched = theirs !== null && own === common; // Only the TTL was changed.
    const hasTheirLineEnds = isUntouched || (isText && hasCr(own) === hasCr(common) && other.includes('\n'));
    const model = theirs && hasTheirLineEnds ? theirs.value : own;
    const wasTyped = content.querySelector('.typed') !== null;
    marks = conflicts > 0 ? used : [];
    result = new ValueField(model, t('merged'));
    result.input.classList.toggle('typed', wasTyped);
    result.set(isText ? encodeUtf8(fromEditor(text, model)) : model);
    const advice = !theirs ? `${api}Recreates`
      : conflicts > 0 ? 'mergeByHand' : isText || isUntouched ? 'mergedAlready' : 'saveOverwrites';
    const ttl = ttlFor(theirs) ?? theirs?.ttl;
    fill(content,
      theirs && diffTable([t(`${api}Theirs`, { revision: theirs.modRevision }), t('mine')], theirs.value, own),
      h('p', { role: 'status' }, t(advice, { n: conflicts })),
      api === 'v2' && Boolean(ttl || theirs?.ttl || base.ttl)
        && hint([theirs && t('theirExpiry', { when: expiryOf(theirs.ttl) }), ' ', t('savedExpiry', { when: expiryOf(ttl) })]),
      h('div', { class: 'actions' }, button(t('takeTheirs'), giveUp), button(t('takeMine'), () => takeOwn(own))),
      result.elements);
  }

  /** @param {Bytes} own */
  function takeOwn(own) {
    if (mayDiscard(result.input.matches('.typed'))) {
      result.input.classList.remove('typed');
      result.set(own);
    }
  }

  function giveUp() {
    if (mayDiscard(result.input.matches('.typed'))) {
      dialog.close();
      ongiveup();
    }
  }
}

const hasCr = (/** @type {Bytes} */ value) => value.includes('\r');

const expiryOf = (/** @type {number | undefined} */ ttl) => (ttl ? t('inTime', { time: duration(ttl) }) : t('never'));
