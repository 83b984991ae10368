// Reads and changes the members of a cluster that does not serve v2. Members have the shape and the hex IDs of v2.
import { call, write } from './gateway.js';
import { formatId } from './leases.js';

/** @param {any} json */
const parseMember = ({ ID, name = '', peerURLs = [], clientURLs = [], isLearner = false }) =>
  ({ id: formatId(ID), name, peerURLs, clientURLs, isLearner });

const toDecimal = (/** @type {string} */ hex) => String(BigInt(`0x${hex}`));

export const listV3Members = async () => (await call('cluster/member/list')).members.map(parseMember);

/** Returns the leader's ID, or an empty string if there is none. */
export async function readV3Leader() {
  const { leader } = await call('maintenance/status');
  return leader ? formatId(leader) : '';
}

/** @param {string[]} peerURLs */
export const addV3Member = async (peerURLs) => ({ body: parseMember((await write('cluster/member/add', { peerURLs })).member) });

/** @param {string} id @param {string[]} peerURLs */
export const updateV3Member = (id, peerURLs) => write('cluster/member/update', { ID: toDecimal(id), peerURLs });

/**
 * A netcd follower passes it on to its leader. An etcd member must be the leader.
 * @param {string} id @param {{ isNetcd: boolean, leader: string }} cluster
 */
export const moveLeader = (id, { isNetcd, leader }) => call(`maintenance/transfer-leadership${isNetcd ? '' : `?member=${leader}`}`,
  { targetID: toDecimal(id) }, { isWrite: true, metadata: { 'netcd-forward': 'true' } });

/** @param {string} id */
export const removeV3Member = (id) => write('cluster/member/remove', { ID: toDecimal(id) });
