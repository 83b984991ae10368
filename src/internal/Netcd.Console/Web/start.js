// The page: what stands around the views, and what they share.
import { encodeUtf8 } from './api/bytes.js';
import { allowWriting, logIn, logOut, NoAnswer, request, user } from './api/client.js';
import { findDefaultApi } from './api/default-api.js';
import { Feed } from './api/feed.js';
import { readIfThere } from './api/keys.js';
import { takeTurns } from './api/turns.js';
import { asFolder } from './editing/key-store.js';
import { v2Store } from './editing/v2-store.js';
import { keysView } from './keys/keys-view.js';
import { placeOf, Tree } from './keys/tree.js';
import { ChangeLog } from './live/change-log.js';
import { changesView } from './live/changes-view.js';
import { membersView } from './members/members-view.js';
import { Banners } from './page/banners.js';
import { showLogin } from './page/login-dialog.js';
import { Status } from './page/status.js';
import { ask, askForLogin, field, mayDiscard, staysOpen, tell } from './parts/dialog.js';
import { fill, h, named } from './parts/element.js';
import { prefer, preference } from './parts/preferences.js';
import { update } from './parts/update.js';
import { currentLanguage, languageNames, speak, t } from './parts/words.js';
import { usersView } from './users/users-view.js';
import { V3Session } from './v3/session.js';
import { v3Views } from './v3/views.js';

const liveView = () => changesView(
  page.changes,
  async () => page.feedState instanceof Error
    && Promise.reject(page.feedState.isLogin ? new Error(t('feedRefused', { path: page.watched })) : page.feedState),
  ({ key }) => v2Store.show({ key }));
const views = { v2: { keys: keysView, live: liveView, members: membersView, users: usersView }, v3: v3Views };
const viewsAtLearner = ['keys', 'members']; // The others need a watch, or a call that only a voter serves.

/** As many characters of a changed value are kept. */
const changeTextMax = 2000;

/** What all views share. */
const page = {
  tree: null,
  changes: new ChangeLog(),
  status: new Status({ onchange: drawStatus, onrestore, refreshView }),
  feedState: 'live',
  watched: '/', // What the changes are followed of.
  isFollowed: (path) => (hiddenPart(path) ? hiddenPart(path) === hiddenFeed.path : isFollowing && path.startsWith(asFolder(page.watched))),
  placeIn: placeOf,
  go: (place) => {
    location.hash = `#/${place.split('/').map(encodeURIComponent).join('/')}`;
  },
  drawSoon,
  restart: startAnew,
  v3: new V3Session(drawSoon, onrestore),
};

let api = null; // Null until the address or the data has decided.
let hasBegunV2 = false;
let mayFollow = true;
let view = null;
let drawing = null;
let isFollowing = false;
let [wasLearner, isTreeOld] = [false, false];
let checkedIn = 0; // The last round of `checkV2`.
let restoredAt = -Infinity;
let shownPlace = location.hash;

const header = h('header');
const main = h('main', { id: 'main', tabindex: -1 });
const banners = new Banners(page.status, main);

const takeOver = {
  onevent: (event) => {
    const { key, value = '', modifiedIndex: revision } = event.node;
    const start = [...value.slice(0, changeTextMax)].join('');
    page.changes.add({ revision, key: encodeUtf8(key), action: event.action, text: () => start });
    page.tree.apply(event);
    view?.onevent?.(event);
    drawSoon();
  },
  onlost: (lost) => {
    page.changes.note('historyLost', lost);
    reload();
  },
  onrestore,
};
const feed = new Feed({
  ...takeOver,
  onstate: (state) => {
    page.feedState = state;
  },
});

/** Changes of hidden keys are told only to those who follow just these: that is done for the last ones that were looked at. */
const hiddenFeed = new Feed({ ...takeOver, onstate: () => {} });

page.tree = new Tree({
  onchange: drawSoon,
  onread: async ({ path }, index) => {
    const hidden = hiddenPart(path);
    if (hidden) {
      if (hidden !== hiddenFeed.path) {
        hiddenFeed.start(hidden, index, await isNetcd());
      }
    } else if (!isFollowing || (path !== page.watched && page.watched.startsWith(asFolder(path)))) {
      isFollowing = true;
      if (path !== page.watched) {
        page.changes.note(path === '/' ? 'permissionsNotice' : 'feedPartial', { path });
      }
      page.watched = path;
      feed.start(path, index, await isNetcd());
    }
  },
});

document.body.append(header, banners.element, main, h('div', { id: 'notices', role: 'status' }));
window.addEventListener('hashchange', show);
window.addEventListener('login', () => showLogin(api, enter));
window.addEventListener('storage', () => setReadOnly(preference('readOnly') === 'yes')); // Another tab may have changed it.
window.addEventListener('beforeunload', (event) => {
  if (view?.isUnsaved?.() || document.querySelector('dialog .typed')) {
    event.preventDefault(); // The browser asks.
  }
});
takeTurns((isAllowed) => {
  mayFollow = isAllowed;
  pauseFeeds();
});
setColours(preference('colours') ?? 'auto');
setReadOnly(preference('readOnly') === 'yes');
drawHeader();
show();
page.status.start();

/** Shows what the address says: the view, and in it a key. */
function show() {
  if (location.hash !== shownPlace && shownPlace.length > 2) {
    if (!mayLeave()) {
      history.replaceState(null, '', shownPlace);
      return;
    }
    openDialogs().forEach((dialog) => dialog.close());
  }
  shownPlace = location.hash;
  if (location.hash.length <= 2) {
    findDefaultApi().then((found) => location.hash.length <= 2 && location.replace(addressOf(found, 'keys')));
    return;
  }
  const v3Name = location.hash.match(/^#\/v3\b\/?(\w*)/)?.[1];
  const [name, ...rest] = v3Name === undefined ? placeNow() : [v3Name];
  const wantedApi = v3Name === undefined ? 'v2' : 'v3';
  const wanted = Object.hasOwn(views[wantedApi], name) ? name : 'keys';
  if (wasLearner && (wantedApi !== 'v3' || !viewsAtLearner.includes(wanted))) {
    location.replace(addressOf('v3', wanted === 'members' ? wanted : 'keys'));
    return;
  }
  if (view?.name !== wanted || api !== wantedApi) {
    api = wantedApi;
    view?.close?.();
    view = Object.assign(views[api][wanted](page), { name: wanted });
    fill(main, h('h1', { class: 'unseen' }, t(wanted)), view.element);
    drawStatus();
    pauseFeeds();
  }
  view.open(`/${rest.join('/')}`);
  if (api === 'v3') {
    page.v3.connect().catch(() => {}); // Record changes in every view. Those that need the keys report the failure.
  } else if (!hasBegunV2) {
    begin();
  }
}

function openDialogs() {
  return [...document.querySelectorAll('dialog[open]')];
}

function mayLeave(dialogs = openDialogs()) {
  return mayDiscard(view?.isUnsaved?.() || dialogs.some((dialog) => dialog.querySelector('.typed')));
}

function addressOf(apiName, viewName) {
  return apiName === 'v3' ? `#/v3/${viewName}` : `#/${viewName}/`;
}

/** Lets only the API in view hold connections. The other one catches up when the user returns to it. */
function pauseFeeds() {
  [feed, hiddenFeed].forEach((one) => one.pause(!mayFollow || api !== 'v2'));
  page.v3.setPaused(!mayFollow || api !== 'v3');
}

/** However much changes, a view is drawn once a frame. */
function drawSoon() {
  drawing ??= requestAnimationFrame(() => {
    drawing = null;
    view?.draw?.();
  });
}

/** The parts of the address; those of the start for one that somebody has typed wrong. */
function placeNow() {
  try {
    return location.hash.slice(2).split('/').map(decodeURIComponent);
  } catch {
    return [''];
  }
}

/** Reads the keys at the top, in whatever view one begins. */
function begin() {
  hasBegunV2 = true;
  page.tree.open(page.tree.root).catch((failure) => {
    page.feedState = failure;
    drawStatus();
  });
}

/** Reads the v2 keys again, since changes were missed. Until that succeeds, the page says that they may be old. */
async function reload() {
  isTreeOld = await page.tree.reload().then(() => false, () => true);
  if (api === 'v2') {
    view?.reload?.();
  }
  drawSoon();
}

/** The status and both feeds may each notice it. */
function onrestore() {
  if (performance.now() - restoredAt > 10_000) {
    restoredAt = performance.now();
    tell(t('restoredNotice'));
    page.changes.note('restoredNotice');
    page.v3.log.note('restoredNotice');
  }
  readAgain();
}

/** Keeps the view, and what is typed in it. */
function readAgain() {
  page.v3.restart();
  stopFeeds();
  if (hasBegunV2) {
    reload();
  }
}

function stopFeeds() {
  feed.stop();
  hiddenFeed.stop();
  isFollowing = false;
}

/** Tries again what has failed, and lets the view read what no feed brings. */
async function refreshView() {
  if (api === null) {
    return;
  }
  if (api === 'v3') {
    await page.v3.check(page.status.v3AuthVersion).catch(() => {});
  } else if (isTreeOld || checkedIn !== page.status.round) {
    checkedIn = page.status.round;
    await checkV2();
  }
  await view?.refresh();
}

/** Reads the keys again that no feed covers. A feed outlives the permission that it began with, so that is checked too. */
async function checkV2() {
  if (isFollowing && (page.status.isV2AuthOn || page.status.isV3AuthOn)) {
    await readIfThere(`${asFolder(page.watched)}_`).catch((failure) => { page.feedState = failure.isLogin ? failure : page.feedState; });
  }
  if (page.feedState instanceof Error) {
    stopFeeds();
  }
  if (isTreeOld || !isFollowing || page.watched !== '/' || hiddenFeed.path) {
    await reload();
  }
}

function isNetcd() {
  return request('GET', 'netcd/members').then(() => true, (failure) => failure.status !== 404);
}

/** The part of a path down to its first hidden name; null if it has none. */
function hiddenPart(path) {
  return path.match(/^(?:\/[^_/][^/]*)*\/_[^/]*/)?.[0] ?? null;
}

function drawStatus() {
  const { cluster, isStale } = page.status;
  if (wasLearner !== Boolean(cluster?.isLearner)) {
    wasLearner = document.documentElement.classList.toggle('learner', !wasLearner);
    show();
  }
  const feedState = api !== 'v2' ? page.v3.isBroken && 'waiting' : isTreeOld ? 'waiting' : page.feedState;
  main.classList.toggle('stale', isStale);
  banners.draw(feedState);
  drawHeader();
  view?.onstatus?.();
}

function stateLink() {
  const { cluster, problem, isStale } = page.status;
  const leader = !isStale && cluster?.members.find(({ isLeader }) => isLeader);
  const state = problem instanceof NoAnswer ? 'noAnswer' : !cluster && !isStale ? 'loading' : !isStale && cluster.leader === '' ? 'noLeader' : 'unknown';
  const grade = leader ? (cluster.mayLose === 0 && cluster.voters > 1 ? 'warn' : 'good') : state.startsWith('no') && 'bad';
  return h('a', { class: ['state', grade], href: addressOf(api, 'members') },
    leader ? [t('leads'), ' ', named(leader.name)] : t(state));
}

function drawHeader() {
  const tab = (name) => h('a', { href: addressOf(api, name), 'aria-current': view?.name === name ? 'page' : null }, t(name));
  const apiLink = (name) => h('a', {
    href: addressOf(name, Object.hasOwn(views[name], view?.name) ? view.name : 'keys'), 'aria-current': api === name && 'true',
  }, name);
  update(header,
    h('a', { class: 'skip', href: '#main', onclick: (event) => { event.preventDefault(); main.focus(); } }, t('skip')),
    h('strong', { class: 'brand' }, 'netcd'),
    h('div', { class: 'apis needs-voter', role: 'group', 'aria-label': 'API' }, Object.keys(views).map(apiLink)),
    h('nav', { 'aria-label': t('views') }, Object.keys(views[api] ?? {}).filter((name) => !wasLearner || viewsAtLearner.includes(name)).map(tab)),
    stateLink(),
    (user() || page.status.isV2AuthOn || page.status.isV3AuthOn) && h('button', { type: 'button', class: 'quiet', onclick: user() ? leave : askForLogin, 'data-key': 'login' }, user() ? [t('logOut'), ' ', named(user())] : t('logIn')),
    h('button', { type: 'button', class: 'quiet', onclick: settings, 'data-key': 'settings' }, t('settings')));
  document.title = `${t(view?.name ?? 'keys')} · netcd`;
}

/** A guest who logs in, and a user who logs in again, keep what they are editing. */
function enter(name, password) {
  const dialogs = openDialogs().slice(0, -1); // The last one is the login.
  const keepsWork = (view?.isUnsaved?.() || dialogs.length > 0) && [null, name].includes(user());
  if (!keepsWork && !mayLeave(dialogs)) {
    return staysOpen;
  }
  logIn(name, password);
  if (keepsWork) {
    readAgain();
    page.status.refresh();
  } else {
    dialogs.forEach((dialog) => dialog.close());
    startAnew();
  }
  return null;
}

function leave() {
  if (mayLeave()) {
    logOut();
    startAnew();
  }
}

/** Another user may see other things: nothing of what was read stays. */
function startAnew() {
  stopFeeds();
  Object.assign(page, { changes: new ChangeLog(), feedState: 'live', watched: '/' });
  page.tree.root.children = null;
  page.tree.filter = null;
  page.tree.refresh();
  page.v3.reset();
  hasBegunV2 = false;
  view?.close?.();
  view = null;
  show();
  page.status.refresh();
}

function settings() {
  const choice = (label, name, options, chosen) =>
    field(label, h('select', { name }, Object.entries(options).map(([value, text]) => h('option', { value, selected: value === chosen }, text))));
  ask({
    title: t('settings'),
    action: t('save'),
    body: [
      choice(t('language'), 'language', languageNames, currentLanguage()),
      choice(t('colours'), 'colours', { auto: t('colours_auto'), light: t('colours_light'), dark: t('colours_dark') }, preference('colours') ?? 'auto'),
      h('label', { class: 'check' }, h('input', { type: 'checkbox', name: 'readOnly', checked: preference('readOnly') === 'yes' }), t('readOnly')),
      h('p', { class: 'hint' }, t('readOnlyHint')),
    ],
    act: (data) => {
      const isOtherLanguage = data.get('language') !== currentLanguage();
      if (isOtherLanguage && !mayLeave()) {
        return staysOpen;
      }
      setColours(data.get('colours'));
      setReadOnly(data.has('readOnly'));
      if (isOtherLanguage) {
        speak(data.get('language'));
        view?.close?.();
        view = null;
        show();
      }
      return null;
    },
  });
}

function setColours(name) {
  prefer('colours', name);
  document.documentElement.dataset.colours = name;
}

/** Takes away every button that changes something. */
function setReadOnly(isOnly) {
  prefer('readOnly', isOnly ? 'yes' : 'no');
  allowWriting(!isOnly);
  document.documentElement.classList.toggle('read-only', isOnly);
}
