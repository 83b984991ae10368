// Questions to the reader, and what became of them.
import { fill, h, readable, readableName } from './element.js';
import { explain } from '../api/client.js';
import { t } from './words.js';

/**
 * A dialog with a form. `act` gets the form's data and says with its result that all is done; what it throws is shown, and
 * the dialog stays open for another try.
 */
export function ask({ title, body, action, act, isDangerous = false, isWide = false, onclose = () => {} }) {
  const problem = h('p', { class: 'problem', role: 'alert' });
  const submit = h('button', { type: 'submit', class: isDangerous ? 'danger' : 'primary' }, action);
  const form = h(
    'form', { method: 'dialog', onsubmit: send },
    h('h2', { id: 'dialog-title' }, readable(title)),
    h('div', { class: 'dialog-body' }, body),
    problem,
    h('div', { class: 'dialog-actions' },
      h('button', { type: 'button', onclick: () => dialog.close() }, t(act ? 'cancel' : 'close')),
      act && submit));
  const dialog = h('dialog', { 'aria-labelledby': 'dialog-title', class: isWide && 'wide' }, form);
  dialog.addEventListener('close', () => {
    dialog.remove();
    onclose();
  });
  document.body.append(dialog);
  dialog.showModal();
  return { dialog, form, submit, problem };

  async function send(event) {
    event.preventDefault();
    if (!act || submit.disabled) {
      return;
    }
    submit.disabled = true;
    fill(problem);
    try {
      await act(new FormData(form));
      dialog.close();
    } catch (failure) {
      fill(problem, explain(failure));
    } finally {
      submit.disabled = false;
    }
  }
}

/** A line of a form: its name above the field, and below it what to know. */
export function field(label, input, hint) {
  return h('label', { class: 'field' }, h('span', null, label), input, hint && h('small', null, hint));
}

/** What can't be undone waits until the reader has typed the name. */
export const nameToType = (name) =>
  field(t('typeName', { name: readableName(name) }), h('input', { name: 'name', required: true, autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false' }));

/** Signs that no keyboard has may be typed by their number, as they are shown. */
export function checkName(data, name) {
  if (![name, readable(name), readableName(name)].includes(data.get('name'))) {
    throw new Error(t('otherName'));
  }
}

let region;

/** Says what was done, also to those who do not see the page. */
export function tell(text) {
  region ??= document.querySelector('#notices');
  const notice = h('div', { class: 'notice' }, text);
  region.append(notice);
  setTimeout(() => notice.remove(), 6000);
}
