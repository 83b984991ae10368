// A form field for a value, typed as text, hex or base64.
import { guardJson } from '../parts/json-guard.js';
import { explain, field, fill, h, select, t } from '../parts/ui.js';
import { asText, decode, encode, encodings, isEditableAsText } from './value-text.js';

/** @import { Bytes } from '../api/bytes.js' */

export class ValueField {
  /** @param {Bytes} oldValue gives the line ends, and whether JSON is expected */
  constructor(oldValue, label = t('value')) {
    this.oldValue = oldValue;
    this.encoding = isEditableAsText(oldValue) ? 'text' : 'hex';
    this.input = h('textarea', { class: 'editor', 'aria-label': label, spellcheck: 'false', value: encode(oldValue, this.encoding) });
    this.json = guardJson(this.input, asText(oldValue), () => this.encoding === 'text');
    const problem = h('p', { class: 'problem', role: 'alert' });
    const choice = this.choice = select('encoding', encodings, this.encoding);
    choice.addEventListener('change', () => {
      try {
        this.#convert(choice.value);
        fill(problem);
      } catch (error) {
        choice.value = this.encoding;
        fill(problem, explain(error));
      }
    });
    this.elements = [this.input, this.json.element, h('div', { class: 'actions' }, field(t('encoding'), choice)), problem];
  }

  get isChanged() {
    return this.input.value !== encode(this.oldValue, this.encoding) || (this.encoding === 'text' && !isEditableAsText(this.oldValue));
  }

  /** Throws if the content is invalid. @returns {Bytes} */
  read() {
    this.json.check();
    return decode(this.input.value, this.encoding, this.oldValue);
  }

  /** @param {Bytes} value */
  set(value) {
    this.encoding = this.choice.value = isEditableAsText(value) ? 'text' : 'hex';
    this.input.value = encode(value, this.encoding);
  }

  /** @param {string} text */
  setContent(text) {
    this.input.value = text;
    this.input.dispatchEvent(new Event('input'));
  }

  /** @param {string} encoding */
  #convert(encoding) {
    const value = decode(this.input.value, this.encoding, this.oldValue);
    if (encoding === 'text' && (!isEditableAsText(value) || decode(encode(value, 'text'), 'text', this.oldValue) !== value)) {
      throw new Error(t('notEditableAsText'));
    }
    this.encoding = encoding;
    this.setContent(encode(value, encoding));
  }
}
