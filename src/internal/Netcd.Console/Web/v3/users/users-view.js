// Shows the v3 users and roles to root, and their own to other users.
import { user as currentUser } from '../../api/client.js';
import { getRole, getUser, isAuthEnabled, listRoles, listUsers } from '../../api/v3/auth.js';
import { isV3Error } from '../../api/v3/gateway.js';
import { Report } from '../../parts/report.js';
import { button, h, hint, named, readable, readEach, t } from '../../parts/ui.js';
import {
  askToAddRole, askToDeleteRole, askToDeleteUser, askToDisable, askToEditUser, askToEnable, askToGrant, askToRevoke, describePermission,
} from './auth-dialogs.js';

/** @import { Permission, Role, User } from '../../api/v3/auth.js' */
/** @import { Page, View } from '../../parts/ui.js' */
/** @typedef {{ isEnabled: boolean, isAdmin: boolean, users: User[], roles: Role[] }} AuthState */

/** @param {Page} page @returns {View} */
export function v3UsersView(page) {
  /** @type {Report} */
  const report = new Report(read);
  const { refresh } = report;
  let version = '';
  return {
    element: h('section', { class: 'users' }, report.element),
    open: report.open,
    refresh: async () => (report.hasFailed || version !== page.status.v3AuthVersion) && refresh(),
  };

  /** At an etcd member, each of these reads is a log entry. So they are repeated only if something has changed. */
  async function read() {
    version = page.status.v3AuthVersion;
    const state = await readState();
    const columns = h('div', { class: 'columns' }, drawUsers(state), drawRoles(state));
    return [drawSwitch(state), !state.isAdmin && hint(t('onlyOwnRoles')), columns];
  }

  /** @param {AuthState} state */
  function drawSwitch({ isEnabled, isAdmin, users }) {
    const toggle = () => (isEnabled ? askToDisable(page.restart) : askToEnable(users.find(({ name }) => name === 'root'), page.restart));
    return h('div', { class: ['quorum', isEnabled ? 'good' : 'warn'] },
      h('p', { class: 'large-text' }, t(isEnabled ? 'v3AuthOn' : 'v3AuthOff')),
      isAdmin && button(t(isEnabled ? 'turnOff' : 'turnOn'), toggle, 'writes'));
  }

  /** @param {AuthState} state */
  function drawUsers({ isEnabled, isAdmin, users, roles }) {
    const edit = (/** @type {User | null} */ user) => askToEditUser(user, roles.map(({ name }) => name), refresh);
    return h('div', null,
      h('div', { class: 'toolbar' }, h('h2', null, t('users')), isAdmin && button(t('newUser'), () => edit(null), 'writes')),
      users.length === 0 ? hint(t('noUsers')) : h('ul', { class: 'cards' }, users.map((user) => h('li', { 'data-key': user.name },
        h('div', null, h('strong', null, named(user.name)), user.roles.map((role) => [' ', h('span', { class: 'tag' }, named(role))])),
        isAdmin && h('div', { class: 'actions' },
          action('edit', user.name, () => edit(user)),
          !(isEnabled && user.name === 'root') && action('delete', user.name, () => askToDeleteUser(user.name, refresh)))))));
  }

  /** @param {AuthState} state */
  function drawRoles({ isAdmin, roles }) {
    const drawPermission = (/** @type {string} */ role, /** @type {Permission} */ permission) => {
      const text = describePermission(permission);
      const revoke = () => askToRevoke(role, permission, refresh);
      return h('div', { class: 'patterns', 'data-key': text },
        h('bdi', null, text), isAdmin && [' ', button(t('revoke'), revoke, 'quiet danger writes', `${t('revoke')}: ${text}`)]);
    };
    return h('div', null,
      h('div', { class: 'toolbar' }, h('h2', null, t('roles')), isAdmin && button(t('newRole'), () => askToAddRole(refresh), 'writes')),
      roles.length === 0 ? hint(t('none')) : h('ul', { class: 'cards' }, roles.map(({ name, permissions }) => h('li', { 'data-key': name },
        h('div', null, h('strong', null, named(name)),
          permissions.length === 0 && h('div', { class: 'patterns' }, t(name === 'root' ? 'allPermissions' : 'noPermissions')),
          permissions.map((permission) => drawPermission(name, permission))),
        isAdmin && name !== 'root' && h('div', { class: 'actions' },
          action('grant', name, () => askToGrant(name, refresh)), action('delete', name, () => askToDeleteRole(name, refresh)))))));
  }
}

/** @param {string} verb @param {string} name @param {() => void} onclick */
const action = (verb, name, onclick) =>
  button(t(verb), onclick, verb === 'delete' ? 'danger writes' : 'writes', `${t(verb)}: ${readable(name)}`);

/** @returns {Promise<AuthState>} */
async function readState() {
  try {
    const users = await readEach(await listUsers(), getUser);
    const roles = await readEach([...new Set(['root', ...await listRoles()])], getRole);
    return { isEnabled: await isAuthEnabled(), isAdmin: true, users, roles };
  } catch (error) {
    if (!isV3Error(error, 'denied') || !currentUser() || !await isAuthEnabled()) {
      throw error;
    }
  }
  const user = await getUser(currentUser());
  return { isEnabled: true, isAdmin: false, users: [user], roles: await readEach(user.roles, getRole) };
}
