// Draws the rows of the tree or of a search, and handles mouse and keyboard. A visible placeholder reads the next page.
import { clock } from '../../keys/keys-view.js';
import { explain, h, keyLabel, preview, t, virtualList } from '../../parts/ui.js';
import { RowDetails } from './row-details.js';

/** @import { KeySearch } from './key-search.js' */
/** @import { KeyNode, KeyTree } from './key-tree.js' */

/** How long a row stays highlighted after a change. */
const highlightMs = 4000;

export class KeyList {
  /** @type {KeyTree | null} */
  tree = null;
  /** @type {KeySearch | null} Replaces the tree's rows. */
  search = null;
  selected = { key: '', isFolder: true };
  /** @type {RowDetails | null} */
  #details = null;
  /** Counts the user's inputs, so that the next one ends the way to the last row. */
  #inputs = 0;

  /** @param {(node: KeyNode) => void} onchoose */
  constructor(onchoose) {
    this.onchoose = onchoose;
    this.list = virtualList({
      attributes: { role: 'tree', 'aria-label': t('keys'), class: 'tree' },
      size: () => this.rows.length,
      row: (index) => this.#drawRow(index),
      onkey: (key, index) => this.#press(key, index),
    });
    for (const input of ['keydown', 'pointerdown', 'wheel']) {
      this.list.element.addEventListener(input, () => this.#inputs++, { passive: true });
    }
    this.list.element.addEventListener('keydown', (event) => event.key === 'End' && event.defaultPrevented && this.#goToEnd());
  }

  get rows() {
    return (this.search ?? this.tree)?.rows ?? [];
  }

  /** @param {KeyTree | null} tree */
  setTree(tree) {
    [this.tree, this.search, this.#details] = [tree, null, tree && new RowDetails(tree)];
    this.list.draw();
  }

  /** Scrolls to a node, if it has a row. @param {KeyNode | null} node */
  activate(node) {
    const index = this.rows.findIndex((row) => row.node === node && !row.isMore);
    if (index >= 0) {
      this.list.activate(index);
    }
  }

  /** Reads pages until the last row is no placeholder. */
  async #goToEnd() {
    const [inputs, source] = [this.#inputs, this.search ?? this.tree];
    for (let last = this.rows.at(-1); source && last?.isMore && !last.node.error; last = this.rows.at(-1)) {
      await source.loadMore(last.node, true);
      if (inputs !== this.#inputs || source !== (this.search ?? this.tree)) {
        return;
      }
      this.list.activate(this.rows.length - 1);
    }
  }

  /** @param {number} index */
  #drawRow(index) {
    const { node, isMore } = this.rows[index];
    const level = node.depth + (isMore ? 1 : 0);
    const onclick = (/** @type {MouseEvent} */ event) => this.#click(event, node, isMore);
    const attributes = { role: 'treeitem', 'aria-level': level, onclick };
    const style = { paddingInlineStart: `${Math.min(level - 1, 12) * 14 + 4}px` };
    if (isMore) {
      if (!node.error) {
        (this.search ?? this.tree)?.loadMore(node);
      }
      return h('div', { ...attributes, style, 'aria-selected': 'false' }, h('span', { class: 'twist' }),
        h('span', { class: node.error ? 'problem' : 'unknown' }, node.error ? explain(node.error) : t('loading')));
    }
    this.#details?.request(node);
    const isSelected = node.key === this.selected.key && node.isFolder === this.selected.isFolder;
    const ageMs = performance.now() - node.changedAt;
    return h('div', {
      ...attributes,
      'aria-selected': String(isSelected),
      'aria-expanded': node.isFolder ? String(node.isOpen) : null,
      class: [isSelected && 'chosen', ageMs < highlightMs && 'fresh'],
      style: { ...style, ...(ageMs < highlightMs && { animationDelay: `${-ageMs}ms` }) },
    },
    h('span', { class: ['twist', node.isFolder && (node.isOpen ? 'open' : 'shut')], 'aria-hidden': 'true' }),
    node.name ? keyLabel(node.name, 'name') : h('i', { class: 'name unknown' }, t('emptyName')),
    preview(node.detail),
    node.hasLease && clock());
  }

  /** @param {MouseEvent} event @param {KeyNode} node @param {boolean} isMore */
  #click(event, node, isMore) {
    if (!isMore && node.isFolder && /** @type {Element} */ (event.target).closest('.twist')) {
      this.tree?.setOpen(node, !node.isOpen);
    } else {
      this.#choose(node, isMore);
    }
  }

  /** @param {KeyNode} node @param {boolean} isMore */
  #choose(node, isMore) {
    if (node.isFolder) {
      this.tree?.setOpen(node, true); // For a placeholder, this retries a page that failed.
    }
    if (!isMore) {
      this.onchoose(node);
    }
  }

  /** @param {string} key @param {number} index */
  #press(key, index) {
    if (!this.rows[index]) {
      return false;
    }
    const { node, isMore } = this.rows[index];
    if (key === 'Enter' || key === ' ') {
      this.#choose(node, isMore);
    } else if (isMore || (key !== 'ArrowRight' && key !== 'ArrowLeft')) {
      return false;
    } else if (node.isFolder && node.isOpen === (key === 'ArrowLeft')) {
      this.tree?.setOpen(node, !node.isOpen);
    } else if (key === 'ArrowLeft') {
      this.activate(node.parent);
    } else if (node.isFolder) {
      this.list.activate(index + 1);
    }
    return true;
  }
}
