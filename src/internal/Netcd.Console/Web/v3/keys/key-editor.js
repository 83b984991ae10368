// Edits a value. A save applies only if the key still has the mod revision that the user has seen.
import { putIfUnchanged } from '../../api/v3/kv.js';
import { merge } from '../../keys/merge.js';
import { button, explain, fill, h, t } from '../ui.js';
import { diffTable } from '../values/diff.js';
import { isObject } from '../values/kubernetes.js';
import { ValueField } from '../values/value-field.js';
import { encode, isEditableAsText } from '../values/value-text.js';

/** @import { Bytes } from '../../api/v3/bytes.js' */
/** @import { KeyValue } from '../../api/v3/kv.js' */

export class KeyEditor {
  /** @type {KeyValue | null} The version that the next save replaces; null if the key was deleted. */
  #base;
  #hasConflictMarkers = false;
  #warning = h('p', { class: 'warning', role: 'status' });
  #conflict = h('div', { class: 'stack' });
  #problem = h('p', { class: 'problem', role: 'alert' });
  #submit = h('button', { type: 'submit', class: 'primary' }, t('save'));

  /** @param {KeyValue} kv @param {(current: KeyValue | null, isSaved: boolean) => void} onclose */
  constructor(kv, onclose) {
    this.key = kv.key;
    this.#base = kv;
    this.onclose = onclose;
    this.value = new ValueField(kv.value);
    this.element = h('form', { class: 'edit', onsubmit: (/** @type {SubmitEvent} */ event) => this.#save(event) },
      isObject(kv.value) && h('p', { class: 'warning' }, t('kubernetesEdit')),
      this.#warning, this.#conflict, this.value.elements, this.#problem,
      h('div', { class: 'actions' }, this.#submit, button(t('cancel'), () => onclose(this.#base, false))));
  }

  get isChanged() {
    return this.value.isChanged;
  }

  /** @param {KeyValue | null} current */
  warnIfChanged(current) {
    const hasChanged = current ? current.modRevision > (this.#base?.modRevision ?? 0) : this.#base !== null;
    if (hasChanged && !this.#submit.disabled) { // The event of a save may come before its response.
      fill(this.#warning, t(current ? 'changedMeanwhile' : 'deletedMeanwhile'));
    }
  }

  /** @param {SubmitEvent} event */
  async #save(event) {
    event.preventDefault();
    fill(this.#problem);
    this.#submit.disabled = true;
    try {
      if (this.#hasConflictMarkers && /^(<{7}|={7}|>{7})$/m.test(this.value.input.value)) {
        throw new Error(t('marksLeft'));
      }
      const value = this.value.read();
      const { succeeded, current } = await putIfUnchanged(this.key, value, this.#base?.modRevision ?? 0);
      if (succeeded) {
        this.onclose(current, true);
      } else {
        this.#showConflict(value, current);
      }
    } catch (error) {
      fill(this.#problem, explain(error));
    } finally {
      this.#submit.disabled = false;
    }
  }

  /** Shows both values, and merges them if they are text. @param {Bytes} mine @param {KeyValue | null} theirs */
  #showConflict(mine, theirs) {
    const base = this.#base?.value ?? '';
    let advice = t(theirs ? 'saveOverwrites' : 'saveRecreates');
    if (theirs && this.value.encoding === 'text' && isEditableAsText(base) && isEditableAsText(theirs.value)) {
      const { text, conflicts } = merge(encode(base, 'text'), this.value.input.value, encode(theirs.value, 'text'));
      this.value.setContent(text);
      this.#hasConflictMarkers = conflicts > 0;
      advice = t(conflicts > 0 ? 'mergeByHand' : 'mergedAlready', { n: conflicts });
    }
    this.#base = theirs;
    fill(this.#warning, t(theirs ? 'notSavedChanged' : 'notSavedDeleted'), ' ', advice);
    fill(this.#conflict, theirs && diffTable([t('serverAt', { revision: theirs.modRevision }), t('mine')], theirs.value, mine));
  }
}
