// Reads what only visible rows need: the number of keys of a folder, and the summary of a value.
import { countKeys, get } from '../../api/v3/kv.js';
import { t } from '../../parts/ui.js';
import { summarize } from '../../values/value-text.js';

/** @import { KeyNode, KeyTree } from './key-tree.js' */

const requestsMax = 3;
const refreshIntervalMs = 1000;

export class RowDetails {
  #requests = 0;
  #timer = 0;

  /** @param {KeyTree} tree */
  constructor(tree) {
    this.tree = tree;
  }

  /** Starts reading a stale detail, unless pages or other details are being read. Those cause another draw. @param {KeyNode} node */
  request(node) {
    if (!node.isDetailStale || this.#requests >= requestsMax || this.tree.pendingPages > 0) {
      return;
    }
    if (performance.now() - node.detailReadAt < refreshIntervalMs) {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(this.tree.onchange, refreshIntervalMs);
      return;
    }
    [node.isDetailStale, node.detailReadAt] = [false, performance.now()];
    this.#requests++;
    this.#read(node).catch(() => { node.detail = '?'; }).finally(() => {
      this.#requests--;
      this.tree.onchange();
    });
  }

  /** @param {KeyNode} node */
  async #read(node) {
    const { scope, revision } = this.tree;
    if (node.isFolder) {
      const { count } = await countKeys(scope, node.key, revision);
      node.detail = t('keyCount', { n: count });
      if (count === 0 && !node.isDetailStale) {
        this.tree.remove(node);
      }
    } else {
      const { changedAt } = node;
      const kv = await get(node.key, revision);
      node.detail = kv && node.changedAt === changedAt ? summarize(kv.value) : node.detail; // An event may have been faster.
    }
  }
}
