/** @import { Page, Service, State, Status, Subnet } from './state.js' */
/** @import { Child } from './dom.js' */
import { badge, el, render, table, timestamp, tone } from './dom.js';
import { NONE, bitRate, count, plural } from './format.js';

const HEALTH = { ok: 'Healthy', warn: 'Needs attention', fail: 'Unhealthy' };
const NEARLY_FULL = 0.9;
const MAX_BACKENDS = 12;
const MAX_LABELS = 3;

/**
 * Renders a table, and says in `#ID-count` if it is cut short.
 * @template T
 * @param {string} id
 * @param {Page<T>} page
 * @param {string[]} headings
 * @param {(row: T) => (Child | Child[])[]} cells
 * @param {string} empty
 */
function renderPage(id, { total, rows }, headings, cells, empty) {
  render(`${id}-count`, rows.length < total ? `${count(total)} in total; showing ${rows.length}` : '');
  render(id, table(headings, rows.map(cells), empty));
}

/**
 * @param {State['hosts']} hosts
 * @param {string} id
 */
const hostName = (hosts, id) => hosts.find(host => host.id === id)?.name ?? id.slice(0, 12);

/** @param {string} text */
const chip = text => el('span.chip', text);

/** @param {Record<string, string>} selector */
const chips = selector => Object.entries(selector).map(([key, value]) => chip(`${key}=${value}`));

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
export function renderSummary({ status, hosts, subnets, endpointCount }, throughput) {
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
    stat('Endpoints', count(endpointCount), `in ${plural(new Set(subnets.map(subnet => subnet.network)).size, 'network')}`),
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
  renderPage('policies', policies, ['Name', 'Network', 'Applies to', 'Allows', 'Denied'], rules => {
    const [{ name, network, select, denied }] = rules;
    return [
      el('b', name),
      network,
      chip(select),
      rules.map(({ from, ports, to }) => el('div', [ports, from && `from ${from}`, to && `to ${to}`].filter(Boolean).join(' '))),
      denied === null ? NONE : badge(Number(denied) ? 'fail' : '', denied),
    ];
  }, 'No policies: all traffic within a network is allowed.');
  const flows = (denials ?? []).map(flow => [
    [`${flow.from} → ${flow.to} `, badge('denied')],
    flow.port,
    [el('div', flow.policies.join(', ')), el('div.muted', flow.reason ?? '')],
    timestamp(flow.time),
  ]);
  const none = denials ? 'No recent denials on this host.' : 'This host cannot list denials; see "weft flows".';
  render('denials', table(['Denied on this host', 'Port', 'Policy', 'Last seen'], flows, none));
}

/** @param {NonNullable<Service['backends']>} backends */
function backendBadges(backends) {
  const shown = [...backends].sort((a, b) => Number(a.active) - Number(b.active)).slice(0, MAX_BACKENDS);
  const badges = shown.flatMap(({ name, state, weight, active }) => {
    const label = state === 'healthy' && !active ? 'standby' : state;
    return [badge(label, `${name}${weight === 1 ? '' : ` ×${weight}`}${label === 'healthy' ? '' : ` · ${label}`}`), ' '];
  });
  if (shown.length < backends.length) badges.push(`and ${backends.length - shown.length} more`);
  return badges.length ? badges : badge('warn', 'no matching endpoint');
}

/** @param {State} state */
export function renderServices({ services, hosts }) {
  const headings = ['Name', 'Network', 'Addresses', 'Ports', 'Selects', 'Balancing', 'Backends'];
  renderPage('services', services, headings, ({ name, network, ip, ip6, host, balancer, backends = [], groups = [] }) => [
    el('b', name),
    network,
    (ip6 ? [ip, ip6] : [ip]).map(address => el('div', el('code', address))),
    ...balancer ? [
      [...balancer.ports.map(port => el('div', port)), ...balancer.publish.map(port => el('div.muted', `published ${port}`))],
      chips(balancer.selector),
      [
        el('div', balancer.algorithm),
        ...groups.map(({ value, share, percent }) =>
          el('div', [`${balancer.split?.split('=')[0]}=${value} `, badge(share && !percent ? 'warn' : '', `${percent}%`)])),
        el('div.muted', `check ${balancer.health}`),
      ],
      backendBadges(backends),
    ] : [NONE, NONE, NONE, host ? `address held on ${hostName(hosts, host)}` : 'no endpoint holds the address'],
  ], 'No services.');
}

/**
 * Shows a few labels, those that the search found or else the shortest, and folds the rest.
 * @param {string[]} labels
 * @param {string[]} words
 */
function labelChips(labels, words) {
  /** @param {string} label */
  const found = label => Number(words.some(word => label.toLowerCase().includes(word)));
  const all = labels.toSorted((a, b) => found(b) - found(a) || a.length - b.length).map(chip);
  const rest = all.splice(MAX_LABELS);
  return rest.length ? [...all, el('details', [el('summary.muted', `${rest.length} more`), ...rest])] : all;
}

/**
 * @param {State} state
 * @param {string} search
 */
export function renderEndpoints({ endpointCount, endpoints: { total, rows } }, search) {
  const found = total === endpointCount ? `${count(total)} in total` : `${count(total)} of ${count(endpointCount)}`;
  render('endpoint-count', rows.length < total ? `${found}; showing the first ${rows.length}` : found);
  const words = search.toLowerCase().match(/\S+/g) ?? [];
  const cells = rows.map(({ id, name, network, addresses, host, labels }) =>
    [el('b', name || NONE), el('code.muted', id), network, addresses.map(address => el('div', el('code', address))), host, labelChips(labels, words)]);
  const empty = endpointCount ? 'No endpoint matches the search.' : 'No endpoints yet.';
  render('endpoints', table(['Name', 'ID', 'Network', 'Addresses', 'Host', 'Labels'], cells, empty));
}

/** @param {State['dns']} dns */
export function renderDns(dns) {
  renderPage('dns', dns, ['Name', 'Network', 'Type', 'Values'], ({ name, network, type, values }) =>
    [el('b', name), network, type, values.map(chip)], 'No custom records or forwarded zones.');
}

/** @param {State} state */
export function renderRoutes({ routes, hosts }) {
  renderPage('routes', routes, ['Subnet', 'Network', 'Type', 'Host', 'State'], ({ subnet, network, type, host, state }) =>
    [el('code', subnet), network, type, hostName(hosts, host), badge(state)], 'No routes.');
}

/** @param {State['identities']} identities */
export function renderIdentities(identities) {
  renderPage('identities', identities, ['SPIFFE ID', 'Network', 'Selects', 'Hosts'], ({ spiffeId, network, selector, hosts, lapsedHosts }) =>
    [el('b', spiffeId), network, chips(selector), hosts.map(host => (lapsedHosts.includes(host) ? badge('warn', `${host} (lapsed)`) : chip(host)))],
  'No workload identities.');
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
