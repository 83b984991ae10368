// Shows a prefix: how many keys it has, and what can be done with them. For an empty store, shows how to begin.
import { user } from '../../api/client.js';
import { isAllKeys } from '../../api/bytes.js';
import { countKeys } from '../../api/v3/kv.js';
import { askToCreate, keyActions } from '../../editing/key-dialogs.js';
import { askToExport, askToImport } from '../../editing/transfer-dialogs.js';
import { v3Store } from '../../editing/v3-store.js';
import { Report } from '../../parts/report.js';
import { button, facts, fill, h, hint, number, t } from '../../parts/ui.js';
import { addressOf } from '../address.js';
import { backToTree, breadcrumbs } from './breadcrumbs.js';
import { askToUndo } from './undo-dialog.js';

/** @import { Bytes, KeyRange } from '../../api/bytes.js' */
/** @import { WatchEvent } from '../../api/v3/watch.js' */

const refreshDelayMs = 500;

export class PrefixPane {
  #timer = 0;

  /** @param {HTMLElement} element @param {KeyRange[]} scope @param {Bytes} prefix @param {number} revision */
  constructor(element, scope, prefix, revision) {
    this.scope = scope;
    this.prefix = prefix;
    this.revision = revision;
    this.report = new Report(() => this.#read());
    fill(element, prefix !== '' && backToTree(revision), breadcrumbs('keys', prefix, revision), this.report.element);
    this.reload();
  }

  /** @param {WatchEvent} event */
  onevent({ kv }) {
    if (kv.key.startsWith(this.prefix)) {
      this.#timer ||= setTimeout(() => this.reload(), refreshDelayMs);
    }
  }

  draw() {}

  reload() {
    this.#timer = 0;
    return this.report.refresh();
  }

  async refresh() {
    await (this.report.hasFailed && this.reload());
  }

  close() {
    clearTimeout(this.#timer);
  }

  async #read() {
    const { scope, prefix, revision } = this;
    const [store, source] = [v3Store(scope), { key: prefix, isFolder: true, revision }];
    const counted = await countKeys(scope, prefix, revision);
    const exportButton = button(t('export'), () => askToExport(store, source), 'needs-voter');
    return [
      scope.length > 0 && facts([[t('keys'), number(counted.count)], [t('revision'), number(counted.revision)]]),
      h('div', { class: 'actions' }, revision !== 0
        ? counted.count > 0 && [exportButton, button(t('putBack'), () => askToUndo(scope, prefix, revision), 'writes')]
        : [
          button(t('createTitle'), () => askToCreate(store, prefix), 'primary writes'),
          button(t('import'), () => askToImport(store, prefix), 'writes'),
          counted.count > 0 && (prefix === '' ? exportButton : keyActions(store, source)),
          scope.length > 0 && button(t('goBack'), () => askToUndo(scope, prefix, 0), 'writes'),
          counted.count > 0 && h('a', { href: addressOf('storage', { prefix }) }, t('whatFillsIt')),
        ]),
      revision === 0 && prefix === '' && counted.count === 0 && this.#howToBegin(),
    ];
  }

  #howToBegin() {
    if (!this.scope.some(isAllKeys)) {
      return hint(t('noReadableKeys', { user: user() }));
    }
    return [
      hint(t('v3Empty')),
      h('pre', { class: 'command', tabindex: 0 }, 'netcdctl put /greeting hello'),
      h('p', { class: 'needs-voter' }, h('a', { href: '#/keys/' }, t('lookAtV2'))),
    ];
  }
}
