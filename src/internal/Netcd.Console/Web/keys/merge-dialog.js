// Somebody else wrote a key while it was edited: both versions, and one text to save.
import { readIfThere, write } from '../api/keys.js';
import { ask } from '../parts/dialog.js';
import { fill, h, named, readable } from '../parts/element.js';
import { guardJson } from '../parts/json-guard.js';
import { t } from '../parts/words.js';
import { align, merge } from './merge.js';
import { fromEditor, toEditor } from './value-forms.js';

/**
 * @param change.base what the reader began with; @param change.mine what became of it;
 * @param change.theirs the key as it is now, null if it was deleted
 */
export function resolve({ path, base, mine, theirs, ttl }, { onsaved, ontheirs }) {
  let current = theirs;
  let common = base;
  let conflicts = 0;
  const compared = h('div', { class: 'compared', tabindex: 0 });
  const advice = h('p', { role: 'status' });
  const text = h('textarea', { name: 'merged', rows: 10, spellcheck: 'false', 'aria-label': t('merged'), class: 'editor' });
  const json = guardJson(text, base);
  draw(mine);
  const { dialog } = ask({
    title: t('conflictTitle'),
    action: t('saveMerged'),
    isWide: true,
    body: [
      h('p', { class: 'key' }, named(path)),
      compared, advice,
      h('div', { class: 'actions' },
        h('button', { type: 'button', onclick: leave }, t('takeTheirs')),
        h('button', { type: 'button', onclick: () => { text.value = mine; } }, t('takeMine'))),
      text,
      json.element,
    ],
    act: async () => {
      if (conflicts > 0 && /^(<{7}|={7}|>{7})$/m.test(text.value)) {
        throw new Error(t('marksLeft'));
      }
      json.check();
      try {
        onsaved(await write(path, { value: fromEditor(text.value, base), ttl, ...(current ? { prevIndex: current.modifiedIndex } : { prevExist: false }) }));
      } catch (failure) {
        if ([100, 101, 105].includes(failure.code)) {
          common = current?.value; // The text to save has all of this one.
          current = await readIfThere(path);
          draw(text.value);
          throw new Error(t('changedAgain'));
        }
        throw failure;
      }
    },
  });

  function leave() {
    dialog.close();
    ontheirs(current);
  }

  function draw(own) {
    const other = toEditor(current?.value);
    fill(compared, h('table', null,
      h('thead', null, h('tr', null,
        h('th', { scope: 'col' }, current ? t('theirs', { index: current.modifiedIndex }) : t('theirsDeleted')), h('th', { scope: 'col' }, t('mine')))),
      h('tbody', null, align(other, own).map(({ one, other: line }) =>
        h('tr', { class: one !== line && 'differs' }, cell(one), cell(line))))));
    const merged = current ? merge(toEditor(common), own, other) : { text: own, conflicts: 0 };
    ({ conflicts } = merged);
    text.value = merged.text;
    fill(advice, t(!current ? 'madeAnew' : conflicts > 0 ? 'mergeByHand' : 'mergedAlready', { n: conflicts }));
  }
}

const cell = (line) => h('td', { class: line === null && 'absent' }, line === null ? '' : readable(line));
