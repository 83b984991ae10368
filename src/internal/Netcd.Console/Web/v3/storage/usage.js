// Measures what fills a prefix, by the folders and keys directly below it.
import { intersect, prefixRange } from '../../api/bytes.js';
import { readPage } from '../../api/v3/kv.js';
import { readHistory } from '../../api/v3/watch.js';

/** @import { Bytes, KeyRange } from '../../api/bytes.js' */
/** @import { KeyValue } from '../../api/v3/kv.js' */

/**
 * @typedef {object} Usage Bytes are those of keys and values. Old revisions are replaced values and tombstones that are not compacted.
 * @property {number} keys
 * @property {number} bytes
 * @property {number} oldRevisions
 * @property {number} oldBytes
 */

/** The API limits a page only by keys, so the limit follows the size of the last page's values. */
const [pageBytes, firstPageKeys, pageKeysMax] = [4_000_000, 16, 4000];

/** Beyond this, the smaller half of the groups is dropped. They still count in the total. */
const groupsMax = 50_000;

/** @returns {Usage} */
const noUsage = () => ({ keys: 0, bytes: 0, oldRevisions: 0, oldBytes: 0 });

const sizeOf = (/** @type {KeyValue} */ { key, value }) => key.length + value.length;

export class UsageScan {
  total = noUsage();
  /** @type {Map<Bytes, Usage>} By folder or key. */
  #groups = new Map();
  /** Whether small groups were dropped, so that they may be missing or too low. */
  isApproximate = false;

  /** @param {KeyRange[]} scope @param {Bytes} prefix */
  constructor(scope, prefix) {
    this.ranges = intersect(scope, prefixRange(prefix));
    this.prefix = prefix;
  }

  get groupCount() {
    return this.#groups.size;
  }

  /** @param {number} count */
  largest(count) {
    return [...this.#groups].sort(([, one], [, other]) => other.bytes + other.oldBytes - one.bytes - one.oldBytes).slice(0, count);
  }

  /** Reads all values at one revision, then their history. @param {boolean} withHistory @param {AbortSignal} signal */
  async run(withHistory, signal, onprogress = () => {}) {
    const { from: first, end } = prefixRange(this.prefix);
    let [limit, revision] = [firstPageKeys, 0];
    for (let /** @type {Bytes | null} */ from = first; from !== null;) {
      const page = await readPage(this.ranges, { from, end }, { limit, revision, signal });
      const before = this.total.bytes;
      page.kvs.forEach((kv) => this.#add(kv, 'keys', 'bytes'));
      limit = Math.max(1, Math.min(limit * 4, pageKeysMax, Math.floor((limit * pageBytes) / (this.total.bytes - before + 1))));
      [from, revision] = [page.next, page.revision];
      onprogress();
    }
    for (const range of withHistory ? this.ranges : []) {
      for await (const events of readHistory(range, revision, signal)) {
        for (const { isDelete, kv, previous } of events) {
          [previous, isDelete ? kv : null].forEach((old) => old && this.#add(old, 'oldRevisions', 'oldBytes'));
        }
        onprogress();
      }
    }
  }

  /** @param {KeyValue} kv @param {keyof Usage} count @param {keyof Usage} bytes */
  #add(kv, count, bytes) {
    const slash = kv.key.indexOf('/', this.prefix.length || 1); // At the top, a leading slash does not make a group of all keys.
    const name = slash < 0 ? kv.key : kv.key.slice(0, slash + 1);
    if (!this.#groups.has(name) && this.#groups.size === groupsMax) {
      this.#groups = new Map(this.largest(groupsMax / 2));
      this.isApproximate = true;
    }
    const group = this.#groups.get(name) ?? noUsage();
    this.#groups.set(name, group);
    for (const usage of [group, this.total]) {
      usage[count]++;
      usage[bytes] += sizeOf(kv);
    }
  }
}
