// Shows two values side by side.
import { align } from '../keys/merge.js';
import { hasWindowsLineEnds } from '../keys/value-forms.js';
import { explain, fill, h, hint, readable, t } from '../parts/ui.js';
import { compareObjects, isEncrypted, isObject } from './kubernetes.js';
import { toLines } from './value-text.js';

/** @import { Bytes } from '../api/bytes.js' */

const contextLines = 3;
const rowsMax = 2000;

/** Shows the lines that differ, and a few around them. @param {[string, string]} titles @param {Bytes} left @param {Bytes} right */
export function diffTable(titles, left, right) {
  if (left === right) {
    return hint(t('sameValue'));
  }
  const texts = [left, right].map(toLines);
  if (texts[0] === texts[1] || ![left, right].some((value) => isObject(value) || isEncrypted(value))) {
    return compareLines(titles, texts, t('onlyFormatting'));
  }
  const table = h('div', null, hint(t('loading')));
  compareObjects(left, right).then(
    ([before, after]) => fill(table, compareLines(titles, [before ?? texts[0], after ?? texts[1]], t('onlyManagedFields'))),
    (error) => fill(table, h('p', { class: 'problem' }, explain(error))));
  return table;
}

/** @param {[string, string]} titles @param {string[]} texts @param {string} whyEqual explains equal texts of different values */
function compareLines(titles, texts, whyEqual) {
  const haveWindowsLineEnds = texts.every((text) => hasWindowsLineEnds(text) || !text.includes('\n')); // Otherwise they are a difference.
  const [before, after] = texts.map((text) => (haveWindowsLineEnds ? text.replaceAll('\r\n', '\n') : text));
  /** @type {{ one: string | null, other: string | null }[]} */
  const lines = align(before, after);
  const differs = lines.map(({ one, other }) => one !== other);
  if (!differs.includes(true)) {
    return hint(whyEqual);
  }
  const isShown = differs.map((_, index) => differs.slice(Math.max(0, index - contextLines), index + contextLines + 1).includes(true));
  const indexes = [...lines.keys()].filter((index) => isShown[index] || index === 0 || isShown[index - 1]);
  const cell = (/** @type {string | null} */ line) => h('td', { class: line === null && 'absent' }, readable(line ?? ''));
  const row = (/** @type {number} */ index) => (isShown[index]
    ? h('tr', { class: differs[index] && 'differs' }, cell(lines[index].one), cell(lines[index].other))
    : h('tr', { class: 'unknown' }, h('td', { colspan: 2 }, '…')));
  return h('div', { class: 'compared', tabindex: 0 },
    h('table', null,
      h('thead', null, h('tr', null, titles.map((title) => h('th', { scope: 'col' }, title)))),
      h('tbody', null, indexes.slice(0, rowsMax).map(row))),
    indexes.length > rowsMax && hint(t('andMore', { n: indexes.length - rowsMax })));
}
