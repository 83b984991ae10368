// The keys as a tree by `/`. A folder is read in pages on demand, and each page skips the content of the subfolder that it ends in.
import { firstKey, prefixEnd } from '../../api/bytes.js';
import { readPage } from '../../api/v3/kv.js';
import { summarize } from '../../values/value-text.js';

/** @import { Bytes, KeyRange } from '../../api/bytes.js' */
/** @import { WatchEvent } from '../../api/v3/watch.js' */

/** A row is a node, or the placeholder for the part of a folder that is not read yet. @typedef {{ node: KeyNode, isMore: boolean }} Row */

const pageSize = 200;

/** The size of a page on the way to the end of a folder. */
const longPageSize = 5000;

/** A page may add only one subfolder. Reading on to this many rows saves waiting for a frame between the pages. */
const rowsPerLoad = 12;

/** On the way to a key that the address names, the pages get long after so many loads of one folder. */
const shortLoadsMax = 5;

/** A key, or a folder: a prefix that ends in `/`. A key and a folder may have the same name. */
export class KeyNode {
  /** @type {KeyNode[]} In key order. */
  children = [];
  depth = 0;
  isOpen = false;
  /** @type {Promise<void> | null} */
  loading = null;
  /** @type {WatchEvent[]} The events that arrived while a page was being read. */
  buffered = [];
  /** @type {unknown} */
  error = null;
  /** The number of keys of a folder, or the summary of a value. */
  detail = '';
  isDetailStale = true;
  detailReadAt = -Infinity;
  hasLease = false;
  changedAt = -Infinity;

  /** @param {KeyNode | null} parent @param {Bytes} key @param {boolean} isFolder */
  constructor(parent, key, isFolder) {
    this.parent = parent;
    this.key = key;
    this.isFolder = isFolder;
    this.depth = parent ? parent.depth + 1 : 0;
    /** @type {Bytes | null} Where the next page starts; null once all children are read. */
    this.next = isFolder ? key || firstKey : null;
  }

  /** @returns {Bytes} */
  get name() {
    return this.key.slice(this.parent?.key.length);
  }

  /** Returns the index of a child, or where it belongs. @param {Bytes} key */
  indexOf(key) {
    let [low, high] = [0, this.children.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      [low, high] = this.children[middle].key < key ? [middle + 1, high] : [low, middle];
    }
    return low;
  }

  /** Returns the child that is or contains a key. @param {Bytes} key @param {boolean} shouldCreate @returns {KeyNode | null} */
  childFor(key, shouldCreate) {
    const slash = key.indexOf('/', this.key.length);
    const childKey = slash < 0 ? key : key.slice(0, slash + 1);
    const index = this.indexOf(childKey);
    if (this.children[index]?.key !== childKey) {
      if (!shouldCreate) {
        return null;
      }
      this.children.splice(index, 0, new KeyNode(this, childKey, slash >= 0));
    }
    return this.children[index];
  }
}

export class KeyTree {
  root = new KeyNode(null, '', true);
  /** The number of pages being read. */
  pendingPages = 0;
  /** @type {Row[] | null} */
  #rows = null;

  /** @param {KeyRange[]} scope @param {number} revision 0 for the current one @param {() => void} onchange */
  constructor(scope, revision, onchange) {
    this.scope = scope;
    this.revision = revision;
    this.onchange = onchange;
  }

  get rows() {
    return this.#rows ??= this.#collect(this.root, []);
  }

  /** @param {KeyNode} folder @param {boolean} isOpen */
  setOpen(folder, isOpen) {
    folder.isOpen = isOpen;
    folder.error = null;
    this.#invalidate();
  }

  /** Reads the next rows of a folder. A failure stays with the folder until it is opened again. @param {KeyNode} folder */
  loadMore(folder, isToEnd = false) {
    return folder.loading ??= this.#readRows(folder, isToEnd ? longPageSize : pageSize).catch((error) => {
      folder.error = error;
    }).finally(() => {
      [folder.loading, folder.buffered] = [null, []];
      this.pendingPages--;
      this.#invalidate();
    });
  }

  /**
   * Opens the folders down to a key or folder. Returns null if it does not exist.
   * @param {Bytes} key @param {boolean} isFolder @param {() => boolean} isWanted @returns {Promise<KeyNode | null>}
   */
  async reveal(key, isFolder, isWanted) {
    /** @type {KeyNode | null} */
    let node = this.root;
    while (node?.isFolder) {
      this.setOpen(node, true);
      if (isFolder && node.key === key) {
        break;
      }
      for (let loads = 0; isWanted() && !node.error && !node.childFor(key, false) && !isRead(node, key); loads++) {
        await this.loadMore(node, loads >= shortLoadsMax);
      }
      node = node.childFor(key, false);
    }
    return node;
  }

  /** Opens the folders of a store whose keys all share a prefix, such as `/registry/`. */
  async openSingleFolders() {
    for (let folder = this.root; folder?.isFolder; [folder] = folder.children) {
      this.setOpen(folder, true);
      await this.loadMore(folder);
      if (folder.children.length !== 1) {
        return;
      }
    }
  }

  /** Applies a change to the parts of the tree that are read. @param {WatchEvent} event */
  apply(event, folder = this.root) {
    const { isDelete, kv } = event;
    if (folder.loading) {
      folder.buffered.push(event);
    }
    const child = folder.childFor(kv.key, !isDelete && isRead(folder, kv.key));
    if (!child) {
      return;
    }
    child.changedAt = child.isOpen ? child.changedAt : performance.now();
    if (child.isFolder) {
      child.isDetailStale ||= isDelete || kv.version === 1;
      this.apply(event, child);
    } else if (isDelete) {
      this.remove(child);
    } else {
      [child.detail, child.isDetailStale, child.hasLease] = [summarize(kv.value), false, kv.lease !== null];
    }
    this.#invalidate();
  }

  /** @param {KeyNode} node */
  remove(node) {
    const index = node.parent?.indexOf(node.key) ?? -1;
    if (node.parent?.children[index] === node) {
      node.parent.children.splice(index, 1);
      this.#invalidate();
    }
  }

  /** @param {KeyNode} folder @param {number} limit */
  async #readRows(folder, limit) {
    this.pendingPages++;
    for (const wanted = folder.children.length + rowsPerLoad; folder.next !== null && folder.children.length < wanted;) {
      await this.#readPage(folder, limit);
    }
  }

  /** @param {KeyNode} folder @param {number} limit */
  async #readPage(folder, limit) {
    folder.buffered = [];
    const end = prefixEnd(folder.key);
    const options = { limit, revision: this.revision, keysOnly: true };
    const page = await readPage(this.scope, { from: folder.next ?? end, end }, options);
    let { next } = page;
    for (const kv of page.kvs) {
      const child = /** @type {KeyNode} */ (folder.childFor(kv.key, true));
      child.hasLease = !child.isFolder && kv.lease !== null;
      if (child.isFolder && next?.startsWith(child.key)) {
        next = prefixEnd(child.key);
      }
    }
    folder.next = next !== null && next < end ? next : null;
    folder.buffered.filter(({ kv }) => kv.modRevision > page.revision).forEach((event) => this.apply(event, folder));
  }

  #invalidate() {
    this.#rows = null;
    this.onchange();
  }

  /** @param {KeyNode} folder @param {Row[]} rows */
  #collect(folder, rows) {
    for (const node of folder.children) {
      rows.push({ node, isMore: false });
      if (node.isOpen) {
        this.#collect(node, rows);
      }
    }
    if (folder.next !== null) {
      rows.push({ node: folder, isMore: true });
    }
    return rows;
  }
}

/** Whether the pages of a folder have passed a key. @param {KeyNode} folder @param {Bytes} key */
const isRead = (folder, key) => folder.next === null || key < folder.next;
