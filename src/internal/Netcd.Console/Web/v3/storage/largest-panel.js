// Shows the largest prefixes and those with a quota, as the member counts them from its index. Only a netcd does, and only for root.
import { request } from '../../api/client.js';
import { bytes, h, number, t, table } from '../../parts/ui.js';
import { update } from '../../parts/update.js';

/** @typedef {{ prefix: string, keys: number, bytes: number, historyBytes: number, limitKeys?: number, limitBytes?: number }} Usage */

const rowsMax = 50;
const warningsMax = 3;

/** The share of a quota at which the alert rules warn too. */
export const quotaWarning = 0.8;

export class LargestPanel {
  element = h('div', { class: 'stack' });
  /** The prefixes that are full or nearly so, for the top of the page. */
  warnings = h('div', { class: 'stack', hidden: true });
  #running = new AbortController();

  async show() {
    this.stop();
    const { signal } = this.#running = new AbortController();
    /** @type {{ v3: Usage[], quotas: Usage[] }} */
    const { v3, quotas } = await request('GET', 'netcd/usage', { signal }).then(({ body }) => body, () => ({ v3: [], quotas: [] }));
    if (!signal.aborted) {
      const fullest = quotas.sort((one, other) => shareOf(other) - shareOf(one)).slice(0, rowsMax);
      const full = fullest.filter((usage) => shareOf(usage) >= quotaWarning && shareOf(usage) < Infinity).slice(0, warningsMax);
      this.warnings.hidden = full.length === 0;
      update(this.warnings, full.map(drawWarning));
      update(this.element, draw(t('prefixQuotas'), fullest), draw(t('largestPrefixes'), v3));
    }
  }

  stop() {
    this.#running.abort();
  }
}

/** @param {Usage} usage */
const shareOf = (usage) => Math.max(usage.bytes / (usage.limitBytes ?? Infinity) || 0, usage.keys / (usage.limitKeys ?? Infinity) || 0);

/** @param {number} used @param {number | undefined} limit @param {(amount: number) => string} format */
const amountOf = (used, limit, format) => (limit === undefined ? format(used) : `${format(used)} / ${format(limit)}`);

/** @param {Usage} usage */
function drawWarning(usage) {
  const isFull = shareOf(usage) >= 1;
  return h('div', { class: ['quorum', isFull ? 'bad' : 'warn'] },
    h('strong', { class: 'large' }, `${number(100 * shareOf(usage))}%`),
    h('div', null,
      h('p', { class: 'large-text' }, t(isFull ? 'prefixFull' : 'prefixNearlyFull', { prefix: usage.prefix })),
      h('p', null, t('prefixFullAdvice'))));
}

/** @param {string} title @param {Usage[]} prefixes */
function draw(title, prefixes) {
  return prefixes.length > 0 && [
    h('h2', null, title),
    table(title, [t('prefix'), t('keys'), t('size'), t('historyShare')], prefixes.map((usage) => [
      usage.prefix, amountOf(usage.keys, usage.limitKeys, number), amountOf(usage.bytes, usage.limitBytes, bytes),
      `${number((100 * usage.historyBytes) / (usage.bytes || 1))}%`,
    ])),
  ];
}
