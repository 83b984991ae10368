// One key: its value, its indexes and time to live, what happened to it, and what can be done with it.
import { encodeUtf8 } from '../api/bytes.js';
import { Refusal } from '../api/client.js';
import { readIfThere, write } from '../api/keys.js';
import { askToCreate, keyActions, ttlInput } from '../editing/key-dialogs.js';
import { KeyEditor } from '../editing/key-editor.js';
import { asFolder } from '../editing/key-store.js';
import { askToExport } from '../editing/transfer-dialogs.js';
import { addressOf, secondsUntil, v2Store, versionOf } from '../editing/v2-store.js';
import { ask, field, tell } from '../parts/dialog.js';
import { h, hasSigns, named, preview, readable } from '../parts/element.js';
import { button, countdown, facts, hint, problem } from '../parts/ui.js';
import { update } from '../parts/update.js';
import { bytes, number, t, time } from '../parts/words.js';
import { ValueTabs } from '../values/value-tabs.js';
import { isRemoval } from './tree.js';
import { hasLostBytes } from './value-forms.js';

/** Of a larger directory the rest is in the tree alone. */
const childrenShownMax = 100;

export class KeyPane {
  constructor(page) {
    this.page = page;
    this.element = h('div', { class: 'pane' });
  }

  /** Whether there is text that nobody has saved. */
  get isUnsaved() {
    return this.editor?.isChanged ?? false;
  }

  /** @param node that of the tree; null if there is no such key */
  async show(path, node) {
    const tabs = path === this.path ? this.tabs : new ValueTabs(() => this.history());
    Object.assign(this, { path, node, tabs, editor: null, stored: null, latest: null, hasFailed: false, isOutdated: false });
    await (node && !node.isDirectory ? this.read() : this.render());
  }

  /** Takes another key's page away, until `show` follows. */
  wait(path) {
    if (path !== this.path && !this.hasFailed) {
      Object.assign(this, { path: null, editor: null, isOutdated: false });
      update(this.element, hint(t('loading')));
    }
  }

  fail(failure) {
    Object.assign(this, { path: null, editor: null, hasFailed: true, isOutdated: false });
    update(this.element, this.back(), problem(failure));
  }

  /** An event that comes meanwhile is at least as new. */
  async read() {
    const { path, latest } = this;
    const stored = await readIfThere(this.node?.isDirectory ? asFolder(path) : path);
    if (this.path === path && (this.latest === latest || stored?.modifiedIndex > this.latest?.node.modifiedIndex)) {
      Object.assign(this, { stored, isOutdated: true });
      this.draw();
    }
  }

  /** A client that renews a TTL causes no event, and the feeds do not cover all keys. */
  async refresh() {
    const { path, node, stored } = this;
    if (path && (node?.isDirectory ? node.expires > 0 : stored?.expiration || !this.page.isFollowed(path))) {
      await this.reload();
    }
  }

  /** A member that does not respond has a banner. */
  async reload() {
    this.isOutdated = Boolean(this.path);
    if (this.path && (!this.node?.isDirectory || this.node.expires > 0 || this.node.isForbidden)) {
      await this.read().catch((failure) => failure.isLogin && !this.editor && this.fail(failure));
    }
  }

  /** Remembers what an event means for this key; a key may change more often than it can be drawn. */
  onevent(event) {
    const { action, node } = event;
    if (this.path && (node.key === this.path || (isRemoval(action) && this.path.startsWith(`${node.key}/`)))) {
      if (!(node.modifiedIndex < this.stored?.modifiedIndex)) {
        Object.assign(this, { latest: event, stored: isRemoval(action) ? null : node, isOutdated: true });
      }
    } else if (this.path && node.key.startsWith(asFolder(this.path)) && !this.stored?.value) {
      this.isOutdated = true;
    }
  }

  /** Shows what has changed since the last time. */
  draw() {
    if (this.isOutdated && this.editor) {
      this.editor.warnIfChanged(this.stored && versionOf(this.stored));
    } else if (this.isOutdated) {
      this.render();
    }
    this.isOutdated = false;
  }

  render() {
    const { path, stored, latest } = this;
    const node = this.node = this.page.tree.find(path);
    if (stored?.dir && stored.key) {
      node?.take(stored);
    }
    update(this.element, this.back(), this.head(), stored && !stored.dir ? this.ofKey() : node?.isDirectory ? this.ofDirectory() : [
      latest ? h('p', { class: 'problem', role: 'status' }, t('keyGone')) : problem(new Refusal(404, { errorCode: 100, cause: path })),
      this.history(),
    ]);
  }

  ofDirectory() {
    const { path, node } = this;
    const isRoot = path === '/';
    const source = { key: asFolder(encodeUtf8(path)), isFolder: true };
    return [
      facts([
        [t('kind'), t('directory')],
        [t('children'), node.children ? number(node.children.length) : t('unknown')],
        node.created && [t('createdIndex'), number(node.created)],
        node.expires > 0 && [t('expires'), countdown(node.expires)],
      ]),
      h('div', { class: 'actions' },
        button(t('new'), () => askToCreate(v2Store, source.key), 'primary writes'),
        isRoot ? button(t('export'), () => askToExport(v2Store, source))
          : [button(t('setTtl'), () => askForTtl(node), 'writes'), keyActions(v2Store, source)]),
      this.childrenOf(node),
      isRoot && node.children?.length === 0 && [
        hint(t('v2Empty')),
        h('pre', { class: 'command', tabindex: 0 }, 'netcdctl set /greeting hello'),
        h('p', null, h('a', { href: '#/v3/keys' }, t('lookAtV3'))),
      ],
      isRoot && hint(t('hiddenHint')),
    ];
  }

  /** The way down where there is no tree beside it. */
  childrenOf({ children, path }) {
    const shown = (children ?? []).slice(0, childrenShownMax);
    return shown.length > 0 && h('div', { class: 'children' },
      h('ul', { class: 'cards' }, shown.map((child) => h('li', { 'data-key': child.name },
        h('a', { href: addressOf(child.path) }, named(child.name), child.isDirectory && '/'), !child.isDirectory && preview(child.preview)))),
      children.length > shown.length && hint(t('moreInTree', { n: children.length - shown.length, key: path })));
  }

  ofKey() {
    const { stored } = this;
    const version = versionOf(stored);
    return [
      facts([
        [t('size'), bytes(version.value.length)],
        [t('modifiedIndex'), number(stored.modifiedIndex)],
        [t('createdIndex'), number(stored.createdIndex)],
        stored.expiration && [t('expires'), countdown(Date.parse(stored.expiration))],
      ]),
      h('div', { class: 'actions' },
        button(t('edit'), () => this.edit(), 'primary writes'), keyActions(v2Store, { key: version.key, isFolder: false })),
      hasLostBytes(stored.value) && hint(t('lostBytes')),
      hasSigns((stored.value ?? '').replace(/\r\n/g, '\n')) && hint(t('hasSigns')),
      this.tabs.show(version),
    ];
  }

  edit() {
    const { stored } = this;
    const ttl = secondsUntil(Date.parse(stored.expiration));
    this.editor = new KeyEditor(v2Store, { ...versionOf(stored), ttl }, async () => {
      await this.read().catch(() => {}); // The feed brings the same.
      if (this.path === stored.key) {
        this.editor = null;
        this.render();
        this.element.querySelector('.actions .primary')?.focus();
      }
    });
    update(this.element, this.head(), this.editor.element);
    this.editor.value.input.focus();
  }

  head() {
    const parts = this.path.split('/').filter(Boolean);
    return h('nav', { class: 'path', 'aria-label': t('path') },
      h('a', { href: '#/keys/' }, t('root')),
      parts.map((part, place) => [
        h('span', { 'aria-hidden': 'true' }, '/'),
        place === parts.length - 1
          ? h('h2', null, named(part))
          : h('a', { href: addressOf(parts.slice(0, place + 1).join('/')) }, named(part)),
      ]),
      parts.length > 0 && navigator.clipboard && button(t('copyPath'), () => navigator.clipboard.writeText(this.path).then(() => tell(t('pathCopied'))), 'quiet'));
  }

  /** On a narrow screen the tree and the key take turns. */
  back() {
    return this.path !== '/' && h('a', { class: 'back', href: '#/keys/' }, '‹ ', t('keys'));
  }

  history() {
    const [own, log] = [encodeUtf8(this.path), this.page.changes];
    const lines = log.lines.filter(({ change }) => change && (change.key === own || (isRemoval(change.action) && own.startsWith(`${change.key}/`))));
    return lines.length === 0
      ? hint(t(log.isComplete ? 'noHistory' : 'noHistoryKept'))
      : h('ol', { class: 'history' }, lines.reverse().map(({ at, change }) => h('li', { 'data-key': change.revision },
        h('time', { datetime: at.toISOString() }, time(at)), ' ',
        h('span', { class: 'tag' }, t(`action_${change.action}`)), ' ', t('atIndex', { index: change.revision }),
        !isRemoval(change.action) && h('pre', { tabindex: 0 }, readable(change.text())))));
  }
}

/** The API would make an empty value of a key that has taken the directory's place, and has no condition against that. */
function askForTtl({ path, created, expires }) {
  const ttl = ttlInput(secondsUntil(expires));
  let isChanged = false;
  ttl.addEventListener('input', () => { isChanged = true; });
  ask({
    title: t('setTtl'),
    action: t('save'),
    body: [h('p', { class: 'key' }, named(path)), field(t('v2Ttl'), ttl, t('directoryTtlHint'))],
    act: async () => {
      if (isChanged) {
        const current = await readIfThere(asFolder(path), { quorum: true });
        if (!current?.dir || current.createdIndex !== (created ?? current.createdIndex)) {
          throw new Error(t('failChanged'));
        }
        await write(asFolder(path), { dir: true, ttl: ttl.value, prevExist: true });
        tell(t('saved', { key: path }));
      }
    },
  });
}
