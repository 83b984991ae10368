// Shows who uses the member that serves this page.
import { request } from '../api/client.js';
import { ask } from '../parts/dialog.js';
import { h, named } from '../parts/element.js';
import { Report } from '../parts/report.js';
import { bytes, number, t } from '../parts/words.js';

/**
 * @typedef {{ name: string, requests: number, bytes: number, timeMs: number, watches: number, held: number, overLimit: number,
 *   prefixes: string[] }} Client
 */

const rowsMax = 50;

/** @type {Record<string, (client: Client) => unknown>} */
const columns = {
  client: (client) => named(client.name),
  requests: (client) => number(client.requests),
  bytes: (client) => bytes(client.bytes),
  time: (client) => `${number(client.timeMs / 1000, 1)} s`,
  watches: (client) => number(client.watches),
  held: (client) => number(client.held),
  overLimit: (client) => number(client.overLimit),
  prefixes: (client) => client.prefixes.map((prefix) => h('div', null, prefix === '\0' ? t('allKeys') : named(prefix))),
};

export function showClients() {
  const report = new Report(async () => tableOf((await request('GET', 'netcd/clients')).body.clients.slice(0, rowsMax)));
  ask(/** @type {any} */ ({ title: t('clients'), isWide: true, body: [h('p', null, t('clientsHint')), report.element] }));
  report.open();
}

/** @param {Client[]} clients */
function tableOf(clients) {
  const titleOf = (/** @type {string} */ column) => t(`clients_${column}`);
  return h('div', { class: 'table-box', tabindex: 0, role: 'region', 'aria-label': t('clients') },
    h('table', null,
      h('thead', null, h('tr', null, Object.keys(columns).map((column) => h('th', { scope: 'col' }, titleOf(column))))),
      h('tbody', null, clients.map((client) => h('tr', null,
        Object.entries(columns).map(([column, format]) => h('td', { 'data-name': titleOf(column) }, format(client))))))));
}
