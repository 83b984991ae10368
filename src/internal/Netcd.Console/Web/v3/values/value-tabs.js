// Shows a value in each form that fits it, and its history.
import { toArray } from '../../api/v3/bytes.js';
import { moveTab } from '../../keys/key-pane.js';
import { bestForm, hexDump, inPieces, show } from '../../keys/value-forms.js';
import { explain, fill, h, readable, t } from '../ui.js';
import { isObject, showObject } from './kubernetes.js';
import { asText } from './value-text.js';

/** @import { KeyValue } from '../../api/v3/kv.js' */

const [charactersShownMax, bytesShownMax] = [100_000, 10_000];

/**
 * @param {KeyValue} kv
 * @param {{ form: string | null }} choice the tab that the user chose last; it outlives a redraw
 * @param {() => HTMLElement} history
 */
export function valueTabs({ value, modRevision }, choice, history) {
  const text = asText(value);
  const forms = [...(isObject(value) ? ['object'] : []), ...(text !== null ? ['text', 'json', 'yaml'] : []), 'bytes', 'base64', 'history'];
  const panel = h('div', { class: 'value', id: 'value', role: 'tabpanel', 'aria-label': t('value') });
  const tabs = forms.map((form) =>
    h('button', { type: 'button', role: 'tab', 'aria-controls': 'value', onclick: () => choose(choice.form = form) }, t(`form_${form}`)));
  let shown = '';
  choose(choice.form && forms.includes(choice.form) ? choice.form : text === null || forms[0] === 'object' ? forms[0] : bestForm(text));
  if (!choice.form && text !== null) {
    isYaml(text).then((isValid) => (isValid && !choice.form ? choose('yaml') : undefined));
  }
  return [h('div', { role: 'tablist', class: 'tabs', 'aria-label': t('showAs'), onkeydown: moveTab }, tabs), panel];

  /** @param {string} form */
  async function choose(form) {
    shown = form;
    tabs.forEach((tab, index) => {
      tab.setAttribute('aria-selected', String(forms[index] === form));
      tab.tabIndex = forms[index] === form ? 0 : -1;
    });
    const content = await render(form);
    if (shown === form) {
      fill(panel, content);
    }
  }

  /** @param {string} form */
  function render(form) {
    switch (form) {
      case 'history':
        return history();
      case 'object':
        return showObject(value, modRevision)
          .then((yaml) => show(yaml ?? text ?? '', 'yaml'), (error) => h('p', { class: 'problem' }, explain(error)));
      case 'bytes':
        return inPieces(toArray(value), hexDump, bytesShownMax);
      case 'json': case 'yaml':
        return show(text, form);
      default:
        return inPieces(form === 'base64' ? btoa(value) : text ?? '', readable, charactersShownMax);
    }
  }
}

/** Almost any text is a YAML string, so it must start like a mapping or a list. Only then is the parser loaded. @param {string} text */
async function isYaml(text) {
  const firstLine = text.slice(0, 10_000).split('\n').find((line) => !/^\s*(#|---|$)/.test(line)) ?? '';
  if (text.length > charactersShownMax || !/^\ufeff?(-|[\w./-]+:)(\s|$)/.test(firstLine)) {
    return false;
  }
  try {
    /** @type {any} */
    const yaml = await import('../../vendor/js-yaml.mjs');
    yaml.loadAll(text);
    return true;
  } catch {
    return false;
  }
}
