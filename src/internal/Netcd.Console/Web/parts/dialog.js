// Questions to the reader, and what became of them.
import { fill, h, readable, readableName } from './element.js';
import { explain } from '../api/client.js';
import { t } from './words.js';

/** What `act` returns if the dialog has more to ask. */
export const staysOpen = Symbol('stays open');

/** Asks before typed text is dropped. */
export const mayDiscard = (isChanged) => !isChanged || window.confirm(t('leaveUnsaved'));

/** Asks for the login dialog, which `start.js` opens. */
export const askForLogin = () => window.dispatchEvent(new Event('login'));

/** The login button, for a failure that a login may mend. */
export const offerLogin = (failure) => (failure.isLogin || ['guest', 'login'].includes(failure.kind))
  && h('button', { type: 'button', class: 'primary', onclick: askForLogin }, t('logIn'));

let dialogs = 0;

// The second half of a double click, or a held Enter, must not confirm what the first has only just shown.
window.addEventListener('click', (event) => event.detail > 1 && event.target.closest?.('dialog button') && stop(event), true);
window.addEventListener('keydown', (event) => event.key === 'Enter' && event.repeat && !event.target.matches?.('textarea') && stop(event), true);

function stop(event) {
  event.preventDefault();
  event.stopPropagation();
}

/**
 * A dialog with a form. `act` gets the form's data and says with its result that all is done; what it throws is shown, and
 * the dialog stays open for another try. Escape asks before it drops any typed text, and Cancel before it drops a value.
 */
export function ask({ title, body, action, act, isDangerous = false, isWide = false, isLogin = false, onclose = () => {} }) {
  const titleId = `dialog-title-${++dialogs}`;
  const problem = h('p', { class: 'problem', role: 'alert' });
  const submit = h('button', { type: 'submit', class: isDangerous ? 'danger' : 'primary' }, action);
  const form = h(
    'form', { method: 'dialog', onsubmit: send, oninput: ({ target }) => target.matches('textarea, [type="text"]') && target.classList.add('typed') },
    h('h2', { id: titleId }, readable(title)),
    h('div', { class: 'dialog-body' }, body),
    problem,
    h('div', { class: 'dialog-actions' },
      h('button', { type: 'button', onclick: () => leave('textarea.typed') }, t(act ? 'cancel' : 'close')),
      act && submit));
  const dialog = h('dialog', { 'aria-labelledby': titleId, class: isWide && 'wide', oncancel: escape }, form);
  dialog.addEventListener('keydown', (event) => event.key === 'Escape' && !event.isComposing && escape(event)); // A second cancel can't be prevented.
  dialog.addEventListener('close', () => {
    dialog.remove();
    if (document.activeElement === document.body) { // What has opened it is gone.
      document.querySelector('main').focus({ preventScroll: true });
    }
    onclose();
  });
  document.body.append(dialog);
  dialog.showModal();
  return { dialog, form, submit, problem };

  function escape(event) {
    if (event.type === 'keydown' || event.target === dialog) { // A file picker is cancelled too.
      event.preventDefault();
      leave('.typed');
    }
  }

  function leave(typed) {
    if (mayDiscard(form.querySelector(typed))) {
      dialog.close();
    }
  }

  async function send(event) {
    event.preventDefault();
    if (!act || submit.disabled) {
      return;
    }
    const focused = document.activeElement;
    submit.disabled = true;
    fill(problem);
    try {
      if (await act(new FormData(form)) !== staysOpen) {
        dialog.close();
      }
    } catch (failure) {
      fill(problem, explain(failure), ' ', !isLogin && offerLogin(failure));
    } finally {
      submit.disabled = false;
      if (dialog.open && !dialog.contains(document.activeElement)) {
        focused.focus();
      }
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
  if (![name, readable(name), readableName(name)].includes(data.get('name')) && name !== data.get('name').trim()) {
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
