// Lists the v3 changes since the page was opened, newest first.
import { parseKey } from '../api/v3/bytes.js';
import { navigate } from './address.js';
import { button, fill, h, keyLabel, number, preview, problem, t, textInput, time, virtualList } from './ui.js';

/** @import { Change } from './session.js' */
/** @import { Page, View } from './ui.js' */

/** @param {Page} page @returns {View} */
export function v3LiveView(page) {
  const session = page.v3;
  /** @type {Change[]} */
  let shown = [];
  /** @type {{ changes: Change[], count: number } | null} */
  let paused = null;
  let isConnected = false;
  const list = virtualList({
    attributes: { role: 'list', 'aria-label': t('changes'), class: 'changes' },
    size: () => shown.length,
    row: drawRow,
    onkey: (key, index) => key === 'Enter' && choose(shown[index]),
  });
  const filter = textInput('filter', { type: 'search', 'aria-label': t('filterChanges'), placeholder: t('filterHint'), oninput: draw });
  const pause = h('button', { type: 'button', 'aria-pressed': 'false', onclick: togglePause }, t('pause'));
  const status = h('div', { class: 'hint stack', role: 'status' }, t('loading'));
  const element = h('section', { class: 'live' },
    h('div', { class: 'toolbar' }, filter, pause, button(t('clear'), clear)), status, list.element);

  session.listener = { onevent: () => {}, onreset: open };
  return { element, open, draw, close: () => { session.listener = null; } };

  async function open() {
    [isConnected, shown] = [false, []];
    paused &&= { changes: [...session.changes], count: session.changeCount };
    list.draw();
    try {
      await session.connect();
      isConnected = true;
      draw();
    } catch (error) {
      fill(status, problem(page, error));
    }
  }

  function draw() {
    if (!isConnected) {
      return;
    }
    const [part, word] = [parseKey(filter.value.trim()), filter.value.trim().toLowerCase()];
    shown = (paused?.changes ?? session.changes).filter(({ key, action }) => key.includes(part) || t(`action_${action}`).includes(word));
    shown.reverse();
    const count = session.changeCount;
    fill(status, paused ? t('pausedState', { n: count - paused.count }) : count === 0 ? t('noChanges') : t('changesSeen', { n: count }),
      session.gap && h('strong', null, t('revisionsMissed', session.gap)));
    list.draw();
  }

  function togglePause() {
    paused = paused ? null : { changes: [...session.changes], count: session.changeCount };
    pause.setAttribute('aria-pressed', String(paused !== null));
    pause.textContent = t(paused ? 'goOn' : 'pause');
    draw();
  }

  function clear() {
    [session.changes, session.gap] = [[], null];
    paused &&= { changes: [], count: session.changeCount };
    draw();
  }

  /** @param {number} index */
  function drawRow(index) {
    const change = shown[index];
    return h('div', { role: 'listitem', class: `action-${change.action}`, onclick: () => choose(change) },
      h('time', { datetime: change.at.toISOString() }, time(change.at)),
      h('span', { class: 'index' }, number(change.revision)),
      h('span', { class: 'tag' }, t(`action_${change.action}`)),
      keyLabel(change.key, 'name'),
      preview(change.summary));
  }

  /** Opens the key; a deleted one as it was just before. @param {Change | undefined} change */
  function choose(change) {
    if (change) {
      navigate('keys', { key: change.key, revision: change.action === 'delete' ? change.revision - 1 : 0 });
    }
    return change !== undefined;
  }
}
