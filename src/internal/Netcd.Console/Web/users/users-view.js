// Who may do what: users, roles, and the answer to "may alice read this?".
import { changeRole, changeUser, createRole, createUser, isOn, removeRole, removeUser, roles as readRoles, turn, users as readUsers } from '../api/auth.js';
import { explain, logIn, Refusal, user } from '../api/client.js';
import { servesV3 } from '../api/cluster.js';
import { ask, checkName, field, nameToType, tell } from '../parts/dialog.js';
import { fill, h, named, readable } from '../parts/element.js';
import { t } from '../parts/words.js';
import { permits } from './permission.js';

const root = 'root';
const guest = 'guest';

export function usersView(page) {
  let [enabled, users, roles] = [false, [], []];
  let isV3Open = false;
  const element = h('section', { class: 'users' });
  return { element, open: refresh, draw: () => {}, onevent: () => {}, close: () => {} };

  async function refresh() {
    try {
      [enabled, isV3Open] = await Promise.all([isOn(), servesV3()]);
      page.isAuthOn = enabled;
      page.drawHeader();
      [users, roles] = await Promise.all([readUsers(), readRoles()]);
      draw();
    } catch (failure) {
      fill(element, state(), h('p', { class: 'problem', role: 'alert' }, failure instanceof Refusal && failure.isLogin && !user() ? t('onlyRoot') : explain(failure)),
        h('button', { type: 'button', class: 'primary', onclick: page.askForLogin }, t('logIn')));
    }
  }

  function draw() {
    fill(element, state(),
      h('div', { class: 'columns' },
        h('div', null,
          h('div', { class: 'toolbar' }, h('h2', null, t('users')), h('button', { type: 'button', class: 'writes', onclick: () => editUser(null) }, t('newUser'))),
          users.length === 0 && h('p', { class: 'hint' }, t('noUsers')),
          users.length > 0 && h('ul', { class: 'cards' }, users.map((user) => h('li', null,
            h('div', null, h('strong', null, named(user.user)), ' ', (user.roles ?? []).map(({ role }) => h('span', { class: 'tag' }, named(role)))),
            buttons(user.user, () => editUser(user), user.user === root && enabled ? null : () => removeIt(user.user, removeUser)))))),
        h('div', null,
          h('div', { class: 'toolbar' }, h('h2', null, t('roles')), h('button', { type: 'button', class: 'writes', onclick: () => editRole(null) }, t('newRole'))),
          h('ul', { class: 'cards' }, roles.map((role) => h('li', null,
            h('div', null, h('strong', null, named(role.role)), patterns('mayRead', role.permissions.kv.read), patterns('mayWrite', role.permissions.kv.write)),
            role.role !== root && buttons(role.role, () => editRole(role), () => removeIt(role.role, removeRole))))))),
      question());
  }

  function state() {
    return h('div', { class: ['quorum', enabled && !isV3Open ? 'good' : 'warn'] },
      h('div', null,
        h('p', { class: 'large-text' }, t(enabled ? 'authOn' : 'authOff')),
        enabled && isV3Open && h('p', null, t('v3IsOpen'))),
      h('button', { type: 'button', class: 'writes', onclick: enabled ? turnOff : turnOn }, t(enabled ? 'turnOff' : 'turnOn')));
  }

  function buttons(name, edit, remove) {
    return h('div', { class: 'actions' },
      h('button', { type: 'button', class: 'writes', 'aria-label': `${t('edit')}: ${readable(name)}`, onclick: edit }, t('edit')),
      remove && h('button', { type: 'button', class: 'danger writes', 'aria-label': `${t('delete')}: ${readable(name)}`, onclick: remove }, t('delete')));
  }

  /** May alice read /app/x? */
  function question() {
    const answer = h('p', { class: 'answer', role: 'status' });
    const form = h('form', { class: 'question', oninput: decide, onsubmit: (event) => event.preventDefault() },
      h('h2', null, t('tryIt')),
      h('div', { class: 'toolbar' },
        h('label', null, t('may'), h('select', { name: 'user' }, [...users.map(({ user }) => user), ''].map((user) => h('option', { value: user }, user || t('aGuest'))))),
        h('label', null, h('span', { class: 'unseen' }, t('doWhat')), h('select', { name: 'kind' }, ['read', 'write'].map((kind) => h('option', { value: kind }, t(`verb_${kind}`))))),
        h('label', { class: 'grow' }, h('span', { class: 'unseen' }, t('path')), h('input', { name: 'key', placeholder: '/app/x', autocomplete: 'off', spellcheck: 'false' })),
        h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'recursive' }), t('withAllBelow'))),
      answer);
    return form;

    function decide() {
      const data = new FormData(form);
      const [name, key] = [data.get('user'), data.get('key')];
      if (!key) {
        fill(answer);
        return;
      }
      const held = name ? users.find(({ user }) => user === name)?.roles ?? [] : roles.filter(({ role }) => role === guest);
      const found = enabled ? permits(held, { kind: data.get('kind'), key, isRecursive: name !== '' && data.has('recursive') }) : null;
      answer.className = `answer ${found || !enabled ? 'yes' : 'no'}`;
      fill(answer, !enabled ? t('yesOff') : found ? t('yesBy', found) : t('noBy', { roles: held.map(({ role }) => role).join(', ') || t('none') }));
    }
  }

  function turnOn() {
    const hasRoot = users.some(({ user }) => user === root);
    ask({
      title: t('turnOn'),
      action: t('turnOn'),
      body: [
        h('ul', { class: 'consequences' }, h('li', null, t('turnOnMeans')), h('li', null, t('guestMeans')),
          isV3Open && h('li', null, t('v3IsOpen'))),
        passwordField(t('rootPassword'), 'current-password', t(hasRoot ? 'knowRoot' : 'createsRoot'), true),
      ],
      act: async (data) => {
        const password = data.get('password');
        if (!hasRoot) {
          await createUser(root, password, []);
        }
        await turn(true);
        logIn(root, password);
        await refresh();
      },
    });
  }

  function turnOff() {
    ask({
      title: t('turnOff'),
      action: t('turnOff'),
      isDangerous: true,
      body: h('ul', { class: 'consequences' }, h('li', null, t('turnOffMeans'))),
      act: () => turn(false).then(refresh),
    });
  }

  function editUser(user) {
    const held = new Set((user?.roles ?? []).map(({ role }) => role));
    ask({
      title: user ? user.user : t('newUser'),
      action: t('save'),
      body: [
        !user && field(t('name'), h('input', { name: 'name', required: true, autocomplete: 'off', spellcheck: 'false' })),
        passwordField(t(user ? 'newPassword' : 'password'), 'new-password', user ? t('passwordStays') : '', !user),
        h('fieldset', null, h('legend', null, t('roles')), roles.map(({ role }) =>
          h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'role', value: role, checked: held.has(role) }), named(role)))),
      ],
      act: async (data) => {
        const wanted = data.getAll('role');
        const password = data.get('password');
        if (user) {
          await changeUser(user.user, { grant: wanted.filter((role) => !held.has(role)), revoke: [...held].filter((role) => !wanted.includes(role)), password });
        } else {
          await createUser(data.get('name'), password, wanted);
        }
        tell(t('saved', { key: user?.user ?? data.get('name') }));
        await refresh();
      },
    });
  }

  function editRole(role) {
    const before = { read: role?.permissions.kv.read ?? [], write: role?.permissions.kv.write ?? [] };
    ask({
      title: role ? role.role : t('newRole'),
      action: t('save'),
      body: [
        !role && field(t('name'), h('input', { name: 'name', required: true, autocomplete: 'off', spellcheck: 'false' })),
        ['read', 'write'].map((kind) => field(t(kind === 'read' ? 'mayRead' : 'mayWrite'), h('textarea', { name: kind, rows: 4, spellcheck: 'false', value: before[kind].join('\n') }), kind === 'read' && t('patternHint'))),
      ],
      act: async (data) => {
        const wanted = Object.fromEntries(['read', 'write'].map((kind) => [kind, data.get(kind).split('\n').map((line) => line.trim()).filter(Boolean)]));
        const difference = (from, to) => Object.fromEntries(['read', 'write'].map((kind) => [kind, from[kind].filter((pattern) => !to[kind].includes(pattern))]));
        if (role) {
          await changeRole(role.role, difference(wanted, before), difference(before, wanted));
        } else {
          await createRole(data.get('name'), wanted.read, wanted.write);
        }
        tell(t('saved', { key: role?.role ?? data.get('name') }));
        await refresh();
      },
    });
  }

  function removeIt(name, act) {
    ask({
      title: t('deleteTitle'),
      action: t('delete'),
      isDangerous: true,
      body: [h('p', { class: 'key' }, named(name)), nameToType(name)],
      act: async (data) => {
        checkName(data, name);
        await act(name);
        await refresh();
      },
    });
  }
}

export const passwordField = (label, autocomplete, hint, isRequired = !hint) =>
  field(label, h('input', { name: 'password', type: 'password', required: isRequired, autocomplete }), hint);

const patterns = (label, list) => h('div', { class: 'patterns' }, t(label), ': ', list?.length > 0 ? list.map((pattern) => h('code', null, named(pattern))) : t('none'));
