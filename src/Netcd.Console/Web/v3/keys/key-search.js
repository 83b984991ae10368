// Finds the keys that contain a text. The API cannot search, so this scans key names in pages, for as long as the list wants more.
import { prefixRange } from '../../api/v3/bytes.js';
import { readPage } from '../../api/v3/kv.js';
import { KeyNode } from './key-tree.js';

/** @import { Bytes, KeyRange } from '../../api/v3/bytes.js' */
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

  /** @param {KeyRange[]} scope @param {number} revision @param {Bytes} text @param {() => void} onchange */
  constructor(scope, revision, text, onchange) {
    this.scope = scope;
    this.revision = revision;
    this.text = text;
    this.onchange = onchange;
    // Start with the keys that begin with the text: they need no scan.
    const [all, prefix] = [prefixRange(''), prefixRange(text)];
    this.#remaining = [prefix, { from: all.from, end: prefix.from }, { from: prefix.end, end: all.end }];
  }

  get isComplete() {
    return this.#remaining.length === 0;
  }

  /** Scans the next page. */
  loadMore() {
    return this.root.loading ??= this.#scanPage().catch((error) => { this.root.error = error; }).finally(() => {
      this.root.loading = null;
      this.onchange();
    });
  }

  async #scanPage() {
    const [range] = this.#remaining;
    const { kvs, next } = await readPage(this.scope, range, { limit: pageSize, revision: this.revision, keysOnly: true });
    this.#remaining.splice(0, 1, ...(next === null ? [] : [{ from: next, end: range.end }]));
    this.scannedKeys += kvs.length;
    this.rows.pop();
    for (const kv of kvs.filter(({ key }) => key.includes(this.text))) {
      const node = Object.assign(new KeyNode(this.root, kv.key, false), { hasLease: kv.lease !== null });
      this.root.children.push(node);
      this.rows.push({ node, isMore: false });
    }
    if (!this.isComplete) {
      this.rows.push({ node: this.root, isMore: true });
    }
  }
}
