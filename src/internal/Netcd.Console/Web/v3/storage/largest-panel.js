// Shows the largest prefixes and those with a quota, as the member counts them from its index. Only a netcd does, and only for root.
import { request } from '../../api/client.js';
import { bytes, fill, h, number, t, table } from '../ui.js';

/** @typedef {{ prefix: string, keys: number, bytes: number, historyBytes: number, limitKeys?: number, limitBytes?: number }} Usage */

const rowsMax = 50;

export class LargestPanel {
  element = h('div', { class: 'stack' });
  #running = new AbortController();

  async show() {
    this.stop();
    const { signal } = this.#running = new AbortController();
    /** @type {{ v3: Usage[], quotas: Usage[] }} */
    const { v3, quotas } = await request('GET', 'netcd/usage', { signal }).then(({ body }) => body, () => ({ v3: [], quotas: [] }));
    if (!signal.aborted) {
      const fullest = quotas.sort((one, other) => shareOf(other) - shareOf(one)).slice(0, rowsMax);
      fill(this.element, draw(t('largestPrefixes'), v3), draw(t('prefixQuotas'), fullest));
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
