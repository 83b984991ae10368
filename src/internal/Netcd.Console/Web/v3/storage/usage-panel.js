// Shows what fills a prefix. A large store is read only on request.
import { request } from '../../api/client.js';
import { addressOf } from '../address.js';
import { breadcrumbs } from '../keys/breadcrumbs.js';
import { button, bytes, fill, h, hint, keyLabel, number, problem, t, table, time } from '../../parts/ui.js';
import { UsageScan } from './usage.js';

/** @import { Bytes } from '../../api/bytes.js' */
/** @import { Page } from '../../parts/ui.js' */
/** @import { Usage } from './usage.js' */

const rowsMax = 50;

export class UsagePanel {
  element = h('div', { class: 'stack usage' });
  hasFailed = false;
  isRunning = false;
  #running = new AbortController();

  /** @param {Page} page */
  constructor(page) {
    this.page = page;
  }

  /** @param {Bytes} prefix @param {boolean} startsNow */
  show(prefix, startsNow) {
    this.stop();
    const content = h('div', { class: 'stack' });
    const analyze = button(t('analyze'), () => this.#analyze(prefix, content));
    fill(this.element,
      h('div', { class: 'toolbar' }, h('h2', null, t('whatFillsStore')), analyze), breadcrumbs('storage', prefix), content);
    if (startsNow) {
      this.#analyze(prefix, content);
    } else {
      fill(content, hint(t('analyzeHint')));
    }
  }

  stop() {
    this.hasFailed = this.isRunning = false;
    this.#running.abort();
  }

  /** @param {Bytes} prefix @param {HTMLElement} content */
  async #analyze(prefix, content) {
    this.stop();
    const { signal } = this.#running = new AbortController();
    this.isRunning = true;
    const progress = hint(t('loading'));
    fill(content, h('div', { class: 'toolbar' }, progress, button(t('cancel'), () => this.show(prefix, false))));
    try {
      const scan = new UsageScan(await this.page.v3.connect(), prefix);
      const isNetcd = this.page.status.cluster?.isNetcd ?? await request('GET', 'netcd/members', {}).then(() => true, () => false);
      await scan.run(isNetcd, signal, () => fill(progress, t('analyzing', { keys: scan.total.keys, old: scan.total.oldRevisions })));
      signal.throwIfAborted();
      fill(content, hint(t('analyzedAt', { time: time(new Date()) })), drawResult(scan, isNetcd));
    } catch (error) {
      if (!signal.aborted) {
        this.hasFailed = true;
        fill(content, problem(error));
      }
    } finally {
      this.isRunning &&= signal.aborted; // A later analysis may have begun.
    }
  }
}

/** @param {UsageScan} scan @param {boolean} hasHistory */
function drawResult(scan, hasHistory) {
  const { total, prefix } = scan;
  if (scan.groupCount === 0) {
    return hint(t('nothingStored'));
  }
  const cells = (/** @type {Usage} */ usage) => [
    number(usage.keys), bytes(usage.bytes), hasHistory ? number(usage.oldRevisions) : '–', hasHistory ? bytes(usage.oldBytes) : '–',
    h('meter', { max: total.bytes + total.oldBytes, value: usage.bytes + usage.oldBytes, 'aria-label': t('share') }),
  ];
  const link = (/** @type {Bytes} */ name) => h('a', {
    href: name.endsWith('/') && name !== prefix ? addressOf('storage', { prefix: name }) : addressOf('keys', { key: name }),
  }, keyLabel(name, 'key'));
  return [
    table(t('whatFillsStore'), [t('prefix'), t('keys'), t('size'), t('oldRevisions'), t('oldSize'), t('share')], [
      ...scan.largest(rowsMax).map(([name, usage]) => [link(name), ...cells(usage)]),
      [t('total'), ...cells(total).slice(0, -1), ''],
    ]),
    scan.isApproximate ? hint(t('usageApproximate')) : scan.groupCount > rowsMax && hint(t('usageTruncated', { n: rowsMax })),
    hint(t(hasHistory ? 'usageHint' : 'usageHintEtcd')),
  ];
}
