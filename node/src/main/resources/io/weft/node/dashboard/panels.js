/** @import { Service, State, Status, Subnet } from './state.js' */
/** @import { Child } from './dom.js' */
import { badge, el, render, table, tone } from './dom.js';
import { NONE, bitRate, count, plural } from './format.js';

const HEALTH = { ok: 'Healthy', warn: 'Needs attention', fail: 'Unhealthy' };
const NEARLY_FULL = 0.9;
const MAX_BACKENDS = 12;
const TIME = new Intl.DateTimeFormat(undefined, {
  month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23',
});

/** @param {string} iso */
const timestamp = iso => el('time.muted', TIME.format(new Date(iso)), { title: iso });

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
  const d = `M0 1${values.map((value, i) => `L${i} ${1 - value / top}`).join('')}V1z`;
  return el('svg.spark', el('path', [], { d }), { viewBox: `0 0 ${Math.max(1, values.length - 1)} 1`, preserveAspectRatio: 'none' });
}

/**
 * @param {State} state
 * @param {number[]} throughput
 */
export function renderSummary({ status, hosts, subnets, endpoints }, throughput) {
  const { alive, quorum, tunnels } = status;
  const notUp = /** @type {const} */ (['down', 'degraded', 'connecting'])
    .filter(state => tunnels[state])
    .map(state => `${tunnels[state]} ${state}`)
    .join(', ');
  const missing = hosts.length - alive;
  render('summary', [
    stat('Hosts alive', `${alive} / ${hosts.length}`, missing ? `${missing} not responding` : 'all responding', missing ? 'warn' : 'ok'),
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
export function renderPolicies({ mode, spoofed, policies, denials }) {
  const where = mode === 'host' ? 'filtering on the host' : 'filtering inside endpoints';
  render('enforcement', spoofed ? `${where} · ${plural(spoofed, 'spoofed frame')} dropped` : where);
  const rows = policies.map(({ name, network, selector, rules, denied }) => [
    el('b', name),
    network,
    el('span.chip', selector),
    rules.map(rule => el('div', rule)),
    denied === null ? NONE : badge(denied ? 'fail' : '', count(denied)),
  ]);
  render('policies', table(['Name', 'Network', 'Applies to', 'Allows', 'Denied'], rows, 'No policies: all traffic within a network is allowed.'));
  const flows = (denials ?? []).map(flow => [
    `${flow.from} → ${flow.to}`,
    flow.port,
    [el('div', flow.policies.join(', ')), el('div.muted', flow.reason ?? '')],
    timestamp(flow.time),
  ]);
  const none = denials ? 'No recent denials on this host.' : 'This host cannot list denials; see "weft flows".';
  render('denials', table(['Denied on this host', 'Port', 'Policy', 'Last seen'], flows, none));
}

/** @param {Service['backends']} backends */
function backendBadges(backends) {
  const shown = [...backends].sort((a, b) => Number(a.active) - Number(b.active)).slice(0, MAX_BACKENDS);
  const badges = shown.flatMap(({ name, state, weight, active }) => {
    const label = state === 'healthy' && !active ? 'standby' : state;
    return [badge(label, `${name}${weight === 1 ? '' : ` ×${weight}`}${label === 'healthy' ? '' : ` · ${label}`}`), ' '];
  });
  if (shown.length < backends.length) badges.push(`and ${backends.length - shown.length} more`);
  return badges.length ? badges : badge('warn', 'no matching endpoint');
}

/** @param {State['services']} services */
export function renderServices({ total, rows }) {
  render('service-count', rows.length < total ? `${count(total)} in total; showing ${rows.length}` : 'as seen from this host');
  const cells = rows.map(({ name, network, ip, ip6, balancer, backends, groups = [] }) => [
    el('b', name),
    network,
    (ip6 ? [ip, ip6] : [ip]).map(address => el('div', el('code', address))),
    [...balancer.ports.map(port => el('div', port)), ...balancer.publish.map(port => el('div.muted', `published ${port}`))],
    Object.entries(balancer.selector).map(([key, value]) => el('span.chip', `${key}=${value}`)),
    [
      el('div', balancer.algorithm),
      ...groups.map(({ value, share, percent }) =>
        el('div', [`${balancer.split?.split('=')[0]}=${value} `, badge(share && !percent ? 'warn' : '', `${percent}%`)])),
      el('div.muted', `check ${balancer.health}`),
    ],
    backendBadges(backends),
  ]);
  render('services', table(['Name', 'Network', 'Addresses', 'Ports', 'Selects', 'Balancing', 'Backends'], cells, 'No load-balanced services.'));
}

/** @param {State['endpoints']} endpoints */
export function renderEndpoints({ total, matched, rows }) {
  const found = matched === total ? `${count(total)} in total` : `${count(matched)} of ${count(total)}`;
  render('endpoint-count', rows.length < matched ? `${found}; showing the first ${rows.length}` : found);
  const cells = rows.map(({ name, network, addresses, host, labels }) =>
    [el('b', name), network, el('code', addresses.join(' ')), host, labels.map(label => el('span.chip', label))]);
  render('endpoints', table(['Name', 'Network', 'Addresses', 'Host', 'Labels'], cells, total ? 'No endpoint matches the search.' : 'No endpoints yet.'));
}

/** @param {State['dns']} dns */
export function renderDns({ total, rows }) {
  render('dns-count', rows.length < total ? `${count(total)} in total; showing ${rows.length}` : '');
  const cells = rows.map(({ name, network, type, values }) =>
    [el('b', name), network, type, values.map(value => el('span.chip', value))]);
  render('dns', table(['Name', 'Network', 'Type', 'Values'], cells, 'No custom records or forwarded zones.'));
}

/** @param {State} state */
export function renderEvents({ events, hosts }) {
  const names = new Map(hosts.map(host => [host.id.slice(0, 12), host.name]));
  /** @param {string} text which may refer to hosts by short ID */
  const named = text => text.replace(/\b[0-9a-f]{12}\b/g, id => names.get(id) ?? id);
  const rows = events.map(({ time, type, subject, cause, failure }) =>
    [timestamp(time), badge(failure ? 'fail' : '', type), named(subject), named(cause)]);
  render('events', table(['Time', 'Type', 'Subject', 'Cause'], rows, 'No events yet.'));
}
