// Shows a value in each form that fits it, and its history.
import { toArray } from '../api/bytes.js';
import { bestForm, hexDump, inPieces, show } from '../keys/value-forms.js';
import { explain, fill, h, readable, t } from '../parts/ui.js';
import { update, whole } from '../parts/update.js';
import { isObject, showObject } from './kubernetes.js';
import { asText } from './value-text.js';

/** @import { Version } from '../editing/key-store.js' */

const [charactersShownMax, bytesShownMax] = [100_000, 10_000];

export class ValueTabs {
  #tabs = h('div', { role: 'tablist', class: 'tabs', 'aria-label': t('showAs'), onkeydown: moveTab });
  #panel = h('div', { class: 'value', id: 'value', role: 'tabpanel', 'aria-label': t('value') });
  element = whole(h('div', { class: 'stack' }, this.#tabs, this.#panel));
  /** The tab that the user chose last. */
  #choice = '';
  /** @type {Version | null} */
  #version = null;
  #draws = 0;

  /** @param {() => unknown} history returns the content of its tab */
  constructor(history) {
    this.history = history;
  }

  /** Leaves a value that has not changed as it is, with its selected text. @param {Version} version */
  show(version) {
    const isSame = version.value === this.#version?.value;
    this.#version = version;
    if (!isSame || this.#choice === 'history') {
      this.#draw(version);
    }
    return this.element;
  }

  /** @param {Version} version */
  async #draw(version) {
    const own = ++this.#draws;
    const text = asText(version.value);
    const forms = [isObject(version.value) && 'object', ...(text === null ? [] : ['text', 'json', 'yaml']), 'bytes', 'base64', 'history']
      .filter((form) => form !== false);
    const chosen = forms.includes(this.#choice) ? this.#choice : forms[0] !== 'text' || !text ? forms[0]
      : await isYaml(text) ? 'yaml' : bestForm(text);
    const choose = (/** @type {string} */ form) => {
      this.#choice = form;
      this.#draw(this.#version ?? version);
    };
    if (own === this.#draws) {
      update(this.#tabs, forms.map((form) => h('button', {
        type: 'button', role: 'tab', 'aria-controls': 'value', 'aria-selected': String(form === chosen), tabindex: form === chosen ? 0 : -1,
        onclick: () => choose(form),
      }, t(`form_${form}`))));
      const content = await (chosen === 'history' ? this.history() : render(version, chosen));
      if (own === this.#draws) {
        (chosen === 'history' ? update : fill)(this.#panel, content);
      }
    }
  }
}

/** @param {Version} version @param {string} form */
function render({ value, modRevision }, form) {
  const text = asText(value) ?? '';
  switch (form) {
    case 'object':
      return showObject(value, modRevision)
        .then((yaml) => show(yaml ?? text, 'yaml'), (error) => h('p', { class: 'problem' }, explain(error)));
    case 'bytes':
      return inPieces(toArray(value), hexDump, bytesShownMax);
    case 'json': case 'yaml':
      return show(text, form);
    default:
      return inPieces(form === 'base64' ? btoa(value) : text, readable, charactersShownMax);
  }
}

/** Arrows go from tab to tab. @param {KeyboardEvent} event */
function moveTab({ key, currentTarget, target }) {
  const step = { ArrowRight: 1, ArrowLeft: -1 }[key];
  const tabs = [.../** @type {HTMLElement} */ (currentTarget).querySelectorAll('button')];
  const next = step ? tabs.at((tabs.findIndex((tab) => tab === target) + step) % tabs.length) : null;
  next?.focus();
  next?.click();
}

/** Almost any text is a YAML string, so it must start like a mapping or a list. Only then is the parser loaded. @param {string} text */
async function isYaml(text) {
  const firstLine = text.slice(0, 10_000).split('\n').find((line) => !/^\s*(#|---|$)/.test(line)) ?? '';
  if (text.length > charactersShownMax || !/^\ufeff?(-|[\w./-]+:)(\s|$)/.test(firstLine)) {
    return false;
  }
  try {
    /** @type {any} */
    const yaml = await import('../vendor/js-yaml.mjs');
    yaml.loadAll(text);
    return true;
  } catch {
    return false;
  }
}
