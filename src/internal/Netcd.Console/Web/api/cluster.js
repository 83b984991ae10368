// How the cluster is doing: by netcd's own account, or put together from what etcd tells.
import { askMember, NoAnswer, open, request } from './client.js';
import { addV3Member, listV3Members, readV3Leader, removeV3Member, updateV3Member } from './v3/members.js';

/** From here on an answer about the cluster counts as slow. */
export const slowMs = 1000;

let isV2Served = true;

/** Returns an error handler that calls `fallback` if the member does not serve v2. */
const orWithoutV2 = (fallback) => (failure) => (failure.status === 404 ? fallback() : Promise.reject(failure));

/**
 * @returns {Promise<object>} isNetcd, leader (a member's ID, or ''), voters, quorum, reachable, mayLose, isSlow, and members
 * with what is known of each; null where it is not
 */
export async function readCluster() {
  const began = performance.now();
  const [own, listed] = await Promise.all([ownAccount(), request('GET', 'v2/members').catch(orWithoutV2(() => null))]);
  isV2Served = listed !== null;
  const members = listed?.body.members ?? await listV3Members().catch((failure) => {
    // With v3 authentication on, a guest gets only netcd's own list, which has no client URLs.
    return own?.members.map((member) => ({ ...member, clientURLs: [] })) ?? Promise.reject(failure);
  });
  const status = own ?? await askAll(members);
  const known = new Map(status.members.map((member) => [member.id, member]));
  return {
    ...status,
    isNetcd: Boolean(own),
    isSlow: Boolean(own) && performance.now() - began > slowMs,
    members: members.map((member) => ({ ...member, ...known.get(member.id), clientURLs: member.clientURLs })),
  };
}

/** What a netcd says; null if the member is an etcd. */
async function ownAccount() {
  try {
    const { body } = await request('GET', 'netcd/members');
    const { leader, voters, quorum, reachableVoters: reachable, mayLose, members } = body;
    const isLearner = members.some(({ id, role }) => id === body.self?.id && role === 'learner');
    const history = body.historyId?.match(/^[1-9a-f]\w*/)?.[0]; // It is 0 until a leader has chosen it.
    return { leader, voters, quorum, reachable, mayLose, members, isLearner, history, selfId: body.self?.id, isDamaged: body.self?.damaged, wasRepaired: body.self?.repaired };
  } catch (failure) {
    if (failure.status === 404) {
      return null;
    }
    throw failure;
  }
}

/** Whether this member is a netcd that serves the v3 API, whose keys no authentication protects. */
export const servesV3 = () => request('GET', 'netcd/members').then(({ body }) => !body.self?.v3Auth && (body.self?.servesV3 ?? 'v3Revision' in body), () => false);

/** etcd tells only who belongs to the cluster and who leads: whether the others are there, each has to say itself. */
async function askAll(members) {
  const leader = await (isV2Served ? request('GET', 'v2/members/leader').then(({ body }) => body.id) : readV3Leader()).catch((failure) => {
    if (failure instanceof NoAnswer) {
      throw failure;
    }
    return '';
  });
  const answers = await Promise.all(members.map(({ clientURLs }) => (clientURLs[0] ? askMember(clientURLs[0], '/version', (response) => response.json()) : null)));
  const voters = members.filter(({ isLearner }) => !isLearner).length;
  const quorum = Math.floor(voters / 2) + 1;
  const reachable = members.filter(({ isLearner }, index) => !isLearner && answers[index]).length;
  return {
    leader,
    voters,
    quorum,
    reachable: leader ? Math.max(quorum, reachable) : reachable, // A leader has its quorum, whatever this browser reaches.
    mayLose: leader ? Math.max(0, reachable - quorum) : 0,
    members: members.map((member, place) => ({
      id: member.id, role: member.isLearner ? 'learner' : 'voter', isLeader: member.id === leader, started: member.name !== '', lag: null,
      reachableSince: answers[place] ? 'now' : null,
    })),
  };
}

/** What only a member itself knows; null if it can't be reached. With TLS, it may want a certificate that this page does not send. */
export async function readMember({ id, clientURLs }) {
  return clientURLs.some((url) => url.startsWith('http:'))
    ? await readDirectly(clientURLs) ?? readSummary(id)
    : await readSummary(id) ?? readDirectly(clientURLs);
}

/** Asks through the member that serves this page. An etcd member has no summary. */
async function readSummary(id) {
  const text = await open('GET', `netcd/summary?member=${id}`).then((response) => response.text()).catch(() => '');
  const [, time] = text.match(/^time_ms (\d+)$/m) ?? [];
  const [, version] = text.match(/^etcd_server_version\{server_version="([^"]*)"/m) ?? [];
  return time ? { version, clockAheadMs: Number(time) - Date.now(), ...figuresOf(text) } : null;
}

async function readDirectly(clientURLs) {
  for (const url of clientURLs) {
    const version = await askMember(url, '/version', (response) => response.json());
    if (version) {
      const [stats, metrics] = await Promise.all([
        askMember(url, '/v2/stats/self', clockOf),
        askMember(url, '/metrics', async (response) => figuresOf(await response.text())),
      ]);
      return { version: version.etcdserver, clockAheadMs: stats, ...metrics };
    }
  }
  return null;
}

/** Gives a function that finds a series in this member's metrics, or null. */
export async function readMetrics() {
  const text = await open('GET', 'metrics').then((response) => response.text(), (failure) => (failure instanceof NoAnswer ? Promise.reject(failure) : ''));
  return (name) => metricIn(text, name);
}

function metricIn(text, name) {
  const start = `\n${text}`.indexOf(`\n${name} `);
  return start < 0 ? null : parseFloat(text.slice(start + name.length, start + name.length + 40));
}

/** How far a member's clock is ahead of this one: it tells since when it has had its leader, and for how long. */
async function clockOf(response) {
  const { leaderInfo } = await response.json();
  const now = Date.parse(leaderInfo.startTime) + goDurationMs(leaderInfo.uptime);
  return Number.isFinite(now) ? now - Date.now() : null;
}

/** A duration as Go writes it, such as 1h2m3.5s. */
function goDurationMs(text) {
  const units = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, 'µs': 0.001, us: 0.001, ns: 0.000001 };
  return [...text.matchAll(/([\d.]+)(h|ms|m|s|µs|us|ns)/g)].reduce((sum, [, value, unit]) => sum + Number(value) * units[unit], 0);
}

/** A few figures of the metrics. */
function figuresOf(text) {
  const value = (name) => metricIn(text, name);
  const syncs = value('etcd_disk_wal_fsync_duration_seconds_count');
  const [, commit, netcdVersion] = text.match(/^netcd_build_info\{commit="([^"]*)",version="([^"]*)"\}/m) ?? [];
  return {
    netcdVersion,
    commit,
    usedBytes: value('netcd_data_size_in_bytes'),
    freeBytes: value('netcd_data_free_in_bytes'),
    refusesWrites: value('netcd_server_refuses_writes') === 1,
    hasDiskFailed: value('netcd_server_disk_failed') === 1,
    backupLagSeconds: value('netcd_backup_lag_seconds'),
    backupAgeSeconds: value('netcd_backup_last_write_age_seconds'),
    syncMs: syncs ? (value('etcd_disk_wal_fsync_duration_seconds_sum') / syncs) * 1000 : null,
  };
}

export const addMember = (urls) => (isV2Served ? request('POST', 'v2/members', { json: { peerURLs: urls } }) : addV3Member(urls));

export const moveMember = (id, urls) =>
  (isV2Served ? request('PUT', `v2/members/${id}`, { json: { peerURLs: urls } }) : updateV3Member(id, urls));

export const removeMember = (id) => (isV2Served ? request('DELETE', `v2/members/${id}`) : removeV3Member(id));

/** The figures that the charts are drawn from; null where no console of a member gives them. */
export async function readFigures(after) {
  try {
    return (await request('GET', `console/figures?after=${after}`)).body;
  } catch (failure) {
    if (failure.status === 404) {
      return null;
    }
    throw failure;
  }
}
