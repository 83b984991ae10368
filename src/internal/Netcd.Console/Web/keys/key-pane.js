// One key: its value, its indexes and time to live, what happened to it, and what can be done with it.
import { explain, now, Refusal } from '../api/client.js';
import { read, readIfThere, write } from '../api/keys.js';
import { tell } from '../parts/dialog.js';
import { fill, h, hasSigns, named, preview, refill } from '../parts/element.js';
import { guardJson } from '../parts/json-guard.js';
import { isPressed } from '../parts/press.js';
import { bytes, dateAndTime, duration, number, t, time } from '../parts/words.js';
import { copy, create, erase, exportFrom, ttlField } from './key-dialogs.js';
import { resolve } from './merge-dialog.js';
import { isRemoval } from './tree.js';
import { bestForm, forms, fromEditor, hasLostBytes, indent, isJson, show, toEditor } from './value-forms.js';

/** Of a larger directory the rest is in the tree alone. */
const childrenShownMax = 100;

export class KeyPane {
  /** @param options.onchoose gets the path of another key to show; @param options.ongone told when this one is no more */
  constructor(page, { onchoose, ongone }) {
    Object.assign(this, { page, onchoose, ongone });
    this.element = h('div', { class: 'pane' });
    this.clock = setInterval(() => this.tick(), 1000);
  }

  close() {
    clearInterval(this.clock);
  }

  /** Whether there is text that nobody has saved. */
  get isUnsaved() {
    return Boolean(this.draft) && this.element.querySelector('.editor')?.value !== toEditor(this.draft.value);
  }

  async show(path, node) {
    Object.assign(this, { path, node, draft: null, stored: null, latest: null, form: null });
    if (!node) {
      this.fail(new Refusal(404, { errorCode: 100, cause: path }));
    } else if (node.isDirectory) {
      this.drawDirectory();
    } else {
      const { node: stored, index } = await read(path);
      if (this.path === path && !(this.latest?.node.modifiedIndex > index)) { // An event may have been faster.
        this.take(stored);
      }
    }
  }

  fail(failure) {
    fill(this.element, this.back(), h('p', { class: 'problem', role: 'alert' }, explain(failure)));
  }

  take(stored) {
    this.stored = stored;
    this.form = bestForm(stored.value ?? '');
    this.drawKey();
  }

  /** Remembers what an event means for this key; a key may change more often than it can be drawn. */
  onevent(event) {
    const { action, node } = event;
    const isGone = isRemoval(action) && (node.key === this.path || this.path.startsWith(`${node.key}/`));
    if (isGone || (node.key === this.path && !this.node?.isDirectory)) {
      this.latest = event;
      this.isOutdated = true;
    } else if (this.node?.isDirectory && node.key.slice(0, node.key.lastIndexOf('/')) === this.path.replace(/\/$/, '')) {
      this.isOutdated = true;
    }
  }

  /** Shows what has changed since the last time. */
  draw() {
    if (!this.isOutdated || this.isSaving) {
      return;
    }
    if (isPressed(this.element)) {
      requestAnimationFrame(() => this.draw()); // Something in it is pressed.
      return;
    }
    this.isOutdated = false;
    if (this.latest?.node.modifiedIndex < this.stored?.modifiedIndex) {
      return; // What was saved or read since is newer.
    }
    const isGone = this.latest && isRemoval(this.latest.action);
    if (this.draft) {
      if (this.latest?.node.modifiedIndex > this.draft.modifiedIndex) {
        fill(this.warning, t(isGone ? 'deletedMeanwhile' : 'changedMeanwhile'));
      }
    } else if (isGone) {
      fill(this.element, this.back(), this.head(), h('p', { class: 'problem', role: 'status' }, t('keyGone')), this.history());
    } else if (this.node?.isDirectory) {
      this.drawDirectory();
    } else {
      this.stored = this.latest.node;
      this.form ??= bestForm(this.stored.value ?? '');
      this.drawKey();
    }
  }

  drawDirectory() {
    const { path, node } = this;
    const isRoot = path === '/';
    refill(this.element, this.back(), this.head(),
      facts([
        [t('kind'), t('directory')],
        [t('children'), node.children ? number(node.children.length) : t('unknown')],
        !isRoot && [t('createdIndex'), number(node.created)],
        node.expires > 0 && [t('expires'), this.remaining(node.expires)],
      ]),
      h('div', { class: 'actions' },
        this.button('new', () => create(path, this.onchoose), 'primary writes'),
        this.button('export', () => exportFrom(path)),
        !isRoot && this.button('copy', () => copy(path, false, this.onchoose), 'writes'),
        !isRoot && this.button('rename', () => copy(path, true, this.onchoose), 'writes'),
        !isRoot && this.button('delete', () => erase({ path, isDirectory: true }, this.ongone), 'danger writes')),
      this.childrenOf(node),
      isRoot && node.children?.length === 0 && [
        h('p', { class: 'hint' }, t('v2Empty')),
        h('pre', { class: 'command', tabindex: 0 }, 'netcdctl set /greeting hello'),
        h('p', null, h('a', { href: '#/v3/keys' }, t('lookAtV3'))),
      ],
      isRoot && h('p', { class: 'hint' }, t('hiddenHint')));
  }

  /** The way down where there is no tree beside it. */
  childrenOf({ children, path }) {
    const shown = (children ?? []).slice(0, childrenShownMax);
    return shown.length > 0 && h('div', { class: 'children' },
      h('ul', { class: 'cards' }, shown.map((child) => h('li', null,
        h('a', { href: addressOf(child.path) }, named(child.name), child.isDirectory && '/'), !child.isDirectory && preview(child.preview)))),
      children.length > shown.length && h('p', { class: 'hint' }, t('moreInTree', { n: children.length - shown.length, key: path })));
  }

  drawKey() {
    const { path, stored } = this;
    const value = stored.value ?? '';
    const shown = h('div', { class: 'value', id: 'value', role: 'tabpanel', 'aria-label': t('value') });
    const tabs = h('div', { role: 'tablist', class: 'tabs', 'aria-label': t('showAs'), onkeydown: moveTab }, [...forms, 'history'].map((form) => h('button', {
      type: 'button', role: 'tab', 'aria-controls': 'value', 'data-form': form, 'aria-selected': 'false', tabindex: -1, onclick: () => choose(form),
    }, t(`form_${form}`))));
    const choose = async (form) => {
      this.form = form;
      for (const tab of tabs.children) {
        const isChosen = tab.dataset.form === form;
        tab.setAttribute('aria-selected', String(isChosen));
        tab.tabIndex = isChosen ? 0 : -1;
      }
      fill(shown, form === 'history' ? this.history() : await show(value, form));
    };
    refill(this.element, this.back(), this.head(),
      facts([
        [t('size'), bytes(new Blob([value]).size)],
        [t('modifiedIndex'), number(stored.modifiedIndex)],
        [t('createdIndex'), number(stored.createdIndex)],
        stored.expiration && [t('expires'), this.remaining(Date.parse(stored.expiration))],
      ]),
      h('div', { class: 'actions' },
        this.button('edit', () => this.edit(), 'primary writes'),
        this.button('copy', () => copy(path, false, this.onchoose), 'writes'),
        this.button('rename', () => copy(path, true, this.onchoose), 'writes'),
        this.button('export', () => exportFrom(path)),
        this.button('delete', () => erase({ path, isDirectory: false, modified: this.stored.modifiedIndex }, this.ongone), 'danger writes')),
      hasSigns(value.replace(/\r\n/g, '\n')) && h('p', { class: 'hint' }, t('hasSigns')),
      tabs, shown);
    choose(this.form);
  }

  /** The value in a field; saved only if the key is still as it was when this began. */
  edit() {
    const draft = { ...this.stored };
    this.draft = draft;
    this.warning = h('p', { class: 'warning', role: 'status' });
    const problem = h('p', { class: 'problem', role: 'alert' });
    const text = h('textarea', { name: 'value', 'aria-label': t('value'), spellcheck: 'false', value: toEditor(draft.value), class: 'editor' });
    const left = draft.expiration ? Math.max(1, Math.round((Date.parse(draft.expiration) - now()) / 1000)) : '';
    const json = guardJson(text, draft.value);
    const form = h('form', { class: 'edit', onsubmit: (event) => save(event) },
      this.warning, hasLostBytes(draft.value) && h('p', { class: 'warning' }, t('lostBytes')), text, json.element, ttlField(left), problem,
      h('div', { class: 'actions' },
        h('button', { type: 'submit', class: 'primary' }, t('save')),
        h('button', { type: 'button', onclick: () => this.leaveEditor() }, t('cancel')),
        isJson(draft.value ?? '') && h('button', { type: 'button', onclick: () => format() }, t('formatJson'))));
    fill(this.element, this.head(), form);
    text.focus();

    const format = () => {
      try {
        JSON.parse(text.value); // Tells what is wrong.
        text.value = indent(text.value);
        fill(problem);
      } catch (failure) {
        fill(problem, t('notJson', { reason: failure.message }));
      }
    };
    const save = async (event) => {
      event.preventDefault();
      fill(problem);
      const ttl = new FormData(form).get('ttl');
      const button = form.querySelector('[type="submit"]');
      button.disabled = true; // A cluster without a quorum takes some seconds to give up.
      button.textContent = t('saving');
      this.isSaving = true; // The event of it may be faster than the answer.
      try {
        json.check();
        this.finish(await write(this.path, { value: fromEditor(text.value, draft.value), ttl, prevIndex: draft.modifiedIndex }));
      } catch (failure) {
        const isLate = failure.code === 101 || failure.code === 100;
        await (isLate ? this.meet(draft, text.value, ttl) : Promise.reject(failure)).catch((reason) => fill(problem, explain(reason)));
      } finally {
        this.isSaving = false;
        button.disabled = false;
        button.textContent = t('save');
        this.draw();
      }
    };
  }

  finish(stored) {
    this.draft = null;
    tell(t('saved', { key: this.path }));
    this.take(stored);
    this.focusAction();
  }

  /** Whoever works with the keyboard goes on where the editor was. */
  focusAction() {
    this.element.querySelector('.actions .primary')?.focus();
  }

  /** Somebody else was faster: the reader sees both and decides. */
  async meet(draft, mine, ttl) {
    const { path } = this;
    const theirs = await readIfThere(path);
    resolve({ path, base: draft.value, mine, theirs, ttl }, {
      onsaved: (stored) => this.finish(stored),
      ontheirs: (current) => {
        this.draft = null;
        if (current) {
          this.take(current);
          this.focusAction();
        } else {
          this.ongone();
        }
      },
    });
  }

  leaveEditor() {
    this.draft = null;
    this.show(this.path, this.node).then(() => this.focusAction(), (failure) => this.fail(failure));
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
      parts.length > 0 && navigator.clipboard && h('button', { type: 'button', class: 'quiet', onclick: () => navigator.clipboard.writeText(this.path).then(() => tell(t('pathCopied'))) }, t('copyPath')));
  }

  /** On a narrow screen the tree and the key take turns. */
  back() {
    return this.path !== '/' && h('a', { class: 'back', href: '#/keys/' }, '‹ ', t('keys'));
  }

  history() {
    const events = this.page.changes.of(this.path);
    return events.length === 0
      ? h('p', { class: 'hint' }, t(this.page.changes.forgotten === 0 ? 'noHistory' : 'noHistoryKept'))
      : h('ol', { class: 'history' }, events.map(({ at, event }) => h('li', null,
        h('time', { datetime: at.toISOString() }, time(at)), ' ',
        h('span', { class: 'tag' }, t(`action_${event.action}`)), ' ', t('atIndex', { index: event.node.modifiedIndex }),
        !isRemoval(event.action) && h('pre', { tabindex: 0 }, (event.node.value ?? '').slice(0, 2000)))));
  }

  remaining(expires) {
    return h('time', { class: 'countdown', datetime: new Date(expires).toISOString(), title: dateAndTime(expires), 'data-expires': expires }, left(expires));
  }

  tick() {
    for (const element of this.element.querySelectorAll('.countdown')) {
      element.textContent = left(Number(element.dataset.expires));
    }
  }

  button(name, onclick, className = '') {
    return h('button', { type: 'button', class: className, onclick }, t(name));
  }
}

const addressOf = (path) => `#/keys/${path.split('/').filter(Boolean).map(encodeURIComponent).join('/')}`;

const left = (expires) => (expires > now() ? t('inTime', { time: duration((expires - now()) / 1000) }) : t('due'));

export const facts = (rows) => h('dl', { class: 'facts' }, rows.filter(Boolean).map(([name, value]) => h('div', null, h('dt', null, name), h('dd', null, value))));

/** Arrows go from tab to tab, as everywhere. */
export function moveTab(event) {
  const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
  if (step) {
    const tabs = [...event.currentTarget.children];
    const next = tabs[(tabs.indexOf(document.activeElement) + step + tabs.length) % tabs.length];
    next.focus();
    next.click();
  }
}
