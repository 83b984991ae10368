// Lists the changes since the page was opened, newest first.
import { findsIn } from '../api/bytes.js';
import { button, h, keyLabel, number, preview, problem, t, textInput, time, virtualList } from '../parts/ui.js';
import { update } from '../parts/update.js';
import { linesMax } from './change-log.js';

/** @import { View } from '../parts/ui.js' */
/** @import { Change, ChangeLog, Line } from './change-log.js' */

/** What the filter finds an action by: its label, and the names of both APIs. @param {string} action */
const namesOf = (action) => [t(`action_${action}`), action.toLowerCase(), /delete|expire/i.test(action) ? 'delete' : 'put'];

/**
 * @param {ChangeLog} log
 * @param {() => Promise<unknown>} connect fails if the changes cannot be followed @param {(change: Change) => void} show opens its key
 * @returns {View}
 */
export function changesView(log, connect, show) {
  /** @type {Line[]} */
  let shown = [];
  /** @type {unknown} What stands in for the status; null once connected. */
  let obstacle = t('loading');
  const list = virtualList({
    attributes: { role: 'list', 'aria-label': t('changes'), class: 'changes' },
    size: () => shown.length,
    row: (index) => drawRow(shown[index]),
    onkey: (key, index) => key === 'Enter' && choose(shown[index]),
    onactive: (index) => { log.active = shown[index]; },
  });
  const filter = textInput('filter', {
    type: 'search', value: log.filter, 'aria-label': t('filterChanges'), placeholder: t('filterHint'), oninput: draw,
  });
  const pause = button('', () => {
    log.togglePause();
    draw();
  });
  const clear = button(t('clear'), () => {
    log.clear();
    draw();
  });
  const status = h('div', { class: 'hint stack', role: 'status' });
  const element = h('section', { class: 'live' }, h('div', { class: 'toolbar' }, filter, pause, clear), status, list.element);
  draw();
  return { element, open: refresh, refresh, draw };

  async function refresh() {
    const failure = await connect().then(() => null, (error) => error);
    if (failure || obstacle) {
      obstacle = failure && problem(failure);
      draw();
    }
  }

  function draw() {
    const { paused, count } = log;
    log.filter = filter.value;
    const [word, isIn] = [filter.value.trim().toLowerCase(), findsIn(filter.value)];
    const matches = (/** @type {Line} */ { change }) => !change || isIn(change.key) || namesOf(change.action).includes(word);
    shown = (paused?.lines ?? log.lines).filter(matches).reverse();
    const waiting = paused && (word ? log.lines.filter((line) => line.change && line.number > paused.count && matches(line)).length
      : count - paused.count);
    const notice = log.lines.filter((line) => line.notice).at(-1)?.notice; // Its row may be far below.
    pause.setAttribute('aria-pressed', String(paused !== null));
    update(pause, t(paused ? 'goOn' : 'pause'));
    update(status, obstacle ?? (paused ? t('pausedState', { n: waiting }) : count === 0 ? t('noChanges') : t('changesSeen', { n: count })),
      log.hasDropped && h('span', null, t('changesDropped', { n: linesMax })), notice && h('strong', null, t(notice.name, notice.values)));
    list.active = log.active ? shown.indexOf(log.active) : -1;
    list.draw();
  }

  /** @param {Line} line */
  function drawRow(line) {
    const { at, change, notice } = line;
    const clock = h('time', { datetime: at.toISOString() }, time(at));
    return !change ? h('div', { role: 'listitem', class: 'lost' }, clock, notice && h('strong', null, t(notice.name, notice.values)))
      : h('div', { role: 'listitem', class: `action-${change.action}`, onclick: () => choose(line) },
        clock,
        h('span', { class: 'index' }, number(change.revision)),
        h('span', { class: 'tag' }, t(`action_${change.action}`)),
        h('span', { class: 'name' }, keyLabel(change.key)),
        preview(change.text().slice(0, 200)));
  }

  /** @param {Line | undefined} line */
  function choose(line) {
    log.active = line;
    if (line?.change) {
      show(line.change);
    }
    return Boolean(line?.change);
  }
}
