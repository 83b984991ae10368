// The view of keys: the tree on one side, what was chosen in it on the other.
import { encodeUtf8 } from '../api/bytes.js';
import { explain } from '../api/client.js';
import { askToCreate } from '../editing/key-dialogs.js';
import { asFolder } from '../editing/key-store.js';
import { askToImport } from '../editing/transfer-dialogs.js';
import { v2Store } from '../editing/v2-store.js';
import { fill, h, named, preview } from '../parts/element.js';
import { VirtualList } from '../parts/virtual-list.js';
import { number, t } from '../parts/words.js';
import { KeyPane } from './key-pane.js';

/** How long a row stays marked after a change. */
const freshMs = 4000;

/** @param page what all views share: the tree, the changes, the way to other views */
export function keysView(page) {
  const { tree } = page;
  let [selected, shownPath] = [null, '/'];
  let [searching, opening] = [0, 0];

  const search = h('input', {
    type: 'search', value: tree.filter?.text ?? '', placeholder: t('searchHint'), 'aria-label': t('search'), autocomplete: 'off', spellcheck: 'false',
    oninput: () => find(search.value), onkeydown: intoList,
  });
  const found = h('p', { class: 'hint', role: 'status' });
  const list = new VirtualList({
    attributes: { role: 'tree', 'aria-label': t('keys'), class: 'tree' },
    size: () => tree.visible.length,
    row: rowOf,
    onkey: press,
  });
  const pane = new KeyPane(page);
  const element = h('section', { class: 'keys' },
    h('div', { class: 'side' },
      h('div', { class: 'toolbar' }, search,
        h('button', { type: 'button', class: 'writes', onclick: () => askToCreate(v2Store, directoryOf(selected)), title: t('createTitle') }, t('new')),
        h('button', { type: 'button', class: 'writes', onclick: () => askToImport(v2Store, directoryOf(selected)) }, t('import'))),
      found, list.element),
    pane.element);

  return {
    element,
    open,
    refresh: () => (pane.hasFailed ? open(shownPath) : pane.refresh()),
    reload: () => pane.reload(),
    isUnsaved: () => pane.isUnsaved,
    draw: () => {
      element.classList.toggle('is-empty', tree.root.children?.length === 0 && !tree.root.isForbidden);
      list.draw();
      pane.draw();
    },
    onevent: (event) => pane.onevent(event),
  };

  /** Shows a key, or the tree alone. */
  async function open(path) {
    pane.hasFailed &&= path === shownPath;
    pane.wait(path);
    shownPath = path;
    const turn = ++opening;
    element.classList.toggle('has-choice', path !== '/');
    try {
      const node = path === '/' ? tree.root : await tree.reveal(path);
      if (node?.isDirectory) {
        await tree.open(node);
      }
      if (turn !== opening) {
        return; // Another key was chosen meanwhile.
      }
      selected = node === tree.root ? null : node;
      if (selected) {
        if (!tree.visible.includes(selected)) { // The search leaves it out.
          search.value = '';
          await find('');
        }
        list.activate(tree.visible.indexOf(selected));
      }
      await pane.show(path, node);
    } catch (failure) {
      if (turn === opening) {
        pane.fail(failure);
      }
    }
  }

  function rowOf(place) {
    const node = tree.visible[place];
    const siblings = node.parent.children;
    const sinceMs = performance.now() - node.changedAt;
    const isFresh = node.changedAt > 0 && sinceMs < freshMs;
    return h('div', {
      role: 'treeitem',
      'aria-level': node.depth,
      'aria-setsize': siblings.length,
      'aria-posinset': page.placeIn(siblings, node.name) + 1,
      'aria-selected': String(node.path === selected?.path),
      'aria-expanded': node.isDirectory ? String(node.isOpen) : null,
      class: [node.path === selected?.path && 'chosen', isFresh && 'fresh', node.isHidden && 'hidden-key'],
      onclick: (event) => click(event, node),
      style: { paddingInlineStart: `${Math.min(node.depth - 1, 12) * 14 + 4}px`, ...(isFresh && { animationDelay: `${-sinceMs}ms` }) },
    },
    h('span', { class: ['twist', node.isDirectory && (node.isOpen ? 'open' : 'shut')], 'aria-hidden': 'true' }),
    named(node.name, 'name'),
    node.isDirectory
      ? h('span', { class: 'preview' }, node.loading ? t('loading') : node.children ? number(node.children.length) : '')
      : preview(node.isHidden ? '' : node.preview),
    node.expires > 0 && clock());
  }

  function click(event, node) {
    if (event.target.closest('.twist') && node.isDirectory) {
      toggle(node);
    } else {
      choose(node);
    }
  }

  function press(key, place) {
    const node = tree.visible[place];
    if (!node) {
      return false;
    }
    if (key === 'Enter' || key === ' ') {
      choose(node);
    } else if (key === 'ArrowRight' && node.isDirectory) {
      if (node.isOpen) {
        list.activate(Math.min(place + 1, tree.visible.length - 1));
      } else {
        toggle(node);
      }
    } else if (key === 'ArrowLeft' && node.isOpen) {
      toggle(node);
    } else if (key === 'ArrowLeft' && node.parent.parent) {
      list.activate(tree.visible.indexOf(node.parent));
    } else {
      return false;
    }
    return true;
  }

  function choose(node) {
    if (node.isDirectory && !node.isOpen) {
      toggle(node);
    }
    page.go(`keys${node.path}`);
  }

  async function toggle(node) {
    try {
      await (node.isOpen ? tree.close(node) : tree.open(node));
    } catch (failure) {
      tree.close(node);
      fill(found, explain(failure));
    }
  }

  async function find(text) {
    const turn = ++searching;
    try {
      const amount = await tree.search(text.trim());
      if (turn === searching) {
        list.element.scrollTop = 0;
        fill(found, amount === null ? '' : t('found', { n: amount }));
      }
    } catch (failure) {
      fill(found, explain(failure));
    }
  }

  function intoList(event) {
    if (event.key === 'ArrowDown' && tree.visible.length > 0) {
      event.preventDefault();
      list.element.focus();
      list.activate(tree.filter ? tree.visible.findIndex((node) => node.parent === tree.filter.directory) : 0);
    }
  }
}

export const clock = () => h('svg', { class: 'clock', viewBox: '0 0 16 16', role: 'img', 'aria-label': t('expires') }, h('circle', { cx: 8, cy: 8, r: 6 }), h('path', { d: 'M8 4.5V8l2.4 1.6' }));

/** Where a new key would go: into the chosen directory, or beside the chosen key. */
const directoryOf = (node) => asFolder(encodeUtf8(!node ? '/' : node.isDirectory ? node.path : node.parent.path));
