// Edits a value, and in v2 its TTL. A save changes only what the user has changed, and replaces only a version that the user has seen.
import { formatKey } from '../api/bytes.js';
import { indent, isJson } from '../keys/value-forms.js';
import { button, explain, field, fill, h, mayDiscard, notify, offerLogin, t } from '../parts/ui.js';
import { whole } from '../parts/update.js';
import { isObject } from '../values/kubernetes.js';
import { ValueField } from '../values/value-field.js';
import { asText } from '../values/value-text.js';
import { ttlInput } from './key-dialogs.js';
import { askToMerge } from './merge-dialog.js';

/** @import { KeyStore, Version } from './key-store.js' */

export class KeyEditor {
  #isTtlChanged = false;
  #isClosed = false;
  #warning = h('p', { class: 'warning', role: 'status' });
  #problem = h('p', { class: 'problem', role: 'alert' });
  #submit = h('button', { type: 'submit', class: 'primary' }, t('save'));

  /** @param {KeyStore} store @param {Version} base @param {() => void} onclose */
  constructor(store, base, onclose) {
    this.store = store;
    this.base = base;
    this.close = () => {
      this.element.inert = this.#isClosed = true; // The pane reads the key before it replaces the editor.
      onclose();
    };
    this.value = new ValueField(base.value);
    this.ttl = ttlInput(base.ttl ?? 0);
    this.ttl.addEventListener('input', () => { this.#isTtlChanged = true; });
    this.element = whole(h('form', { class: 'edit', onsubmit: (/** @type {SubmitEvent} */ event) => this.#submitted(event) },
      isObject(base.value) && h('p', { class: 'warning' }, t('kubernetesEdit')),
      this.#warning, this.value.elements, store.api === 'v2' && field(t('v2Ttl'), this.ttl, t('ttlEditHint')), this.#problem,
      h('div', { class: 'actions' },
        this.#submit,
        button(t('cancel'), () => mayDiscard(this.isChanged) && this.close()),
        isJson(asText(base.value) ?? '') && button(t('formatJson'), () => this.#formatJson()))));
  }

  get isChanged() {
    return !this.#isClosed && (this.value.isChanged || this.#isTtlChanged);
  }

  /** @param {Version | null} current */
  warnIfChanged(current) {
    if (!this.#submit.disabled && !this.#isClosed) { // The event of a save may come before its response.
      fill(this.#warning, !current ? t('deletedMeanwhile') : current.value !== this.base.value && t('changedMeanwhile'));
    }
  }

  #formatJson() {
    try {
      JSON.parse(this.value.input.value);
      this.value.setContent(indent(this.value.input.value));
      fill(this.#problem);
    } catch {
      fill(this.#problem, t('invalidJson'));
    }
  }

  /** @param {SubmitEvent} event */
  async #submitted(event) {
    event.preventDefault();
    fill(this.#problem);
    this.#submit.disabled = true;
    this.#submit.textContent = t('saving'); // Without a quorum, it takes seconds.
    await (this.isChanged ? this.#save() : Promise.resolve(this.close()))
      .catch((error) => fill(this.#problem, explain(error), ' ', offerLogin(error)));
    this.#submit.disabled = false;
    this.#submit.textContent = t('save');
  }

  async #save() {
    const { store, base } = this;
    /** A key that is created again has no expiry to keep. @param {Version | null} over */
    const ttlFor = (over) => (this.#isTtlChanged || !over ? Number(this.ttl.value) : null);
    /** @param {string} value @param {Version | null} over */
    const save = async (value, over) => {
      const result = await store.save(base.key, value, over, ttlFor(over));
      if (result.succeeded) {
        notify(t('saved', { key: formatKey(base.key) }));
        this.close();
      }
      return result;
    };
    const mine = this.value.read();
    const { succeeded, current } = await save(mine, base);
    if (!succeeded) {
      askToMerge({ api: store.api, base, mine, theirs: current, ttlFor, save, ongiveup: this.close });
    }
  }
}
