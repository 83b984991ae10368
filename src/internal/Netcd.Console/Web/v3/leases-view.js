// Lists the leases in pages, and shows one with its keys.
import { isV3Error } from '../api/v3/gateway.js';
import { formatId, getLease, listLeases, parseLeaseId, revokeLease } from '../api/v3/leases.js';
import { isPressed } from '../parts/press.js';
import { addressOf, currentTarget, navigate } from './address.js';
import {
  ask, button, checkName, duration, facts, h, hint, keyLabel, nameToType, notify, number, problem, readEach, refill, t, table, textInput,
} from './ui.js';

/** @import { Lease } from '../api/v3/leases.js' */
/** @import { Page, View } from './ui.js' */

const leasesPerPage = 20;
const [keysPerRow, keysPerPage] = [3, 500];
const refreshMs = 5000;

const keyLink = (/** @type {string} */ key) => h('a', { href: addressOf('keys', { key }) }, keyLabel(key, 'key'));

/** @param {Page} page @returns {View} */
export function leasesView(page) {
  let [offset, keysShown, generation, timer] = [0, keysPerPage, 0, 0];
  const lookup = textInput('lease', { type: 'search', 'aria-label': t('leaseId'), placeholder: t('leaseId') });
  const content = h('div', { class: 'stack' });
  const element = h('section', { class: 'report' },
    h('form', { class: 'toolbar', onsubmit: find }, h('h2', null, t('leases')), lookup), content);
  return { element, open, close };

  function open() {
    keysShown = keysPerPage;
    refresh();
  }

  function close() {
    generation++;
    clearTimeout(timer);
  }

  /** @param {SubmitEvent} event */
  function find(event) {
    event.preventDefault();
    navigate('leases', { lease: lookup.value.trim() });
  }

  async function refresh() {
    close();
    const own = generation;
    const elements = await read().catch((error) => problem(page, error));
    if (own === generation) {
      if (!isPressed(content)) { // A redraw would lose the click.
        refill(content, elements);
      }
      timer = setTimeout(refresh, refreshMs);
    }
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
      offset += pages * leasesPerPage;
      refresh();
    };
    return [
      table(t('leases'), [t('leaseId'), t('remainingTtl'), t('grantedTtl'), t('keys')], leases.map(({ id, ttl, grantedTtl, keys }) => [
        h('a', { class: 'key', href: addressOf('leases', { lease: formatId(id) }) }, formatId(id)),
        duration(ttl),
        duration(grantedTtl),
        keys.length === 0 ? t('none') : [
          keys.slice(0, keysPerRow).map((key) => h('div', null, keyLink(key))),
          keys.length > keysPerRow && hint(t('andMore', { n: keys.length - keysPerRow })),
        ],
      ])),
      h('div', { class: 'toolbar' }, hint(t('pageOf', { from: offset + 1, to: end, all: ids.length })),
        offset > 0 && button(t('previousPage'), turn(-1)), end < ids.length && button(t('nextPage'), turn(1))),
    ];
  }

  /** @param {string} hex */
  async function readOne(hex) {
    const id = parseLeaseId(hex);
    const lease = id === null ? null : await getLease(id, true);
    if (!lease) {
      return h('p', { class: 'problem', role: 'alert' }, id === null ? t('invalidLeaseId', { text: hex }) : t('v3Error_noLease'));
    }
    const showMore = () => {
      keysShown += keysPerPage;
      refresh();
    };
    return [
      facts([
        [t('leaseId'), formatId(lease.id)], [t('remainingTtl'), duration(lease.ttl)], [t('grantedTtl'), duration(lease.grantedTtl)],
        [t('keys'), number(lease.keys.length)],
      ]),
      h('div', { class: 'actions' }, button(t('revoke'), () => askToRevoke(lease), 'danger writes')),
      lease.keys.length > 0 && h('ul', { class: 'cards' }, lease.keys.slice(0, keysShown).map((key) => h('li', null, keyLink(key)))),
      lease.keys.length > keysShown && h('div', { class: 'actions' }, button(t('andMore', { n: lease.keys.length - keysShown }), showMore)),
    ];
  }
}

/** @param {Lease} lease */
function askToRevoke({ id, keys }) {
  ask({
    title: t('revokeLease'),
    action: t('revoke'),
    isDangerous: true,
    body: [h('p', null, t('deleteKeys', { n: keys.length })), nameToType(formatId(id))],
    act: async (data) => {
      checkName(data, formatId(id));
      await revokeLease(id);
      notify(t('leaseRevoked', { id: formatId(id) }));
      navigate('leases');
    },
  });
}
