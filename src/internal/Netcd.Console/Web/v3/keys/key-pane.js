// Shows one key, now or at a past revision, and follows its changes.
import { formatKey, prefixRange } from '../../api/v3/bytes.js';
import { get } from '../../api/v3/kv.js';
import { formatId } from '../../api/v3/leases.js';
import { isAtLearner } from '../../api/v3/range.js';
import { hasSigns } from '../../parts/element.js';
import { isPressed } from '../../parts/press.js';
import { addressOf } from '../address.js';
import { button, bytes, facts, fill, h, hint, named, notify, number, problem, refill, t } from '../ui.js';
import { identify, isEncrypted } from '../values/kubernetes.js';
import { valueTabs } from '../values/value-tabs.js';
import { asText } from '../values/value-text.js';
import { backToTree, breadcrumbs } from './breadcrumbs.js';
import { askToDelete } from './key-dialogs.js';
import { KeyEditor } from './key-editor.js';
import { KeyHistory } from './key-history.js';
import { restoreButton } from './restore-dialog.js';
import { askToCopy, askToExport, askToRename } from './subtree-dialogs.js';

/** @import { Bytes } from '../../api/v3/bytes.js' */
/** @import { KeyValue } from '../../api/v3/kv.js' */
/** @import { WatchEvent } from '../../api/v3/watch.js' */
/** @import { Page } from '../ui.js' */

export class KeyPane {
  /** @type {KeyValue | null} Null if the key does not exist. */
  #kv = null;
  /** The revision of the last put or delete that is known; 0 for none. */
  #changedAt = 0;
  #isStale = false;
  /** @type {KeyEditor | null} */
  #editor = null;
  /** @type {KeyHistory | null} */
  #history = null;
  /** @type {{ form: string | null }} */
  #tab = { form: null };

  /** @param {Page} page @param {HTMLElement} element @param {Bytes} key @param {number} revision 0 for the current one */
  constructor(page, element, key, revision) {
    this.page = page;
    this.element = element;
    this.key = key;
    this.revision = revision;
    get(key, revision).then((kv) => {
      this.#update(kv, kv?.modRevision ?? 0);
      this.#render();
    }, (error) => fill(element, this.#head(), problem(page, error)));
  }

  get isUnsaved() {
    return this.#editor?.isChanged ?? false;
  }

  /** @param {WatchEvent} event */
  onevent({ isDelete, kv }) {
    if (kv.key === this.key) {
      this.#update(isDelete ? null : kv, kv.modRevision);
    }
  }

  draw() {
    if (!this.#isStale) {
      return;
    }
    if (this.#editor) {
      this.#editor.warnIfChanged(this.#kv);
    } else if (isPressed(this.element)) {
      this.page.drawSoon(); // A redraw would lose the click.
    } else {
      this.#render();
    }
  }

  close() {}

  /** Responses and events arrive in any order, so only a later revision counts. @param {KeyValue | null} kv @param {number} revision */
  #update(kv, revision) {
    if (revision > this.#changedAt) {
      [this.#kv, this.#changedAt, this.#isStale] = [kv, revision, true];
      this.#history = kv && this.#history?.tryPrepend(kv) ? this.#history : null;
    }
  }

  #head() {
    return [backToTree(this.revision), breadcrumbs('keys', this.key, this.revision)];
  }

  #render() {
    this.#isStale = false;
    const kv = this.#kv;
    if (!kv) {
      const before = this.#changedAt - 1;
      fill(this.element, this.#head(),
        h('p', { class: 'problem', role: 'status' }, before > 0 ? t('keyGone') : t('failNotFound', { key: formatKey(this.key) })),
        before > 0 && h('p', null,
          h('a', { href: addressOf('keys', { key: this.key, revision: before }) }, t('viewAt', { revision: before }))));
      return;
    }
    const object = identify(kv.value);
    const source = { scope: [prefixRange('')], key: this.key, isFolder: false, revision: this.revision };
    refill(this.element, this.#head(),
      object && facts([[t('kind'), named(object.kind)], [t('name'), named(object.name)], [t('apiVersion'), named(object.apiVersion)]]),
      facts([
        [t('size'), bytes(kv.value.length)],
        [t('version'), number(kv.version)],
        [t('modRevision'), number(kv.modRevision)],
        [t('createRevision'), number(kv.createRevision)],
        kv.lease && [t('lease'), isAtLearner() ? formatId(kv.lease)
          : h('a', { href: addressOf('leases', { lease: formatId(kv.lease) }) }, formatId(kv.lease))],
      ]),
      this.revision !== 0 && h('div', { class: 'actions' }, restoreButton(kv)),
      this.revision === 0 && h('div', { class: 'actions' },
        button(t('edit'), () => this.#edit(kv), 'primary writes'),
        button(t('copy'), () => askToCopy(source), 'writes'),
        button(t('rename'), () => askToRename(source), 'writes'),
        button(t('export'), () => askToExport(source), 'needs-voter'),
        button(t('delete'), () => askToDelete(kv), 'danger writes')),
      isEncrypted(kv.value) && hint(t('encryptedObject')),
      hasSigns(asText(kv.value)?.replaceAll('\r\n', '\n') ?? '') && hint(t('hasSigns')),
      valueTabs(kv, this.#tab, () => (this.#history ??= new KeyHistory(this.#kv ?? kv)).element));
  }

  /** @param {KeyValue} kv */
  #edit(kv) {
    this.#editor = new KeyEditor(kv, (current, isSaved) => {
      this.#editor = null;
      this.#update(current, current?.modRevision ?? 0);
      this.#render();
      /** @type {HTMLElement | null} */ (this.element.querySelector('.actions .primary'))?.focus();
      if (isSaved) {
        notify(t('saved', { key: formatKey(this.key) }));
      }
    });
    fill(this.element, this.#head(), this.#editor.element);
    this.#editor.value.input.focus();
  }
}
