// The dialogs that change v3 users, roles and permissions. Each calls `ondone` after its change.
import { logIn, logOut, user as currentUser } from '../../api/client.js';
import * as auth from '../../api/v3/auth.js';
import { firstKey, formatKey, isAllKeys, noEnd, parseKey, prefixEnd } from '../../api/bytes.js';
import { askToDestroy, surveyByListing } from '../../parts/destroy-dialog.js';
import { ask, consequences, field, fill, h, named, notify, readEach, select, staysOpen, t, textInput, textOf } from '../../parts/ui.js';
import { describeHolders, readPassword, rootPasswordFields, userFields } from '../../users/user-forms.js';

/** @import { Permission, User } from '../../api/v3/auth.js' */
/** @typedef {() => unknown} Done */

/** Sets root's password first, so that nobody is locked out by a forgotten one. @param {User | undefined} root @param {Done} ondone */
export function askToEnable(root, ondone) {
  let exists = root !== undefined;
  ask({
    title: t('turnOn'),
    action: t('turnOn'),
    body: [consequences([t('v3EnableMeans'), t('v3EnableGuardsV2')]), rootPasswordFields(exists)],
    act: async (data) => {
      const password = readPassword(data, 'root');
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
    body: consequences([t('v3DisableMeans')]),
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
      userFields(user?.name),
      h('fieldset', null, h('legend', null, t('roles')), roles.map((role) =>
        h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'role', value: role, checked: held.has(role) }), named(role)))),
    ],
    act: async (data) => {
      const name = savedName ?? textOf(data, 'name');
      const password = readPassword(data, name);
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

/**
 * A role has one permission for a range, so a grant first shows the one that it would replace.
 * @param {string} role @param {Done} ondone
 */
export function askToGrant(role, ondone) {
  const extent = select('extent', ['prefix', 'key', 'range', 'all']);
  const key = field(t('key'), textInput('key'));
  const end = Object.assign(field(t('rangeEnd'), textInput('end'), t('rangeEndHint')), { hidden: true });
  const warning = h('p', { class: 'warning', role: 'status' });
  extent.addEventListener('change', () => { [key.hidden, end.hidden] = [extent.value === 'all', extent.value !== 'range']; });
  const { submit } = ask({
    title: t('grantTo', { role }),
    action: t('grant'),
    body: [field(t('permission'), select('access', ['READ', 'WRITE', 'READWRITE'])), field(t('appliesTo'), extent), key, end, warning],
    act: async (data) => {
      const keys = parseKeys(extent.value, parseKey(textOf(data, 'key')), parseKey(textOf(data, 'end')));
      const wanted = { type: textOf(data, 'access'), ...keys };
      const lost = { READ: 'WRITE', WRITE: 'READ' }[wanted.type];
      const old = (await auth.getRole(role)).permissions
        .find((one) => lost && one.type.includes(lost) && describeKeys(one) === describeKeys(wanted));
      const text = old && t('grantReplaces', { old: describePermission(old), lost: t(`access_${lost}`) });
      if (text && text !== warning.textContent) {
        fill(warning, text);
        submit.textContent = t('replace');
        return staysOpen;
      }
      await auth.grantPermission(role, wanted);
      return ondone();
    },
  });
}

/** @param {string} extent @param {string} key @param {string} end */
function parseKeys(extent, key, end) {
  if (extent === 'all') {
    return { key: firstKey, rangeEnd: '\0' };
  }
  if (!key && !(extent === 'range' && end)) {
    throw new Error(t('keyMissing'));
  }
  const rangeEnd = extent === 'key' ? '' : extent === 'prefix' ? prefixEnd(key) : end || noEnd;
  if (rangeEnd && rangeEnd <= (key || firstKey)) {
    throw new Error(t('emptyRange'));
  }
  return { key: key || firstKey, rangeEnd: rangeEnd === noEnd ? '\0' : rangeEnd };
}

/** @param {string} role @param {Permission} permission @param {Done} ondone */
export function askToRevoke(role, permission, ondone) {
  ask({
    title: t('revokeFrom', { role }),
    action: t('revoke'),
    isDangerous: true,
    body: h('p', { class: 'key' }, describePermission(permission)),
    act: async () => {
      await auth.revokePermission(role, permission);
      await ondone();
    },
  });
}

/** @param {string} name @param {Done} ondone */
export const askToDeleteUser = (name, ondone) => askToDestroy({
  subject: name, survey: () => surveyByListing(async () => [], () => t('deleteUserMeans'), () => auth.deleteUser(name)), ondone,
});

/** @param {string} role @param {Done} ondone */
export function askToDeleteRole(role, ondone) {
  const listHolders = async () =>
    (await readEach(await auth.listUsers(), auth.getUser)).filter(({ roles }) => roles.includes(role)).map(({ name }) => name);
  askToDestroy({ subject: role, survey: () => surveyByListing(listHolders, describeHolders, () => auth.deleteRole(role)), ondone });
}

/** @param {Permission} permission */
export const describePermission = (permission) => `${t(`access_${permission.type}`)}: ${describeKeys(permission)}`;

/** @param {Permission} permission @returns {string} */
function describeKeys(permission) {
  const { from, end } = auth.rangeOf(permission);
  const extent = !permission.rangeEnd ? 'key' : isAllKeys({ from, end }) ? 'all'
    : end === prefixEnd(from) ? 'prefix' : end === noEnd ? 'from' : 'range';
  return t(`keysOf_${extent}`, { key: formatKey(from), end: formatKey(end) });
}
