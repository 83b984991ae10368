// The dialogs that change v3 users, roles and permissions. Each calls `ondone` after its change.
import { logIn, logOut, user as currentUser } from '../../api/client.js';
import * as auth from '../../api/v3/auth.js';
import { firstKey, noEnd, parseKey, prefixEnd } from '../../api/v3/bytes.js';
import { passwordField } from '../../users/users-view.js';
import { ask, checkName, field, h, named, nameToType, notify, select, t, textInput, textOf } from '../ui.js';

/** @import { Permission, User } from '../../api/v3/auth.js' */
/** @typedef {() => unknown} Done */

const consequences = (/** @type {string[]} */ ...texts) => h('ul', { class: 'consequences' }, texts.map((text) => h('li', null, text)));

/** Sets root's password first, so that nobody is locked out by a forgotten one. @param {User | undefined} root @param {Done} ondone */
export function askToEnable(root, ondone) {
  let exists = root !== undefined;
  ask({
    title: t('turnOn'),
    action: t('turnOn'),
    body: [
      consequences(t('v3EnableMeans'), t('v3EnableGuardsV2')),
      passwordField(t('rootPassword'), 'new-password', t(root ? 'replacesRootPassword' : 'createsRoot'), true),
    ],
    act: async (data) => {
      const password = textOf(data, 'password');
      await (exists ? auth.changePassword : auth.addUser)('root', password);
      exists = true;
      await auth.grantRole('root', 'root');
      await auth.setAuthEnabled(true);
      logIn('root', password);
      ondone();
    },
  });
}

/** @param {Done} ondone */
export function askToDisable(ondone) {
  ask({
    title: t('turnOff'),
    action: t('turnOff'),
    isDangerous: true,
    body: consequences(t('v3DisableMeans')),
    act: async () => {
      await auth.setAuthEnabled(false);
      logOut();
      ondone();
    },
  });
}

/**
 * Takes one request per change. A second try skips those that succeeded.
 * @param {User | null} user @param {string[]} roles @param {Done} ondone
 */
export function askToEditUser(user, roles, ondone) {
  const held = new Set(user?.roles);
  let savedName = user?.name;
  ask({
    title: user?.name ?? t('newUser'),
    action: t('save'),
    body: [
      !user && field(t('name'), textInput('name', { required: true })),
      passwordField(t(user ? 'newPassword' : 'password'), 'new-password', user ? t('passwordStays') : '', !user),
      h('fieldset', null, h('legend', null, t('roles')), roles.map((role) =>
        h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'role', value: role, checked: held.has(role) }), named(role)))),
    ],
    act: async (data) => {
      const [name, password] = [savedName ?? textOf(data, 'name'), textOf(data, 'password')];
      const wanted = data.getAll('role').map(String);
      try {
        if (password) {
          await (savedName === undefined ? auth.addUser : auth.changePassword)(name, password);
          savedName = name;
          if (name === currentUser()) {
            logIn(name, password);
          }
        }
        for (const role of wanted.filter((one) => !held.has(one))) {
          await auth.grantRole(name, role);
          held.add(role);
        }
        for (const role of [...held].filter((one) => !wanted.includes(one))) {
          await auth.revokeRole(name, role);
          held.delete(role);
        }
        notify(t('saved', { key: name }));
      } finally {
        await ondone();
      }
    },
  });
}

/** @param {Done} ondone */
export function askToAddRole(ondone) {
  ask({
    title: t('newRole'),
    action: t('save'),
    body: field(t('name'), textInput('name', { required: true })),
    act: async (data) => {
      await auth.addRole(textOf(data, 'name'));
      await ondone();
    },
  });
}

/** @param {string} role @param {Done} ondone */
export function askToGrant(role, ondone) {
  const extent = select('extent', ['prefix', 'key', 'range']);
  const end = Object.assign(field(t('rangeEnd'), textInput('end'), t('rangeEndHint')), { hidden: true });
  extent.addEventListener('change', () => { end.hidden = extent.value !== 'range'; });
  ask({
    title: t('grantTo', { role }),
    action: t('grant'),
    body: [
      field(t('permission'), select('access', ['READ', 'WRITE', 'READWRITE'])),
      field(t('appliesTo'), extent),
      field(t('key'), textInput('key'), t('grantKeyHint')),
      end,
    ],
    act: async (data) => {
      const keys = parseKeys(extent.value, parseKey(textOf(data, 'key')), parseKey(textOf(data, 'end')));
      await auth.grantPermission(role, { type: textOf(data, 'access'), ...keys });
      await ondone();
    },
  });
}

/** @param {string} extent @param {string} key @param {string} end */
function parseKeys(extent, key, end) {
  if (extent === 'key' && !key) {
    throw new Error(t('keyMissing'));
  }
  const rangeEnd = extent === 'key' ? '' : extent === 'prefix' ? prefixEnd(key) : end || noEnd;
  if (rangeEnd && rangeEnd <= (key || firstKey)) {
    throw new Error(t('emptyRange'));
  }
  return { key: key || firstKey, rangeEnd: rangeEnd === noEnd ? '\0' : rangeEnd };
}

/** @param {string} role @param {Permission} permission @param {string} description @param {Done} ondone */
export function askToRevoke(role, permission, description, ondone) {
  ask({
    title: t('revokeFrom', { role }),
    action: t('revoke'),
    isDangerous: true,
    body: h('p', { class: 'key' }, description),
    act: async () => {
      await auth.revokePermission(role, permission);
      await ondone();
    },
  });
}

/** @param {string} name of a user or role @param {(name: string) => Promise<unknown>} remove @param {Done} ondone */
export function askToDelete(name, remove, ondone) {
  ask({
    title: t('deleteTitle'),
    action: t('delete'),
    isDangerous: true,
    body: [h('p', { class: 'key' }, named(name)), nameToType(name)],
    act: async (data) => {
      checkName(data, name);
      await remove(name);
      await ondone();
    },
  });
}
