// The v3 keys: the tree or a search on one side, and the chosen key or prefix on the other.
import { user } from '../../api/client.js';
import { formatKey, isAllKeys } from '../../api/bytes.js';
import { mayBeOld, readHeader } from '../../api/v3/range.js';
import { askToCreate } from '../../editing/key-dialogs.js';
import { v3Store } from '../../editing/v3-store.js';
import { update } from '../../parts/update.js';
import { addressOf, currentTarget, navigate } from '../address.js';
import { button, fill, h, hint, number, problem, t, textInput } from '../../parts/ui.js';
import { KeyList } from './key-list.js';
import { KeyPane } from './key-pane.js';
import { KeySearch } from './key-search.js';
import { KeyTree } from './key-tree.js';
import { PrefixPane } from './prefix-pane.js';
import { askForRevision } from './revision-dialog.js';

/** @import { Page, View } from '../../parts/ui.js' */

const searchDelayMs = 150;

/** @param {Page} page @returns {View} */
export function v3KeysView(page) {
  let target = { key: '', prefix: '', revision: 0 };
  /** @type {KeyPane | PrefixPane | null} */
  let pane = null;
  let [generation, searchTimer, hasFailed] = [0, 0, false];

  const list = new KeyList(({ key, isFolder }) => navigate('keys', { [isFolder ? 'prefix' : 'key']: key, revision: target.revision }));
  const searchInput = textInput('search', {
    type: 'search', placeholder: t('v3SearchHint'), 'aria-label': t('v3Search'), oninput: searchSoon, onkeydown: enterList,
  });
  const status = h('p', { class: 'hint', role: 'status' });
  const deleted = h('a', { class: 'deleted', hidden: true });
  const pastNotice = h('div', { class: 'warning toolbar', hidden: true });
  const oldNotice = h('p', { class: 'warning', role: 'status', hidden: true }, t('keysMayBeOld'));
  const create = button(t('new'), () => askToCreate(v3Store([]), target.prefix || target.key.replace(/[^/]*$/, '')), 'writes');
  const paneBox = h('div', { class: 'pane' }, hint(t('loading')));
  const element = h('section', { class: 'keys' },
    h('div', { class: 'side' },
      h('div', { class: 'toolbar' },
        searchInput, button(t('chooseRevision'), () => askForRevision(target, list.tree?.scope ?? [])), create),
      oldNotice, pastNotice, status, deleted, list.list.element),
    paneBox);

  page.v3.listener = {
    onevent: (event) => {
      if (list.tree?.revision === 0) {
        list.tree.apply(event);
        list.search?.apply(event);
        pane?.onevent(event);
      }
    },
    onreset: () => {
      list.setTree(null);
      open(isUnsaved());
    },
  };
  return { element, open: () => open(false), draw, close, refresh, isUnsaved };

  function isUnsaved() {
    return pane instanceof KeyPane && pane.isUnsaved;
  }

  /** @param {boolean} keepsPane */
  async function open(keepsPane) {
    const own = ++generation;
    try {
      target = currentTarget();
      const scope = await page.v3.connect();
      if (own !== generation) {
        return;
      }
      hasFailed = false;
      const { key, prefix, revision } = target;
      const isNewTree = list.tree?.revision !== revision;
      const tree = list.tree && !isNewTree ? list.tree : new KeyTree(scope, revision, page.drawSoon);
      if (isNewTree) {
        list.setTree(tree);
        search();
      }
      drawFrame();
      if (keepsPane) {
        pane?.reload();
      } else {
        pane?.close();
        const content = h('div', { class: 'pane-content' }); // A response for an earlier pane then changes nothing visible.
        fill(paneBox, content);
        pane = key ? new KeyPane(page, content, scope, key, revision) : new PrefixPane(content, scope, prefix, revision);
      }
      if (key || prefix) {
        const node = await tree.reveal(key || prefix, !key, () => own === generation);
        list.activate(own === generation ? node : null);
      } else if (isNewTree) {
        await tree.openSingleFolders();
      }
    } catch (error) {
      if (own === generation) {
        hasFailed = true;
        list.setTree(null);
        element.classList.add('has-choice');
      }
      if (own === generation && !keepsPane) {
        pane?.close();
        pane = null;
        update(paneBox, problem(error));
      }
    }
    page.drawSoon();
  }

  function drawFrame() {
    const { key, prefix, revision } = target;
    list.selected = { key: key || prefix, isFolder: !key };
    element.classList.toggle('has-choice', Boolean(key || prefix));
    [pastNotice.hidden, create.hidden] = [revision === 0, revision !== 0];
    update(pastNotice, h('span', { class: 'grow' }, t('viewingRevision', { revision })),
      button(t('backToCurrent'), () => navigate('keys', { key, prefix })));
    list.list.draw();
  }

  function draw() {
    list.list.draw();
    pane?.draw();
    oldNotice.hidden = !mayBeOld();
    const { search: found, tree } = list;
    const isLimited = tree && !tree.scope.some(isAllKeys);
    element.classList.toggle('is-empty', !found && tree?.rows.length === 0);
    const text = found
      ? t(found.isComplete ? 'searchDone' : 'searchSoFar', { n: found.root.children.length, keys: number(found.scannedKeys) })
      : isLimited ? t('limitedScope', { user: user() }) : '';
    update(status, text || null);
    deleted.hidden = !found?.lacksKey;
    deleted.href = addressOf('keys', { key: found?.key, revision: target.revision });
    update(deleted, found && t('historyOf', { key: formatKey(found.key) }));
  }

  async function refresh() {
    if (hasFailed) {
      await open(isUnsaved());
    }
    const failed = list.rows.filter(({ node }) => node.error);
    failed.forEach(({ node }) => { node.error = null; }); // Its placeholder then reads again.
    await pane?.refresh();
    const [first] = list.tree?.scope ?? [];
    if (failed.length > 0 || (first && !oldNotice.hidden)) {
      await readHeader(first).finally(page.drawSoon); // A leader's response ends the notice.
    }
  }

  function searchSoon() {
    clearTimeout(searchTimer);
    searchTimer = setTimeout(search, searchDelayMs);
  }

  function search() {
    const { tree } = list;
    list.search = tree && searchInput.value.trim() ? new KeySearch(tree.scope, tree.revision, searchInput.value, page.drawSoon) : null;
    list.list.element.scrollTop = 0;
    page.drawSoon();
  }

  /** @param {KeyboardEvent} event */
  function enterList(event) {
    if (event.key === 'ArrowDown' && list.rows.length > 0) {
      event.preventDefault();
      list.list.element.focus();
      list.list.activate(0);
    }
  }

  function close() {
    generation++;
    clearTimeout(searchTimer);
    pane?.close();
    list.setTree(null);
    page.v3.listener = null;
  }
}
