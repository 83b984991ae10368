// Who belongs to the cluster, how each member is doing, and how many more may be lost.
import { NoAnswer } from '../api/client.js';
import { addMember, moveMember, readFigures, readProbes, removeMember } from '../api/cluster.js';
import { moveLeader } from '../api/v3/members.js';
import { ask, checkName, field, nameToType, tell } from '../parts/dialog.js';
import { h, named, readable } from '../parts/element.js';
import { button, consequences, problem, textInput } from '../parts/ui.js';
import { update } from '../parts/update.js';
import { bytes, number, t } from '../parts/words.js';
import { averages, Chart, rates } from './chart.js';
import { showClients } from './clients-dialog.js';
import { ofAdding, ofMoving, ofRemoving } from './consequences.js';
import { startCommand } from './start-command.js';

/** What is beyond these is told of in red. */
const [clockMaxMs, lagMax, syncMaxMs] = [1000, 1000, 50];
const backupLagMaxSeconds = 10;

const columns = ['member', 'state', 'lag', 'version', 'clock', 'disk', 'sync', 'addresses', 'changes'];

export function membersView(page) {
  const quorum = h('div', { class: 'quorum', role: 'status' });
  const table = h('div', { class: 'table-box', tabindex: 0, role: 'region', 'aria-label': t('members') });
  const charts = makeCharts();
  const hour = h('div', { class: 'hour' }, h('h2', null, t('lastHour')), h('div', { class: 'charts' }, charts.map(({ chart }) => chart.element)));
  let details = new Map();
  const { status } = page;
  let samples = [];
  let places = null;
  const clients = h('button', { type: 'button', hidden: true, onclick: showClients }, t('clients'));
  const toolbar = h('div', { class: 'toolbar' }, h('h2', null, t('members')), clients, button(t('addMember'), add, 'writes'));
  const element = h('section', { class: 'members' }, quorum, toolbar, table, hour);
  let hasAsked = false;

  return { element, open: draw, refresh, onstatus: draw };

  function draw() {
    const { cluster, problem: failure, isStale } = status;
    toolbar.hidden = table.hidden = !cluster || Boolean(failure && !(failure instanceof NoAnswer));
    if (table.hidden) {
      quorum.className = 'quorum';
      update(quorum, h('div', { class: 'stack' }, failure ? problem(failure) : t('loading')));
      return;
    }
    details = cluster.probes ?? details;
    if (!hasAsked) {
      refresh();
    }
    clients.hidden = !cluster.isNetcd;
    const canWrite = cluster.leader !== '';
    const isUnknown = isStale || (canWrite && cluster.mayLose === null);
    quorum.className = `quorum ${isUnknown ? 'warn' : !canWrite ? 'bad' : cluster.mayLose === 0 && cluster.voters > 1 ? 'warn' : 'good'}`;
    update(quorum,
      h('strong', { class: 'large' }, isUnknown ? '?' : canWrite ? number(cluster.mayLose) : '!'),
      h('div', null, isStale ? [h('p', { class: 'large-text' }, t('quorumUnknown')), h('p', null, t('quorumUnknownWhy'))] : [
        h('p', { class: 'large-text' }, isUnknown ? t('quorumUnknown') : canWrite ? t('mayLose', { n: cluster.mayLose }) : t('noQuorumLarge')),
        h('p', null, t('quorumExplained', { reachable: cluster.reachable, n: cluster.voters, quorum: cluster.quorum })),
        cluster.unknown > 0 && h('p', null, t('votersUnknown', { n: cluster.unknown })),
        backupLine()]));
    const rows = [...cluster.members].sort((one, other) => one.name.localeCompare(other.name));
    update(table, h('table', { role: 'table' }, // On a phone the rows are no table to the browser; they stay one to readers.
      h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, columns.map((name) => h('th', { scope: 'col', role: 'columnheader' }, t(`column_${name}`))))),
      h('tbody', { role: 'rowgroup' }, rows.map((member) => rowOf(member, cluster)))));
  }

  function backupLine() {
    const writer = status.cluster.members.map(({ id }) => details.get(id)).find((detail) => Number.isFinite(detail?.backupLagSeconds));
    const { backupLagSeconds: lag, backupAgeSeconds: age } = writer ?? {};
    const isBehind = lag > backupLagMaxSeconds;
    return (isBehind || Number.isFinite(age)) && h('p', null, h('span', { class: isBehind && 'tag bad' },
      t(isBehind ? 'backupBehind' : 'backupCurrent', { seconds: number(Math.round(isBehind ? lag : age)) })));
  }

  function rowOf(member, cluster) {
    const detail = details.get(member.id);
    const isThere = member.isReachable;
    const name = member.name || member.id;
    const state = status.isStale || isThere === null ? 'unknown' : member.isLeader ? 'leads' : !isThere ? 'away' : member.role === 'learner' ? 'learner' : 'follows';
    const cell = (column, content, className) => h('td', { role: 'cell', class: className, 'data-name': t(`column_${column}`) }, content);
    const figure = (column, value, format, isBad) =>
      cell(column, value === null || value === undefined ? h('span', { class: 'unknown', title: t('notTold') }, '–') : format(value), isBad && 'bad');
    return h('tr', { role: 'row', 'data-key': member.id },
      h('th', { scope: 'row', role: 'rowheader' }, named(member.name || t('neverStarted')), h('small', null, member.id)),
      cell('state', h('span', { class: ['tag', { leads: 'good', away: 'bad' }[state]] }, t(state))),
      figure('lag', isThere ? member.lag : null, (lag) => (lag === 0 ? t('none') : t('entries', { n: lag })), member.lag > lagMax),
      figure('version', detail?.version, (version) =>
        (detail.netcdVersion ? h('span', { title: `etcd ${version}, commit ${detail.commit}` }, `netcd ${detail.netcdVersion}`) : version)),
      figure('clock', clockOf(detail), clockText, Math.abs(clockOf(detail)) > clockMaxMs),
      figure('disk', detail?.usedBytes, (used) => t(detail.hasDiskFailed ? 'diskFailed' : detail.isDiskFull ? 'diskFull' : 'diskUse', { used: bytes(used), free: bytes(detail.freeBytes) }), detail?.isDiskFull || detail?.hasDiskFailed),
      figure('sync', detail?.syncMs, (ms) => `${number(ms, 1)} ms`, detail?.syncMs > syncMaxMs),
      cell('addresses', ['client', 'peer'].map((kind) => member[`${kind}URLs`].map((url) => h('div', null, h('small', null, t(`url_${kind}`)), ' ', named(url)))), 'urls'),
      h('td', { role: 'cell', class: 'wide' }, h('div', { class: 'actions' },
        !member.name && button(t('startCommand'), () => showStart(member.peerURLs, member.id)),
        state === 'follows' && Boolean(cluster.leader) && button(t('makeLeader'), () => lead(member), 'writes', `${t('makeLeader')}: ${readable(name)}`),
        button(t('move'), () => move(member, cluster), 'writes', t('moveNamed', { name })),
        h('button', { type: 'button', class: 'danger writes', 'aria-label': t('removeNamed', { name }), onclick: () => remove(member, cluster) }, t('remove')))));
  }

  async function refresh() {
    hasAsked = Boolean(status.cluster);
    [details] = await Promise.all([status.cluster?.isNetcd ? readProbes().catch(() => new Map()) : details, drawCharts()]);
    draw();
  }

  /** What most clocks say, that of the process that serves this page among them: how far a member's is from it, in ms. */
  function clockOf(detail) {
    const ahead = [0, ...[...details.values()].map((other) => other?.clockAheadMs).filter(Number.isFinite)].sort((one, other) => one - other);
    return Number.isFinite(detail?.clockAheadMs) ? detail.clockAheadMs - ahead[(ahead.length - 1) >> 1] : null;
  }

  async function drawCharts() {
    const found = await readFigures(samples.at(-1)?.[0] ?? 0).catch(() => undefined);
    hour.hidden = found === null; // A proxy has none of a member.
    if (found) {
      const last = samples.at(-1)?.[0] ?? 0; // Another answer may have come meanwhile.
      samples = [...samples, ...found.samples.filter(([at]) => at > last)].slice(-360);
      places ??= Object.fromEntries(found.figures.map((name, place) => [name, place + 1]));
      charts.forEach(({ chart, points }) => chart.draw(points(samples, places)));
    }
  }

  function add() {
    ask({
      title: t('addMember'),
      action: t('add'),
      body: [
        consequences(ofAdding(status.cluster)),
        peerField(''),
      ],
      act: async (data) => {
        const urls = urlsIn(data);
        const { body } = await addMember(urls);
        await status.refresh();
        showStart(urls, body.id);
      },
    });
  }

  /** The cluster knows of the member; it has to be started by hand. */
  function showStart(urls, id) {
    const command = startCommand(status.cluster, id, urls);
    ask({ title: t('startIt'), isWide: true, body: [h('p', null, t('startHint')), h('pre', { tabindex: 0 }, command)] });
  }

  function lead({ id, name }) {
    ask({
      title: t('makeLeaderNamed', { name }),
      action: t('makeLeader'),
      body: consequences([t('makeLeaderMeans')]),
      act: async () => {
        await moveLeader(id, status.cluster);
        tell(t('leadsNow', { name }));
        await status.refresh();
      },
    });
  }

  function move(member, cluster) {
    ask({
      title: t('moveNamed', { name: member.name || member.id }),
      action: t('save'),
      body: [consequences(ofMoving(cluster, member)), peerField(member.peerURLs.join(', '))],
      act: async (data) => {
        await moveMember(member.id, urlsIn(data));
        tell(t('moved', { name: member.name || member.id }));
        await status.refresh();
      },
    });
  }

  function remove(member, cluster) {
    const name = member.name || member.id;
    ask({
      title: t('removeNamed', { name }),
      action: t('remove'),
      isDangerous: true,
      body: [
        consequences(ofRemoving(cluster, member)),
        nameToType(name),
      ],
      act: async (data) => {
        checkName(data, name);
        await removeMember(member.id);
        tell(t('removed', { name }));
        await status.refresh();
      },
    });
  }
}

const clockText = (ahead) => (Math.abs(ahead) < clockMaxMs / 2 ? t('inStep') : `${ahead < 0 ? '−' : '+'}${number(Math.abs(ahead) / 1000, 1)} s`);

const peerField = (value) => field(t('peerUrls'), textInput('urls', { required: true, value, placeholder: 'http://10.0.0.4:2380' }), t('peerUrlsHint'));

function urlsIn(data) {
  const urls = data.get('urls').split(',').map((url) => url.trim()).filter(Boolean);
  if (!urls.every((url) => /^(https?:\/\/[^/\s]+:\d+$|unixs?:)/.test(url))) {
    throw new Error(t('peerUrlInvalid'));
  }
  return urls;
}

function makeCharts() {
  const perSecond = (value) => t('perSecond', { value: number(value, value < 10 ? 1 : 0) });
  const milliseconds = (value) => `${number(value, value < 10 ? 1 : 0)} ms`;
  return [
    { chart: new Chart(t('chartWrites'), perSecond), points: (samples, at) => rates(samples, at.writes) },
    { chart: new Chart(t('chartReads'), perSecond), points: (samples, at) => rates(samples, at.reads) },
    { chart: new Chart(t('chartLatency'), milliseconds), points: (samples, at) => averages(samples, at.writeSeconds, at.writes) },
    { chart: new Chart(t('chartSync'), milliseconds), points: (samples, at) => averages(samples, at.syncSeconds, at.syncs) },
    { chart: new Chart(t('chartWatchers'), (value) => number(value)), points: (samples, at) => samples.map((sample) => [sample[0] * 1000, sample[at.watchers]]) },
    { chart: new Chart(t('chartMemory'), bytes), points: (samples, at) => samples.map((sample) => [sample[0] * 1000, sample[at.memoryBytes]]) },
  ];
}
