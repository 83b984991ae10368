// Shows a prefix: how many keys it has, and what can be done with them. For an empty store, shows how to begin.
import { user } from '../../api/client.js';
import { isAllKeys } from '../../api/v3/bytes.js';
import { countKeys } from '../../api/v3/kv.js';
import { isPressed } from '../../parts/press.js';
import { addressOf } from '../address.js';
import { button, facts, fill, h, hint, number, problem, refill, t } from '../ui.js';
import { backToTree, breadcrumbs } from './breadcrumbs.js';
import { askToCreate, askToDeletePrefix } from './key-dialogs.js';
import { askToCopy, askToExport, askToImport, askToRename } from './subtree-dialogs.js';
import { askToUndo } from './undo-dialog.js';

/** @import { Bytes, KeyRange } from '../../api/v3/bytes.js' */
/** @import { WatchEvent } from '../../api/v3/watch.js' */
/** @import { Page } from '../ui.js' */

const refreshDelayMs = 500;

export class PrefixPane {
  #timer = 0;

  /** @param {Page} page @param {HTMLElement} element @param {KeyRange[]} scope @param {Bytes} prefix @param {number} revision */
  constructor(page, element, scope, prefix, revision) {
    this.page = page;
    this.element = element;
    this.scope = scope;
    this.prefix = prefix;
    this.revision = revision;
    this.#refresh();
  }

  /** @param {WatchEvent} event */
  onevent({ kv }) {
    if (kv.key.startsWith(this.prefix)) {
      this.#timer ||= setTimeout(() => this.#refresh(), refreshDelayMs);
    }
  }

  draw() {}

  close() {
    clearTimeout(this.#timer);
  }

  async #refresh() {
    this.#timer = 0;
    const { page, element, scope, prefix, revision } = this;
    const head = [prefix !== '' && backToTree(revision), breadcrumbs('keys', prefix, revision)];
    const source = { scope, key: prefix, isFolder: true, revision };
    try {
      const counted = await countKeys(scope, prefix, revision);
      if (isPressed(element)) {
        this.#timer ||= setTimeout(() => this.#refresh(), refreshDelayMs); // A redraw would lose the click.
        return;
      }
      refill(element, head,
        scope.length > 0 && facts([[t('keys'), number(counted.count)], [t('revision'), number(counted.revision)]]),
        revision !== 0 && counted.count > 0 && h('div', { class: 'actions' },
          button(t('export'), () => askToExport(source), 'needs-voter'),
          button(t('putBack'), () => askToUndo(scope, prefix, revision), 'writes')),
        revision === 0 && h('div', { class: 'actions' },
          button(t('createTitle'), () => askToCreate(prefix), 'primary writes'),
          button(t('import'), () => askToImport(prefix), 'writes'),
          counted.count > 0 && button(t('export'), () => askToExport(source), 'needs-voter'),
          prefix !== '' && counted.count > 0 && button(t('copy'), () => askToCopy(source), 'writes'),
          prefix !== '' && counted.count > 0 && button(t('rename'), () => askToRename(source), 'writes'),
          prefix !== '' && counted.count > 0 && button(t('delete'), () => askToDeletePrefix(prefix), 'danger writes'),
          scope.length > 0 && button(t('goBack'), () => askToUndo(scope, prefix, 0), 'writes'),
          counted.count > 0 && h('a', { href: addressOf('storage', { prefix }) }, t('whatFillsIt'))),
        revision === 0 && prefix === '' && counted.count === 0 && this.#howToBegin());
    } catch (error) {
      fill(element, head, problem(page, error));
    }
  }

  #howToBegin() {
    if (!this.scope.some(isAllKeys)) {
      return hint(t('noReadableKeys', { user: user() }));
    }
    return [
      hint(t('v3Empty')),
      h('pre', { class: 'command', tabindex: 0 }, 'ETCDCTL_API=3 netcdctl put /greeting hello'),
      h('p', { class: 'needs-voter' }, h('a', { href: '#/keys/' }, t('lookAtV2'))),
    ];
  }
}
