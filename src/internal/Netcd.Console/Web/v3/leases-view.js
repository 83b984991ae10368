// Lists the leases in pages, and shows one with its keys.
import { parseKey } from '../api/bytes.js';
import { now } from '../api/client.js';
import { isV3Error } from '../api/v3/gateway.js';
import { get } from '../api/v3/kv.js';
import { formatLeaseId, getLease, listLeases, parseLeaseId, revokeLease } from '../api/v3/leases.js';
import { askToDestroy, surveyByListing } from '../parts/destroy-dialog.js';
import { Report } from '../parts/report.js';
import { button, countdown, duration, facts, h, hint, keyLabel, notify, number, readEach, t, table, textInput } from '../parts/ui.js';
import { addressOf, currentTarget, navigate } from './address.js';

/** @import { Lease } from '../api/v3/leases.js' */
/** @import { View } from '../parts/ui.js' */

const leasesPerPage = 20;
const [keysPerRow, keysPerPage] = [3, 500];

const keyLink = (/** @type {string} */ key) => h('a', { href: addressOf('keys', { key }) }, keyLabel(key, 'key'));

const expiryOf = (/** @type {Lease} */ { ttl }) => countdown(now() + 1000 * ttl);

/** @returns {View} */
export function leasesView() {
  let [offset, keysShown] = [0, keysPerPage];
  const lookup = textInput('lease', { type: 'search', 'aria-label': t('findLease'), placeholder: t('findLease') });
  const report = new Report(read);
  const element = h('section', { class: 'report' },
    h('form', { class: 'toolbar', onsubmit: find }, h('h2', null, t('leases')), lookup), report.element);
  return { element, open, refresh: report.refresh };

  function open() {
    keysShown = keysPerPage;
    report.open();
  }

  /** @param {SubmitEvent} event */
  function find(event) {
    event.preventDefault();
    navigate('leases', { lease: lookup.value.trim() });
  }

  async function read() {
    const { lease } = currentTarget();
    return lease ? [h('a', { href: addressOf('leases') }, '‹ ', t('allLeases')), await readOne(lease)] : readList();
  }

  async function readList() {
    const ids = await listLeases().catch((error) => {
      throw isV3Error(error, 'denied') ? new Error(t('leasesDenied')) : error;
    });
    if (ids.length === 0) {
      return hint(t('noLeases'));
    }
    offset = Math.min(offset, Math.floor((ids.length - 1) / leasesPerPage) * leasesPerPage);
    const end = Math.min(ids.length, offset + leasesPerPage);
    const leases = (await readEach(ids.slice(offset, end), (id) => getLease(id, true))).filter((lease) => lease !== null);
    const turn = (/** @type {number} */ pages) => () => {
      offset = Math.max(0, offset + pages * leasesPerPage);
      report.refresh();
    };
    return [
      table(t('leases'), [t('leaseId'), t('expires'), t('grantedTtl'), t('keys')], leases.map((lease) => [
        h('a', { class: 'key', href: addressOf('leases', { lease: formatLeaseId(lease.id) }) }, formatLeaseId(lease.id)),
        expiryOf(lease),
        duration(lease.grantedTtl),
        lease.keys.length === 0 ? t('none') : [
          lease.keys.slice(0, keysPerRow).map((key) => h('div', null, keyLink(key))),
          lease.keys.length > keysPerRow && hint(t('andMore', { n: lease.keys.length - keysPerRow })),
        ],
      ])),
      h('div', { class: 'toolbar' }, hint(t('pageOf', { from: offset + 1, to: end, all: ids.length })),
        offset > 0 && button(t('previousPage'), turn(-1)), end < ids.length && button(t('nextPage'), turn(1))),
    ];
  }

  /** @param {string} text */
  async function readOne(text) {
    const lease = await findLease(text);
    if (!lease) {
      return h('p', { class: 'problem', role: 'alert' }, t('noSuchLease', { text }));
    }
    const showMore = () => {
      keysShown += keysPerPage;
      report.refresh();
    };
    return [
      facts([
        [t('leaseId'), formatLeaseId(lease.id)], [t('expires'), expiryOf(lease)], [t('grantedTtl'), duration(lease.grantedTtl)],
        [t('keys'), number(lease.keys.length)],
      ]),
      h('div', { class: 'actions' }, button(t('revoke'), () => askToRevoke(lease.id), 'danger writes')),
      lease.keys.length > 0
        && h('ul', { class: 'cards' }, lease.keys.slice(0, keysShown).map((key) => h('li', { 'data-key': key }, keyLink(key)))),
      lease.keys.length > keysShown && h('div', { class: 'actions' }, button(t('andMore', { n: lease.keys.length - keysShown }), showMore)),
    ];
  }
}

/** @param {string} text the ID of a lease, or one of its keys */
async function findLease(text) {
  const ids = parseLeaseId(text);
  const [lease] = (await readEach(ids, (id) => getLease(id, true))).filter((found) => found !== null);
  const kv = lease ? null : await get(parseKey(text))
    .catch((error) => (ids.length > 0 && isV3Error(error, 'denied') ? null : Promise.reject(error)));
  return kv?.lease ? getLease(kv.lease, true) : lease;
}

/** @param {string} id */
function askToRevoke(id) {
  askToDestroy({
    subject: formatLeaseId(id),
    accepts: (typed) => parseLeaseId(typed).includes(id),
    survey: () => surveyByListing(
      async () => (await getLease(id, true))?.keys ?? [], (keys) => t('deleteKeys', { n: keys.length }), () => revokeLease(id)),
    ondone: () => {
      notify(t('leaseRevoked', { id: formatLeaseId(id) }));
      navigate('leases');
    },
  }, t('revokeLease'), t('revoke'));
}
