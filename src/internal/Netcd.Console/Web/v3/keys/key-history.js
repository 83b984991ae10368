// Lists the revisions of a key, newest first, each with its diff. Each one is a read just before the next one's mod revision.
import { isV3Error } from '../../api/v3/gateway.js';
import { get } from '../../api/v3/kv.js';
import { addressOf } from '../address.js';
import { button, explain, fill, h, hint, preview, t } from '../ui.js';
import { diffTable } from '../values/diff.js';
import { summarize } from '../values/value-text.js';
import { restoreButton } from './restore-dialog.js';

/** @import { KeyValue } from '../../api/v3/kv.js' */

const pageSize = 10;

/** Bounds the list of a key that changes all the time. */
const prependedMax = 100;

export class KeyHistory {
  #list = h('ol', { class: 'history' });
  #footer = h('div');
  #prepended = 0;
  #newest;
  element = h('div', { class: 'stack revisions' }, this.#list, this.#footer);

  /** @param {KeyValue} kv */
  constructor(kv) {
    this.#newest = kv;
    this.#loadFrom(kv);
  }

  /** Adds a new version. Returns false if the list must be read again instead. @param {KeyValue} kv */
  tryPrepend(kv) {
    const newest = this.#newest;
    if (kv.createRevision !== newest.createRevision || kv.version !== newest.version + 1 || ++this.#prepended > prependedMax) {
      return false;
    }
    this.#list.prepend(entry(kv, newest, false));
    this.#newest = kv;
    return true;
  }

  /** @param {KeyValue} first */
  async #loadFrom(first) {
    fill(this.#footer, hint(t('loading')));
    let kv = first;
    try {
      for (let count = 0; count < pageSize; count++) {
        const previous = await readPrevious(kv);
        this.#list.append(entry(kv, previous, this.#list.childElementCount === 0));
        if (!previous) {
          fill(this.#footer, kv.version > 1 && hint(t('olderCompacted', { n: kv.version - 1 })));
          return;
        }
        kv = previous;
      }
      fill(this.#footer);
    } catch (error) {
      fill(this.#footer, h('p', { class: 'problem', role: 'alert' }, explain(error)));
    }
    this.#footer.append(button(t('olderRevisions'), () => this.#loadFrom(kv)));
  }
}

/** Returns null for the first version, and if the previous one is compacted. @param {KeyValue} kv */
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
