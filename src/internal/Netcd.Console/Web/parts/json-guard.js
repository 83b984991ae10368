// Points out invalid JSON before a value is saved.
import { fill, h } from './element.js';
import { t } from './words.js';

/** Whether a text starts like a JSON object or array. An INI section such as `[main]` does not. @param {string} text */
const looksLikeJson = (text) => /^\s*(\{|\[\s*([[{"\d-]|$))/.test(text);

/** Returns why a text is not JSON, or null. @param {string} text */
function findSyntaxError(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return /** @type {Error} */ (error).message;
  }
}

/**
 * Checks a field while the user types. It expects JSON if the old value was a JSON object or array, or if a new value looks like one.
 * @param {HTMLTextAreaElement} input @param {string | null} oldValue
 * @returns {{ element: Element, check: () => void }} `check` throws for invalid JSON, unless the user has accepted it
 */
export function guardJson(input, oldValue, isActive = () => true) {
  const wasJson = Boolean(oldValue && /^\s*[[{]/.test(oldValue) && !findSyntaxError(oldValue));
  const message = h('p', { class: 'warning', role: 'status' });
  const accept = /** @type {HTMLInputElement} */ (h('input', { type: 'checkbox' }));
  const element = h('div', { class: 'stack', hidden: true }, message, h('label', { class: 'check' }, accept, t('saveInvalidJson')));
  const update = () => {
    const reason = isActive() && (wasJson || (!oldValue && looksLikeJson(input.value))) ? findSyntaxError(input.value) : null;
    element.toggleAttribute('hidden', reason === null);
    fill(message, reason && t('notJson', { reason }));
    accept.checked &&= reason !== null;
    return reason;
  };
  input.addEventListener('input', update);
  return {
    element,
    check: () => {
      if (update() !== null && !accept.checked) {
        throw new Error(t('invalidJsonNotSaved'));
      }
    },
  };
}
