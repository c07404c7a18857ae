/** @import { State, Status, Subnet } from './state.js' */
/** @import { Child } from './dom.js' */
import { badge, el, render, table, tone } from './dom.js';
import { bitRate, count, plural } from './format.js';
import { HISTORY_SAMPLES } from './throughput.js';

const HEALTH = { ok: 'Healthy', warn: 'Needs attention', fail: 'Unhealthy' };
const NEARLY_FULL = 0.9;

/** @param {Status} status */
export function renderHealth({ cluster, name, driver, version, health, warnings }) {
  document.title = `${HEALTH[health]} · ${name} · Weft`;
  render('identity', [el('b', cluster), el('span.muted', ` · ${name} · ${driver} driver · ${version}`)]);
  render('health', badge(health, HEALTH[health]));
  render('warnings', warnings.map(({ level, code, message, remedy }) =>
    el(`div.warning.${tone(level)}`, [el('b', code), message, el('div.muted', remedy)])));
}

/**
 * @param {string} label
 * @param {string} value
 * @param {Child | Child[]} detail
 */
const stat = (label, value, detail, level = 'ok') =>
  el(`div.stat.${tone(level)}`, [el('span.muted', label), el('b', value), el('small.muted', detail)]);

/** @param {number[]} values */
function sparkline(values) {
  const top = Math.max(1, ...values);
  const start = HISTORY_SAMPLES - values.length;
  const d = `M${start} 1${values.map((value, i) => `L${start + i + 1} ${1 - value / top}`).join('')}V1z`;
  return el('svg.spark', el('path', [], { d }), { viewBox: `0 0 ${HISTORY_SAMPLES} 1`, preserveAspectRatio: 'none' });
}

/**
 * @param {State} state
 * @param {number[]} throughput
 */
export function renderSummary({ status, subnets, endpoints }, throughput) {
  const { alive, members, quorum, tunnels } = status;
  const notUp = /** @type {const} */ (['down', 'degraded', 'connecting'])
    .filter(state => tunnels[state])
    .map(state => `${tunnels[state]} ${state}`)
    .join(', ');
  const missing = members - alive;
  render('summary', [
    stat('Hosts alive', `${alive} / ${members}`, missing ? `${missing} not responding` : 'all responding', missing ? 'warn' : 'ok'),
    stat('Tunnels up', `${tunnels.up} / ${tunnels.total}`, notUp || (status.driver === 'clear' ? 'not encrypted' : 'encrypted'),
      tunnels.down ? 'fail' : notUp && 'warn'),
    stat('Quorum', quorum.available ? 'Available' : 'Lost', `${quorum.reachable} of ${plural(quorum.voters, 'voter')} reachable`,
      quorum.available ? 'ok' : 'fail'),
    stat('Endpoints', count(endpoints.total), `in ${plural(new Set(subnets.map(subnet => subnet.network)).size, 'network')}`),
    stat('Throughput', bitRate(throughput.at(-1)), ['sent and received here', sparkline(throughput)]),
  ]);
}

/**
 * @param {number} used
 * @param {number} total
 */
function usage(used, total) {
  const share = used / Math.max(1, total);
  const bar = el('rect', [], { width: `${used ? Math.max(2, 100 * share) : 0}%`, height: '100%' });
  return [`${count(used)} of ${count(total)}`, el(share < NEARLY_FULL ? 'svg.usage' : 'svg.usage.warn', bar)];
}

/** @param {Subnet[]} subnets */
export function renderNetworks(subnets) {
  const rows = subnets.map(({ network, subnet, used, free, blocks, freeBlocks }) =>
    [el('b', network), el('code', subnet), usage(used, used + free), usage(blocks - freeBlocks, blocks)]);
  render('networks', table(['Name', 'Subnet', 'Addresses used', 'Blocks used'], rows, 'No networks yet. Run "weft network create NAME".'));
}

/** @param {State['policy']} policy */
export function renderPolicies({ enforcement, policies, denials }) {
  render('enforcement', enforcement && `enforcement: ${enforcement}`);
  const rows = policies.map(({ name, network, selector, rules }) =>
    [el('b', name), network, el('span.chip', selector), rules.map(rule => el('div', rule))]);
  render('policies', table(['Name', 'Network', 'Applies to', 'Allows'], rows, 'No policies: all traffic within a network is allowed.'));
  const denied = denials.map(({ endpoint, network, reason, packets }) =>
    [el('b', endpoint), network, reason, badge('fail', count(packets))]);
  render('denials', table(['Denied on this host', 'Network', 'Reason', 'Packets'], denied, 'No packets denied on this host.'));
}

/** @param {State['endpoints']} endpoints */
export function renderEndpoints({ total, matched, rows }) {
  const found = matched === total ? `${count(total)} in total` : `${count(matched)} of ${count(total)}`;
  render('endpoint-count', rows.length < matched ? `${found}; showing the first ${rows.length}` : found);
  const cells = rows.map(({ name, network, addresses, host, labels }) =>
    [el('b', name), network, el('code', addresses.join(' ')), host, labels.map(label => el('span.chip', label))]);
  render('endpoints', table(['Name', 'Network', 'Addresses', 'Host', 'Labels'], cells, total ? 'No endpoint matches the search.' : 'No endpoints yet.'));
}

/** @param {State['events']} events */
export function renderEvents(events) {
  const format = new Intl.DateTimeFormat(undefined, { dateStyle: 'short', timeStyle: 'medium', hourCycle: 'h23' });
  const rows = events.map(({ time, type, subject, cause, failure }) =>
    [el('time.muted', format.format(new Date(time)), { title: time }), badge(failure ? 'fail' : '', type), subject, cause]);
  render('events', table(['Time', 'Type', 'Subject', 'Cause'], rows, 'No events yet.'));
}
