// Shows one key, now or at a past revision, and follows its changes.
import { formatKey } from '../../api/bytes.js';
import { get } from '../../api/v3/kv.js';
import { formatLeaseId } from '../../api/v3/leases.js';
import { isAtLearner } from '../../api/v3/range.js';
import { keyActions } from '../../editing/key-dialogs.js';
import { KeyEditor } from '../../editing/key-editor.js';
import { v3Store } from '../../editing/v3-store.js';
import { hasSigns } from '../../parts/element.js';
import { button, bytes, facts, h, hint, named, number, problem, t } from '../../parts/ui.js';
import { update } from '../../parts/update.js';
import { identify, isEncrypted } from '../../values/kubernetes.js';
import { ValueTabs } from '../../values/value-tabs.js';
import { asText } from '../../values/value-text.js';
import { addressOf } from '../address.js';
import { backToTree, breadcrumbs } from './breadcrumbs.js';
import { KeyHistory } from './key-history.js';
import { restoreButton } from './restore-dialog.js';
import { askToUndo } from './undo-dialog.js';

/** @import { Bytes, KeyRange } from '../../api/bytes.js' */
/** @import { KeyValue } from '../../api/v3/kv.js' */
/** @import { WatchEvent } from '../../api/v3/watch.js' */
/** @import { Page } from '../../parts/ui.js' */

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
  #tabs = new ValueTabs(() => this.#historyElement());
  #hasFailed = false;

  /** @param {Page} page @param {HTMLElement} element @param {KeyRange[]} scope @param {Bytes} key @param {number} revision 0 for now */
  constructor(page, element, scope, key, revision) {
    this.page = page;
    this.element = element;
    this.scope = scope;
    this.key = key;
    this.revision = revision;
    update(element, this.#head(), hint(t('loading')));
    this.reload();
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
    if (this.#isStale) {
      this.#isStale = false;
      if (this.#editor) {
        this.#editor.warnIfChanged(this.#kv);
      } else {
        update(this.element, this.#head(), this.#kv ? this.#describe(this.#kv) : this.#describeAbsence());
      }
    }
  }

  /** Forgets what it knows, which a restore may have outdated. */
  reload() {
    [this.#kv, this.#changedAt, this.#history] = [null, 0, null];
    return this.#read();
  }

  async refresh() {
    await (this.#hasFailed && this.#read());
  }

  close() {}

  async #read() {
    try {
      const kv = await get(this.key, this.revision);
      this.#update(kv, kv?.modRevision ?? 0);
      [this.#hasFailed, this.#isStale] = [false, true];
      this.draw();
    } catch (error) {
      this.#hasFailed = true;
      if (!this.#editor) {
        update(this.element, this.#head(), problem(error));
      }
    }
  }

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

  #historyElement() {
    return (this.#history ??= new KeyHistory(this.page, this.key, this.#kv, this.#kv ? 0 : this.#changedAt, this.revision)).element;
  }

  #describeAbsence() {
    const before = this.#changedAt - 1;
    return [
      h('p', { class: 'problem', role: 'status' }, before > 0 ? t('keyGone') : t('failNotFound', { key: formatKey(this.key) })),
      h('div', { class: 'actions' },
        button(t('goBack'), () => askToUndo(this.scope, this.key, 0), 'writes'),
        before > 0 && h('a', { href: addressOf('keys', { key: this.key, revision: before }) }, t('viewAt', { revision: before }))),
      this.#historyElement(),
    ];
  }

  /** @param {KeyValue} kv */
  #describe(kv) {
    const [object, lease] = [identify(kv.value), kv.lease && formatLeaseId(kv.lease)];
    return [
      object && facts([[t('kind'), named(object.kind)], [t('name'), named(object.name)], [t('apiVersion'), named(object.apiVersion)]]),
      facts([
        [t('size'), bytes(kv.value.length)],
        [t('version'), number(kv.version)],
        [t('modRevision'), number(kv.modRevision)],
        [t('createRevision'), number(kv.createRevision)],
        lease && [t('lease'), isAtLearner() ? lease : h('a', { href: addressOf('leases', { lease }) }, lease)],
      ]),
      h('div', { class: 'actions' }, this.revision !== 0 ? restoreButton(kv) : [
        button(t('edit'), () => this.#edit(kv), 'primary writes'), keyActions(v3Store(this.scope), { key: kv.key, isFolder: false }),
      ]),
      isEncrypted(kv.value) && hint(t('encryptedObject')),
      hasSigns(asText(kv.value)?.replaceAll('\r\n', '\n') ?? '') && hint(t('hasSigns')),
      this.#tabs.show(kv),
    ];
  }

  /** @param {KeyValue} kv */
  #edit(kv) {
    this.#editor = new KeyEditor(v3Store(this.scope), kv, async () => {
      this.#editor = null;
      await this.#read();
      /** @type {HTMLElement | null} */ (this.element.querySelector('.actions .primary'))?.focus();
    });
    update(this.element, this.#head(), this.#editor.element);
    this.#editor.value.input.focus();
  }
}
