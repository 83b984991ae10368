// What the dialogs for the users of both APIs share. Root's password is typed twice, since a typo in it locks everybody out.
import { field, h, t, textInput, textOf } from '../parts/ui.js';

/** @param {string} name @param {string} label @param {object} attributes @param {string} [hint] */
export const passwordField = (name, label, attributes, hint) =>
  field(label, h('input', { name, type: 'password', autocomplete: 'new-password', ...attributes }), hint);

const repetition = () => passwordField('repetition', t('onceMore'), {});

/** The fields of turning authentication on. @param {boolean} exists whether root does */
export const rootPasswordFields = (exists) =>
  [passwordField('password', t('rootPassword'), { required: true }, t(exists ? 'replacesRootPassword' : 'createsRoot')), repetition()];

/** The fields of a user's name and password. @param {string | undefined} user undefined for a new one */
export function userFields(user) {
  const again = Object.assign(repetition(), { hidden: user !== 'root' });
  const name = textInput('name', { required: true });
  name.addEventListener('input', () => {
    again.hidden = name.value !== 'root';
    name.setCustomValidity(name.value === name.value.trim() ? '' : t('nameHasBlank'));
  });
  return [
    !user && field(t('name'), name),
    passwordField('password', t(user ? 'newPassword' : 'password'), { required: !user }, user && t('passwordStays')),
    again,
  ];
}

/** Throws if root's two differ. @param {FormData} data @param {string} user */
export function readPassword(data, user) {
  if (user === 'root' && textOf(data, 'password') !== textOf(data, 'repetition')) {
    throw new Error(t('passwordsDiffer'));
  }
  return textOf(data, 'password');
}

/** @param {string[]} users those who have a role that is to be deleted */
export const describeHolders = (users) =>
  (users.length === 0 ? t('roleUnused') : t('roleHeld', { n: users.length, users: users.join(', ') }));
