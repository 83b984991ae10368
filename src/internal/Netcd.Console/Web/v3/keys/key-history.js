// Lists the revisions of a key, newest first, each with its diff. Each one is a read just before the next one's mod revision.
import { isV3Error } from '../../api/v3/gateway.js';
import { get } from '../../api/v3/kv.js';
import { readHeader } from '../../api/v3/range.js';
import { readHistory } from '../../api/v3/watch.js';
import { whole } from '../../parts/update.js';
import { addressOf } from '../address.js';
import { button, explain, fill, h, hint, preview, t } from '../../parts/ui.js';
import { diffTable } from '../../values/diff.js';
import { summarize } from '../../values/value-text.js';
import { restoreButton } from './restore-dialog.js';

/** @import { Bytes } from '../../api/bytes.js' */
/** @import { KeyValue } from '../../api/v3/kv.js' */
/** @import { Page } from '../../parts/ui.js' */

const pageSize = 10;

/** Bounds the list of a key that changes all the time. */
const prependedMax = 100;

export class KeyHistory {
  #list = h('ol', { class: 'history' });
  #footer = h('div');
  #prepended = 0;
  #newest;
  element = whole(h('div', { class: 'stack revisions' }, this.#list, this.#footer));

  /**
   * @param {Page} page @param {Bytes} key @param {KeyValue | null} kv null if the key does not exist
   * @param {number} deletedAt the revision of its deletion; 0 if that is unknown @param {number} revision 0 for the current one
   */
  constructor(page, key, kv, deletedAt, revision) {
    this.page = page;
    this.key = key;
    this.#newest = kv;
    if (kv || deletedAt) {
      this.#run(() => (kv ? this.#listFrom(kv) : this.#listDeletion(deletedAt)));
    } else {
      this.#offerEarlier(revision);
    }
  }

  /** Adds a new version. Returns false if the list must be read again instead. @param {KeyValue} kv */
  tryPrepend(kv) {
    const newest = this.#newest;
    if (kv.createRevision !== newest?.createRevision || kv.version !== newest.version + 1 || ++this.#prepended > prependedMax) {
      return false;
    }
    this.#list.prepend(entry(kv, newest, false));
    this.#newest = kv;
    return true;
  }

  /** Adds to the list, and offers another try if that fails. @param {() => Promise<void>} load */
  async #run(load) {
    fill(this.#footer, hint(t('loading')));
    await load().catch((error) =>
      fill(this.#footer, h('p', { class: 'problem', role: 'alert' }, explain(error)), button(t('tryAgain'), () => this.#run(load))));
  }

  /** @param {KeyValue} first */
  async #listFrom(first) {
    const versions = [first];
    for (let previous; versions.length <= pageSize && (previous = await readPrevious(versions[versions.length - 1]));) {
      versions.push(previous);
    }
    const isFirst = !this.#list.querySelector('details');
    this.#list.append(...versions.slice(0, pageSize).map((kv, index) => entry(kv, versions[index + 1] ?? null, isFirst && index === 0)));
    const oldest = versions[versions.length - 1];
    if (versions.length > pageSize) {
      fill(this.#footer, button(t('olderRevisions'), () => this.#run(() => this.#listFrom(oldest))));
    } else if (oldest.version > 1) {
      fill(this.#footer, hint(t('olderCompacted', { n: oldest.version - 1 })));
    } else {
      this.#offerEarlier(oldest.modRevision);
    }
  }

  /** The search reads all revisions since the last compaction, so it waits for a click. @param {number} before 0 for now */
  #offerEarlier(before) {
    const search = async () => this.#listDeletion(await this.#findDeletion(before));
    fill(this.#footer, button(t('findEarlier'), () => this.#run(search), 'needs-voter'));
  }

  /** @param {number} revision 0 if there is none */
  async #listDeletion(revision) {
    const kv = revision ? await readPrevious({ key: this.key, version: Infinity, modRevision: revision }) : null;
    if (revision) {
      this.#list.append(h('li', { class: 'action-delete' },
        h('strong', null, t('revisionNumber', { revision })), ' ', h('span', { class: 'tag' }, t('action_delete'))));
    }
    await (kv ? this.#listFrom(kv) : fill(this.#footer, hint(t(this.page.status.cluster?.isNetcd ? 'noEarlier' : 'noEarlierAtEtcd'))));
  }

  /**
   * An old watch would make an etcd member load all values, so there only the changes that this page has seen count.
   * @param {number} before
   */
  async #findDeletion(before) {
    const range = { from: this.key, end: `${this.key}\0` };
    const last = before || Number((await readHeader(range)).revision);
    const changes = this.page.v3.log.lines.flatMap(({ change }) => change ?? []);
    let found = changes.filter(({ key, action, revision }) => key === this.key && action === 'delete' && revision <= last).at(-1)?.revision;
    for await (const events of !found && this.page.status.cluster?.isNetcd ? readHistory(range, last, new AbortController().signal) : []) {
      found = events.filter(({ isDelete }) => isDelete).at(-1)?.kv.modRevision ?? found;
    }
    return found ?? 0;
  }
}

/**
 * Returns null for the first version, and if the previous one is compacted.
 * @param {Pick<KeyValue, 'key' | 'version' | 'modRevision'>} kv
 */
async function readPrevious({ key, version, modRevision }) {
  try {
    return version > 1 ? await get(key, modRevision - 1) : null;
  } catch (error) {
    if (isV3Error(error, 'compacted')) {
      return null;
    }
    throw error;
  }
}

/** Computes the diff when the entry is opened. @param {KeyValue} kv @param {KeyValue | null} previous @param {boolean} isOpen */
function entry(kv, previous, isOpen) {
  const title = (/** @type {KeyValue} */ { modRevision }) => t('revisionNumber', { revision: modRevision });
  const body = h('div', { class: 'stack' });
  const ontoggle = () => body.hasChildNodes() || fill(body,
    previous && diffTable([title(previous), title(kv)], previous.value, kv.value),
    h('div', { class: 'actions' },
      restoreButton(kv),
      h('a', { href: addressOf('keys', { key: kv.key, revision: kv.modRevision }) }, t('viewAt', { revision: kv.modRevision }))));
  return h('li', null, h('details', { open: isOpen, ontoggle },
    h('summary', null, h('strong', null, title(kv)), ' ',
      h('span', { class: 'tag' }, kv.version === 1 ? t('action_create') : t('versionNumber', { n: kv.version })), ' ',
      preview(summarize(kv.value))),
    body));
}
