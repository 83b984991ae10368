// Who may do what: users, roles, and the answer to "may alice read this?".
import { changeRole, changeUser, createRole, createUser, isClosedToGuests, isOn, removeRole, removeUser, roles as readRoles, turn, users as readUsers } from '../api/auth.js';
import { logIn, logOut, user as currentUser } from '../api/client.js';
import { servesV3 } from '../api/cluster.js';
import { isAuthEnabled } from '../api/v3/auth.js';
import { askToDestroy, surveyByListing } from '../parts/destroy-dialog.js';
import { ask, field, tell } from '../parts/dialog.js';
import { h, named, readable } from '../parts/element.js';
import { Report } from '../parts/report.js';
import { askForLogin, button, consequences, textInput } from '../parts/ui.js';
import { update, whole } from '../parts/update.js';
import { t } from '../parts/words.js';
import { permits } from './permission.js';
import { describeHolders, readPassword, rootPasswordFields, userFields } from './user-forms.js';

const root = 'root';
const guest = 'guest';

export function usersView(page) {
  let [enabled, users, roles] = [false, [], []];
  let [isV3Open, isClosedByV3] = [false, false];
  const check = question();
  const report = new Report(read);
  const { refresh } = report;
  return { element: h('section', { class: 'users' }, report.element), open: report.open, refresh };

  async function read() {
    const closed = (failure) => (failure.isLogin ? null : Promise.reject(failure));
    [enabled, isV3Open] = await Promise.all([isOn().catch(closed), servesV3()]);
    isClosedByV3 = !enabled && await isAuthEnabled() && await isClosedToGuests();
    const found = await Promise.all([readUsers(), readRoles()]).catch(closed);
    if (!found) {
      return [state(), h('p', { class: 'problem', role: 'alert' }, t('onlyRoot')), h('div', { class: 'actions' }, button(t('logIn'), askForLogin, 'primary'))];
    }
    [users, roles] = found;
    check.refresh();
    return draw();
  }

  function draw() {
    return [state(),
      h('div', { class: 'columns' },
        h('div', null,
          h('div', { class: 'toolbar' }, h('h2', null, t('users')), h('button', { type: 'button', class: 'writes', onclick: () => editUser(null) }, t('newUser'))),
          users.length === 0 && h('p', { class: 'hint' }, t('noUsers')),
          users.length > 0 && h('ul', { class: 'cards' }, users.map((user) => h('li', { 'data-key': user.user },
            h('div', null, h('strong', null, named(user.user)), ' ', (user.roles ?? []).map(({ role }) => h('span', { class: 'tag' }, named(role)))),
            buttons(user.user, () => editUser(user), user.user === root && enabled ? null : () => removeIt(user.user, async () => [], () => t('deleteUserMeans'), removeUser)))))),
        h('div', null,
          h('div', { class: 'toolbar' }, h('h2', null, t('roles')), h('button', { type: 'button', class: 'writes', onclick: () => editRole(null) }, t('newRole'))),
          h('ul', { class: 'cards' }, roles.map((role) => h('li', { 'data-key': role.role },
            h('div', null, h('strong', null, named(role.role)), patterns('mayRead', role.permissions.kv.read), patterns('mayWrite', role.permissions.kv.write)),
            role.role !== root && buttons(role.role, () => editRole(role), () => removeIt(role.role, () => holdersOf(role.role), describeHolders, removeRole))))))),
      check.form];
  }

  function state() {
    return h('div', { class: ['quorum', (enabled && !isV3Open) || isClosedByV3 ? 'good' : 'warn'] },
      h('div', null,
        h('p', { class: 'large-text' }, t(enabled ? 'authOn' : isClosedByV3 ? 'closedByV3' : 'authOff')),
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
    const who = h('select', { name: 'user' });
    const form = whole(h('form', { class: 'question', oninput: decide, onsubmit: (event) => event.preventDefault() },
      h('h2', null, t('tryIt')),
      h('div', { class: 'toolbar' },
        h('label', null, t('may'), who),
        h('label', null, h('span', { class: 'unseen' }, t('doWhat')), h('select', { name: 'kind' }, ['read', 'write'].map((kind) => h('option', { value: kind }, t(`verb_${kind}`))))),
        h('label', { class: 'grow' }, h('span', { class: 'unseen' }, t('path')), h('input', { name: 'key', placeholder: '/app/x', autocomplete: 'off', spellcheck: 'false' })),
        h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'recursive' }), t('withAllBelow'))),
      answer));
    return { form, refresh };

    function refresh() {
      update(who, [...users.map(({ user }) => user), ''].map((user) => h('option', { value: user, 'data-key': user }, user || t('aGuest'))));
      decide();
    }

    function decide() {
      const data = new FormData(form);
      const [name, key] = [data.get('user'), data.get('key')];
      if (!key) {
        update(answer);
        return;
      }
      const held = name ? users.find(({ user }) => user === name)?.roles ?? [] : roles.filter(({ role }) => role === guest);
      const found = enabled ? permits(held, { kind: data.get('kind'), key, isRecursive: name !== '' && data.has('recursive') }) : null;
      answer.className = `answer ${found || !(enabled || isClosedByV3) ? 'yes' : 'no'}`;
      update(answer, isClosedByV3 ? t('closedByV3') : !enabled ? t('yesOff') : found ? t('yesBy', found) : t('noBy', { roles: held.map(({ role }) => role).join(', ') || t('none') }));
    }
  }

  function turnOn() {
    const hasRoot = () => users.some(({ user }) => user === root);
    ask({
      title: t('turnOn'),
      action: t('turnOn'),
      body: [consequences([t('turnOnMeans'), t('guestMeans'), isV3Open && t('v3IsOpen')]), rootPasswordFields(hasRoot())],
      act: async (data) => {
        const password = readPassword(data, root);
        await (hasRoot() ? changeUser(root, { grant: [], revoke: [], password }) : createUser(root, password, []));
        await turn(true);
        logIn(root, password);
        page.restart();
      },
    });
  }

  function turnOff() {
    ask({
      title: t('turnOff'),
      action: t('turnOff'),
      isDangerous: true,
      body: consequences([t('turnOffMeans')]),
      act: () => turn(false).then(logOut).then(page.restart),
    });
  }

  function editUser(user) {
    const held = new Set((user?.roles ?? []).map(({ role }) => role));
    ask({
      title: user ? user.user : t('newUser'),
      action: t('save'),
      body: [
        userFields(user?.user),
        h('fieldset', null, h('legend', null, t('roles')), roles.map(({ role }) =>
          h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'role', value: role, checked: held.has(role) }), named(role)))),
      ],
      act: async (data) => {
        const wanted = data.getAll('role');
        const password = readPassword(data, user?.user ?? data.get('name'));
        if (user) {
          await changeUser(user.user, { grant: wanted.filter((role) => !held.has(role)), revoke: [...held].filter((role) => !wanted.includes(role)), password });
          if (password && user.user === currentUser()) {
            logIn(user.user, password);
          }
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
        !role && field(t('name'), textInput('name', { required: true })),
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

  function removeIt(name, list, describe, remove) {
    askToDestroy({ subject: name, survey: () => surveyByListing(list, describe, () => remove(name)), ondone: refresh });
  }
}

const holdersOf = async (name) => (await readUsers()).filter(({ roles }) => roles?.some(({ role }) => role === name)).map(({ user }) => user);

const patterns = (label, list) => h('div', { class: 'patterns' }, t(label), ': ', list?.length > 0 ? list.map((pattern) => h('code', null, named(pattern))) : t('none'));
