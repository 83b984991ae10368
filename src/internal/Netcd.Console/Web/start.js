// The page: what stands around the views, and what they share.
import { isOn } from './api/auth.js';
import { allowWriting, explain, logIn, logOut, NoAnswer, request, user } from './api/client.js';
import { hasV3Auth, readCluster, slowMs } from './api/cluster.js';
import { findDefaultApi } from './api/default-api.js';
import { Feed } from './api/feed.js';
import { takeTurns } from './api/turns.js';
import { isAuthEnabled } from './api/v3/auth.js';
import { authenticate } from './api/v3/gateway.js';
import { keysView } from './keys/keys-view.js';
import { placeOf, Tree } from './keys/tree.js';
import { Changes } from './live/changes.js';
import { liveView } from './live/live-view.js';
import { membersView } from './members/members-view.js';
import { ask, field } from './parts/dialog.js';
import { fill, h, named } from './parts/element.js';
import { prefer, preference } from './parts/preferences.js';
import { isPressed, whenReleased } from './parts/press.js';
import { currentLanguage, languageNames, speak, t } from './parts/words.js';
import { passwordField, usersView } from './users/users-view.js';
import { V3Session } from './v3/session.js';
import { v3Views } from './v3/views.js';

const views = { v2: { keys: keysView, live: liveView, members: membersView, users: usersView }, v3: v3Views };
const viewsAtLearner = ['keys', 'members']; // The others need a watch, or a call that only a voter serves.
const clusterRefreshMs = 3000;

/** What all views share. */
const page = {
  tree: null,
  changes: new Changes(),
  cluster: null,
  clusterProblem: null,
  feedState: 'waiting',
  isAuthOn: false,
  isV3AuthOn: false,
  watched: '/', // What the changes are followed of.
  placeIn: placeOf,
  go: (place) => {
    location.hash = `#/${place.split('/').map(encodeURIComponent).join('/')}`;
  },
  refreshCluster,
  askForLogin,
  drawHeader: () => whenReleased(header, drawHeader),
  drawSoon,
  restart: startAnew,
  v3: new V3Session(drawSoon),
};

let api = null; // Null until the address or the data has decided.
let hasBegunV2 = false;
let mayFollow = true;
let view = null;
let drawing = null;
let isFollowing = false;
let [looking, lookedAt] = [null, 0];
let isSlow = false;
let shownPlace = location.hash;

const header = h('header');
const warning = h('div', { class: 'banner', role: 'alert', hidden: true });
const main = h('main', { id: 'main', tabindex: -1 });

const takeOver = {
  onevent: (event) => {
    page.changes.add({ event });
    page.tree.apply(event);
    view?.onevent?.(event);
    drawSoon();
  },
  onlost: (lost) => {
    page.changes.add({ lost });
    page.tree.reload().catch(() => {});
    drawSoon();
  },
};
const feed = new Feed({
  ...takeOver,
  onstate: (state) => {
    page.feedState = state;
    drawWarning();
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
    } else if (!isFollowing) {
      isFollowing = true;
      page.watched = path;
      feed.start(path, index, await isNetcd());
    }
  },
});

document.body.append(header, warning, main, h('div', { id: 'notices', role: 'status' }));
window.addEventListener('hashchange', show);
window.addEventListener('beforeunload', (event) => {
  if (view?.isUnsaved?.()) {
    event.preventDefault(); // The browser asks.
  }
});
document.addEventListener('visibilitychange', look);
setInterval(look, clusterRefreshMs);
takeTurns((isAllowed) => {
  mayFollow = isAllowed;
  pauseFeeds();
});
setColours(preference('colours') ?? 'auto');
setReadOnly(preference('readOnly') === 'yes');
drawHeader();
show();
readAuthState();
refreshCluster();

/** Shows what the address says: the view, and in it a key. */
function show() {
  if (location.hash !== shownPlace && view?.isUnsaved?.() && !window.confirm(t('leaveUnsaved'))) {
    history.replaceState(null, '', shownPlace);
    return;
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
  if (page.cluster?.isLearner && (wantedApi !== 'v3' || !viewsAtLearner.includes(wanted))) {
    location.replace(addressOf('v3', wanted === 'members' ? wanted : 'keys'));
    return;
  }
  if (view?.name !== wanted || api !== wantedApi) {
    api = wantedApi;
    view?.close?.();
    view = Object.assign(views[api][wanted](page), { name: wanted });
    fill(main, h('h1', { class: 'unseen' }, t(wanted)), view.element);
    drawHeader();
    drawWarning();
    pauseFeeds();
  }
  view.open(`/${rest.join('/')}`);
  if (api === 'v3') {
    page.v3.connect().catch(() => {}); // Record changes in every view. Those that need the keys report the failure.
  } else if (!hasBegunV2) {
    begin();
  }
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

function readAuthState() {
  isOn().then((isAuthOn) => {
    page.isAuthOn = isAuthOn;
    page.drawHeader();
  }, () => {});
  isAuthEnabled().then((isV3AuthOn) => {
    if (isV3AuthOn !== page.isV3AuthOn) {
      page.isV3AuthOn = isV3AuthOn;
      page.drawHeader();
    }
  });
}

/** Reads the keys at the top, in whatever view one begins. */
function begin() {
  hasBegunV2 = true;
  page.tree.open(page.tree.root).catch((failure) => {
    page.feedState = failure;
    view?.draw?.();
    drawWarning();
  });
}

function isNetcd() {
  return request('GET', 'netcd/members').then(() => true, (failure) => failure.status !== 404);
}

/** The part of a path down to its first hidden name; null if it has none. */
function hiddenPart(path) {
  return path.match(/^(?:\/[^_/][^/]*)*\/_[^/]*/)?.[0] ?? null;
}

/** Who has not answered since the last look is slow, and is not asked twice. */
function look() {
  if (looking) {
    isSlow = performance.now() - lookedAt > slowMs;
    drawWarning();
  } else if (!document.hidden) {
    refreshCluster();
  }
}

async function refreshCluster() {
  await looking?.catch(() => {}); // It may have begun before the change that somebody wants to see.
  lookedAt = performance.now();
  looking = readCluster();
  const wasLearner = Boolean(page.cluster?.isLearner);
  try {
    page.cluster = await looking;
    page.clusterProblem = null;
  } catch (failure) {
    page.clusterProblem = failure;
  }
  looking = null;
  isSlow = false;
  if (wasLearner !== Boolean(page.cluster?.isLearner)) {
    document.documentElement.classList.toggle('learner', !wasLearner);
    page.drawHeader();
    show();
  }
  drawWarning();
  whenReleased(header, drawState);
  view?.oncluster?.();
}

/** One sentence for what is wrong, and what still works. */
function drawWarning() {
  const { cluster, clusterProblem: problem } = page;
  const text = problem instanceof NoAnswer ? t(problem.isSlow ? 'bannerSlow' : 'bannerUnreachable')
    : problem ? explain(problem)
      : !cluster ? (isSlow ? t('bannerSlow') : '')
        : cluster.leader === '' ? t(cluster.reachable < cluster.quorum ? 'bannerNoQuorum' : 'bannerNoLeader', { n: cluster.quorum, reachable: cluster.reachable })
          : isSlow || cluster.isSlow ? t('bannerSlow')
            : api === 'v2' && page.feedState instanceof Error && page.feedState.isLogin ? t(user() ? 'bannerSome' : 'bannerLogin', { user: user() })
              : cluster.isDamaged ? t('bannerDamaged') : cluster.wasRepaired ? t('bannerRepaired') : cluster.isLearner ? t('bannerLearner') : '';
  if (warning.textContent === text) {
    return; // Said once, not at every look.
  }
  if (isPressed(main)) {
    requestAnimationFrame(drawWarning); // The banner would move the view from under the pointer.
  } else {
    fill(warning, text);
    warning.hidden = text === '';
  }
}

function drawState() {
  const { cluster, clusterProblem } = page;
  const state = header.querySelector('.state');
  const leader = cluster?.members.find(({ isLeader }) => isLeader);
  const isWell = !clusterProblem && leader;
  state.className = `state ${!isWell ? 'bad' : cluster.mayLose === 0 && cluster.voters > 1 ? 'warn' : 'good'}`;
  fill(state, isWell ? [t('leads'), ' ', named(leader.name)] : t(clusterProblem ? 'noAnswer' : 'noLeader'));
}

function drawHeader() {
  const tab = (name) => h('a', { href: addressOf(api, name), 'aria-current': view?.name === name ? 'page' : null }, t(name));
  const apiLink = (name) => h('a', {
    href: addressOf(name, Object.hasOwn(views[name], view?.name) ? view.name : 'keys'), 'aria-current': api === name && 'true',
  }, name);
  fill(header,
    h('a', { class: 'skip', href: '#main', onclick: (event) => { event.preventDefault(); main.focus(); } }, t('skip')),
    h('strong', { class: 'brand' }, 'netcd'),
    h('div', { class: 'apis needs-voter', role: 'group', 'aria-label': 'API' }, Object.keys(views).map(apiLink)),
    h('nav', { 'aria-label': t('views') }, Object.keys(views[api] ?? {}).filter((name) => !page.cluster?.isLearner || viewsAtLearner.includes(name)).map(tab)),
    h('a', { class: 'state', href: addressOf(api, 'members') }, t('loading')),
    (user() || page.isAuthOn || page.isV3AuthOn) && h('button', { type: 'button', class: 'quiet', onclick: user() ? leave : askForLogin }, user() ? [t('logOut'), ' ', named(user())] : t('logIn')),
    h('button', { type: 'button', class: 'quiet', onclick: settings }, t('settings')));
  document.title = `${t(view?.name ?? 'keys')} · netcd`;
  if (page.cluster) {
    drawState();
  }
}

function askForLogin() {
  ask({
    title: t('logIn'),
    action: t('logIn'),
    body: [
      field(t('name'), h('input', { name: 'name', required: true, autocomplete: 'username', autocapitalize: 'none', spellcheck: 'false' })),
      passwordField(t('password'), 'current-password', '', true),
      h('p', { class: 'hint' }, t('loginHint')),
    ],
    act: async (data) => {
      if (api === 'v3') {
        await authenticate(data.get('name'), data.get('password'));
      } else if (!await isOn() && !await hasV3Auth()) {
        throw new Error(t('loginOff'));
      }
      logIn(data.get('name'), data.get('password'));
      startAnew();
    },
  });
}

function leave() {
  logOut();
  startAnew();
}

/** Another user may see other things: nothing of what was read stays. */
function startAnew() {
  feed.stop();
  hiddenFeed.stop();
  isFollowing = false;
  page.changes = new Changes();
  page.tree.root.children = null;
  page.tree.filter = null;
  page.v3.reset();
  hasBegunV2 = false;
  view?.close?.();
  view = null;
  show();
  readAuthState();
  drawHeader();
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
      setColours(data.get('colours'));
      setReadOnly(data.has('readOnly'));
      if (data.get('language') !== currentLanguage()) {
        speak(data.get('language'));
        view?.close?.();
        view = null;
        show();
        drawWarning();
      }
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
