// How the cluster is doing: by netcd's own account, or put together from what etcd's members report to the process that serves this page.
import { NoAnswer, open, request } from './client.js';
import { getToken } from './v3/gateway.js';
import { addV3Member, listV3Members, readV3Leader, removeV3Member, updateV3Member } from './v3/members.js';

/** From here on an answer about the cluster counts as slow. */
export const slowMs = 1000;

let isV2Served = true;

/** Gives null for what the member does not serve. */
const ifServed = (failure) => (failure.status === 404 ? null : Promise.reject(failure));

/**
 * @returns {Promise<object>} isNetcd, leader (a member's ID, or ''), voters, quorum, reachable, unknown (how many voters are), mayLose,
 * isSlow, and members with what is known of each. What is not known is null.
 */
export async function readCluster() {
  const began = performance.now();
  const [own, listed] = await Promise.all([ownAccount().catch(ifServed), request('GET', 'v2/members').catch(ifServed)]);
  isV2Served = listed !== null;
  const members = listed?.body.members ?? await listV3Members().catch((failure) => {
    // With v3 authentication on, a guest gets only netcd's own list, which has no client URLs.
    return own?.members.map((member) => ({ ...member, clientURLs: [] })) ?? Promise.reject(failure);
  });
  const status = own ?? await inferStatus(members);
  const known = new Map(status.members.map((member) => [member.id, member]));
  return {
    ...status,
    isNetcd: Boolean(own),
    isSlow: Boolean(own) && performance.now() - began > slowMs,
    members: members.map((member) => ({ isReachable: null, ...member, ...known.get(member.id), clientURLs: member.clientURLs })),
  };
}

async function ownAccount() {
  const { body } = await request('GET', 'netcd/members');
  const { leader, voters, quorum, reachableVoters: reachable, mayLose, self } = body;
  const members = body.members.map((member) => ({ ...member, isReachable: Boolean(member.reachableSince) }));
  const isLearner = members.some(({ id, role }) => id === self?.id && role === 'learner');
  const history = body.historyId?.match(/^[1-9a-f]\w*/)?.[0]; // It is 0 until a leader has chosen it.
  return {
    leader, voters, quorum, reachable, unknown: 0, mayLose, members, isLearner, history,
    selfId: self?.id, isDamaged: self?.damaged, wasRepaired: self?.repaired,
  };
}

/** Whether this member is a netcd that serves the v3 API, whose keys no authentication protects. */
export const servesV3 = () => request('GET', 'netcd/members').then(({ body }) => !body.self?.v3Auth && (body.self?.servesV3 ?? 'v3Revision' in body), () => false);

/** @returns {Promise<Map<string, any>>} the report of each member that responds to the process that serves this page, by its ID */
export async function readProbes() {
  const authorization = isV2Served ? '' : await getToken().catch(() => ''); // Only v3's list of members can need a login.
  return new Map((await request('GET', 'netcd/probes', { authorization })).body.map((report) => [report.id, report]));
}

/** A member that does not respond to a probe may still work. It is down only if the other members say so. */
async function inferStatus(listed) {
  const probes = await readProbes();
  const reports = [...probes.values()];
  const leading = reports.find(({ isLeader }) => isLeader);
  const hasNoLeader = reports.some(({ hasLeader }) => hasLeader === false) && !reports.some(({ hasLeader }) => hasLeader);
  const leader = leading?.id ?? (hasNoLeader ? '' : await readLeader().catch(() => null));
  const connections = (leading?.activePeers ? [leading] : reports).map(({ activePeers }) => activePeers).filter(Boolean);
  const members = listed.map(({ id, name, isLearner = probes.get(id)?.isLearner }) => {
    const isConnected = id === leader || connections.flat().includes(id); // A member that hangs keeps its connections.
    const isUp = probes.has(id) && (isConnected || probes.get(id).hasLeader || !leading);
    const isReachable = isUp || (!isConnected && (connections.length > 0 || !name) ? false : null);
    return { id, role: isLearner ? 'learner' : 'voter', isLeader: id === leader, isReachable };
  });
  const voters = members.filter(({ role }) => role === 'voter');
  const [reachable, unknown] = [true, null].map((state) => voters.filter(({ isReachable }) => isReachable === state).length);
  const quorum = Math.floor(voters.length / 2) + 1;
  const mayLose = leader === null || unknown > 0 ? null : Math.max(0, reachable - quorum);
  return { leader, voters: voters.length, quorum, reachable, unknown, mayLose, members, probes };
}

const readLeader = () => (isV2Served ? request('GET', 'v2/members/leader').then(({ body }) => body.id) : readV3Leader());

/** Gives a function that finds a series in this member's metrics, or null. */
export async function readMetrics() {
  const text = await open('GET', 'metrics').then((response) => response.text(), (failure) => (failure instanceof NoAnswer ? Promise.reject(failure) : ''));
  return (name) => {
    const start = `\n${text}`.indexOf(`\n${name} `);
    return start < 0 ? null : parseFloat(text.slice(start + name.length, start + name.length + 40));
  };
}

export const addMember = (urls) => (isV2Served ? request('POST', 'v2/members', { json: { peerURLs: urls } }) : addV3Member(urls));

export const moveMember = (id, urls) =>
  (isV2Served ? request('PUT', `v2/members/${id}`, { json: { peerURLs: urls } }) : updateV3Member(id, urls));

export const removeMember = (id) => (isV2Served ? request('DELETE', `v2/members/${id}`) : removeV3Member(id));

/** The figures that the charts are drawn from; null where no console of a member gives them. */
export const readFigures = (after) => request('GET', `console/figures?after=${after}`).then(({ body }) => body, ifServed);
