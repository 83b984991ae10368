// What changes while one looks.
import { fill, h, named, preview } from '../parts/element.js';
import { VirtualList } from '../parts/virtual-list.js';
import { number, t, time } from '../parts/words.js';

export function liveView(page) {
  const { changes } = page;
  let shown = [];
  let pausedAt = null;
  let filter = '';
  const list = new VirtualList({
    attributes: { role: 'list', 'aria-label': t('changes'), class: 'changes' },
    size: () => shown.length,
    row: (place) => rowOf(shown[shown.length - 1 - place]),
    onkey: (key, place) => key === 'Enter' && follow(shown[shown.length - 1 - place]),
  });
  const state = h('p', { class: 'hint', role: 'status' });
  const pause = h('button', { type: 'button', 'aria-pressed': 'false', onclick: () => toggle() }, t('pause'));
  const element = h('section', { class: 'live' },
    h('div', { class: 'toolbar' },
      h('input', {
        type: 'search', 'aria-label': t('filterChanges'), placeholder: t('filterHint'), autocomplete: 'off', spellcheck: 'false',
        oninput: (event) => { filter = event.target.value.trim(); draw(); },
      }),
      pause,
      h('button', { type: 'button', onclick: () => { changes.clear(); pausedAt &&= new Date(); draw(); } }, t('clear'))),
    state, list.element);

  return { element, open: draw, draw, onevent: () => {}, close: () => {} };

  function draw() {
    const action = filter.toLowerCase();
    const wanted = changes.entries.filter(({ event }) => !event || event.node.key.includes(filter) || t(`action_${event.action}`).toLowerCase().includes(action));
    shown = pausedAt ? wanted.filter(({ at }) => at <= pausedAt) : wanted;
    const waiting = wanted.length - shown.length;
    fill(state, pausedAt ? t('pausedState', { n: waiting })
      : page.feedState instanceof Error ? t('feedRefused', { path: page.watched })
        : changes.count === 0 ? t('noChanges') : t('changesSeen', { n: changes.count }), ...lastLoss());
    list.draw();
  }

  /** What was missed stands in the list as well, maybe far below. */
  function lastLoss() {
    const lost = changes.entries.findLast((entry) => entry.lost)?.lost;
    return lost ? ['. ', h('strong', null, t('historyLost', lost))] : [];
  }

  function toggle() {
    pausedAt = pausedAt ? null : new Date();
    pause.setAttribute('aria-pressed', String(Boolean(pausedAt)));
    pause.textContent = t(pausedAt ? 'goOn' : 'pause');
    draw();
  }

  function rowOf(entry) {
    const clock = h('time', { datetime: entry.at.toISOString() }, time(entry.at));
    if (entry.lost) {
      return h('div', { role: 'listitem', class: 'lost' }, clock, h('strong', null, t('historyLost', entry.lost)));
    }
    const { action, node } = entry.event;
    return h('div', { role: 'listitem', class: `action-${action}`, onclick: () => follow(entry) },
      clock,
      h('span', { class: 'index' }, number(node.modifiedIndex)),
      h('span', { class: 'tag' }, t(`action_${action}`)),
      named(node.key, 'name'),
      node.value !== undefined && preview(node.value.slice(0, 200)));
  }

  function follow(entry) {
    if (entry?.event) {
      page.go(`keys${entry.event.node.key}`);
    }
    return Boolean(entry?.event);
  }
}
