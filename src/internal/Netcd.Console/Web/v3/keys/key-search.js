// Finds the keys that contain a text. The API cannot search, so this scans key names in pages, for as long as the list wants more.
import { findsIn, parseKey, prefixRange } from '../../api/bytes.js';
import { readPage } from '../../api/v3/kv.js';
import { KeyNode } from './key-tree.js';

/** @import { Bytes, KeyRange } from '../../api/bytes.js' */
/** @import { WatchEvent } from '../../api/v3/watch.js' */
/** @import { Row } from './key-tree.js' */

const pageSize = 5000;

export class KeySearch {
  /** Has the matches as its children, each with its whole key as the name. */
  root = new KeyNode(null, '', true);
  scannedKeys = 0;
  /** @type {Row[]} */
  rows = [{ node: this.root, isMore: true }];
  /** @type {KeyRange[]} */
  #remaining;
  /** @type {Map<Bytes, KeyNode>} */
  #matches = new Map();

  /** @param {KeyRange[]} scope @param {number} revision @param {string} text @param {() => void} onchange */
  constructor(scope, revision, text, onchange) {
    this.scope = scope;
    this.revision = revision;
    this.key = parseKey(text.trim());
    this.isMatch = findsIn(text);
    this.onchange = onchange;
    // Start with the keys that begin with the text: they need no scan.
    const [all, prefix] = [prefixRange(''), prefixRange(this.key)];
    this.#remaining = [prefix, { from: all.from, end: prefix.from }, { from: prefix.end, end: all.end }];
  }

  get isComplete() {
    return this.#remaining.length === 0;
  }

  /** Whether no key has the text as its whole name. It would be the first of the first page. */
  get lacksKey() {
    return (this.isComplete || this.scannedKeys > 0) && !this.#matches.has(this.key);
  }

  /** Scans the next page. */
  loadMore() {
    return this.root.loading ??= this.#scanPage().catch((error) => { this.root.error = error; }).finally(() => {
      this.root.loading = null;
      this.onchange();
    });
  }

  /** Applies a change to the ranges that are scanned. New matches go to the end. @param {WatchEvent} event */
  apply(event) {
    const { isDelete, kv } = event;
    if (!this.isMatch(kv.key)) {
      return;
    }
    if (this.root.loading) {
      this.root.buffered.push(event);
    }
    const node = this.#matches.get(kv.key);
    if (node && isDelete) {
      this.#matches.delete(kv.key);
      const index = this.root.children.indexOf(node);
      this.root.children.splice(index, 1);
      this.rows.splice(index, 1);
    } else if (!isDelete && !this.#remaining.some(({ from, end }) => from <= kv.key && kv.key < end)) {
      Object.assign(node ?? this.#add(kv.key), { hasLease: kv.lease !== null, isDetailStale: true, changedAt: performance.now() });
    }
    this.onchange();
  }

  /** @param {Bytes} key */
  #add(key) {
    const node = new KeyNode(this.root, key, false);
    this.#matches.set(key, node);
    this.rows.splice(this.root.children.length, 0, { node, isMore: false });
    this.root.children.push(node);
    return node;
  }

  async #scanPage() {
    const [range] = this.#remaining;
    this.root.buffered = [];
    const { kvs, next, revision } = await readPage(this.scope, range, { limit: pageSize, revision: this.revision, keysOnly: true });
    this.#remaining.splice(0, 1, ...(next === null ? [] : [{ from: next, end: range.end }]));
    this.scannedKeys += kvs.length;
    for (const kv of kvs.filter(({ key }) => this.isMatch(key))) {
      this.#add(kv.key).hasLease = kv.lease !== null;
    }
    if (this.isComplete) {
      this.rows.pop();
    }
    this.root.buffered.filter(({ kv }) => kv.modRevision > revision).forEach((event) => this.apply(event));
  }
}
