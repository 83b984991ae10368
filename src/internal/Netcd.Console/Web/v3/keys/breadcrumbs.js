// Shows a key or prefix as links to the folders above it.
import { formatKey } from '../../api/bytes.js';
import { addressOf } from '../address.js';
import { button, h, keyLabel, notify, t } from '../../parts/ui.js';

/** @import { Bytes } from '../../api/bytes.js' */

/** @param {string} view @param {Bytes} key @param {number} revision */
export function breadcrumbs(view, key, revision = 0) {
  const parts = key.match(/[^/]*\/|[^/]+/g) ?? [];
  const copy = () => navigator.clipboard.writeText(formatKey(key)).then(() => notify(t('pathCopied')));
  return h('nav', { class: 'path prefixes', 'aria-label': t('path') },
    key ? h('a', { href: addressOf(view, { revision }) }, t('allKeys')) : h('h2', null, t('allKeys')),
    parts.map((part, index) => (index === parts.length - 1
      ? h('h2', null, keyLabel(part))
      : h('a', { href: addressOf(view, { prefix: parts.slice(0, index + 1).join(''), revision }) }, keyLabel(part)))),
    key !== '' && navigator.clipboard && button(t('copyPath'), copy, 'quiet'));
}

/** Returns the link to the tree, for a narrow screen that shows either the tree or the pane. @param {number} revision */
export const backToTree = (revision) => h('a', { class: 'back', href: addressOf('keys', { revision }) }, '‹ ', t('keys'));
