// An agent measures only its own tunnels, so the map fans out from this host to zones of peers.

/** @import { Host, State, Tunnel } from './state.js' */
/** @import { Rate } from './throughput.js' */
import { badge, byId, el, render, table } from './dom.js';
import { NONE, bitRate, count, millis, percent, plural, shortName } from './format.js';

/** With more peers, each shrinks to a tile and each zone gets one link. */
const MAX_CARDS = 7;
const LOSSY_PERCENT = 10; // as in TunnelProblems.java

/** Worst first. */
const ZONES = {
  unreachable: { tone: 'bad', title: 'Unreachable', note: 'across a partition, or stopped' },
  down: { tone: 'bad', title: 'Tunnel down', note: 'gossip works, but traffic does not pass' },
  degraded: { tone: 'warn', title: 'Degraded', note: 'suspected, partly reachable, or losing packets' },
  connecting: { tone: 'idle', title: 'Connecting', note: 'waiting for keys or the first probe' },
  indirect: { tone: 'good', title: 'Indirect', note: 'through a relay or over TLS' },
  up: { tone: 'good', title: 'Connected', note: '' },
  idle: { tone: 'idle', title: 'No tunnel', note: 'alive' },
};

/**
 * @param {Host} host
 * @returns {keyof typeof ZONES}
 */
function zoneOf({ state, tunnel }) {
  if (state === 'failed') return 'unreachable';
  if (state !== 'alive') return 'degraded';
  if (!tunnel) return 'idle';
  if (tunnel.state !== 'up') return tunnel.state;
  if (tunnel.lossPercent >= LOSSY_PERCENT) return 'degraded';
  return tunnel.path === 'direct' ? 'up' : 'indirect';
}

/** @param {Tunnel | undefined} tunnel */
function pathOf(tunnel) {
  if (!tunnel) return NONE;
  return (tunnel.via.length ? `via ${tunnel.via.join(' → ')}` : 'direct') + (tunnel.overTls ? ' over TLS' : '');
}

/**
 * The tunnel, unless its measurements predate a failure.
 * @param {Host} host
 */
const working = ({ tunnel }) => (tunnel?.state === 'up' || tunnel?.state === 'degraded' ? tunnel : undefined);

/**
 * @param {Host} host
 * @param {Rate | undefined} rate
 */
function measures(host, rate) {
  const tunnel = working(host);
  if (!tunnel) return [host.tunnel ? `tunnel ${host.tunnel.state}` : 'no tunnel', `member ${host.state}`];
  return [
    `${pathOf(tunnel)} · ${millis(tunnel.rttMillis)} RTT · ${percent(tunnel.lossPercent)} loss`,
    `↑ ${bitRate(rate?.tx)} · ↓ ${bitRate(rate?.rx)}`,
  ];
}

/**
 * @param {Host[]} hosts
 * @param {Map<string, Rate>} rates
 */
function totals(hosts, rates) {
  const tunnels = hosts.flatMap(host => working(host) ?? []);
  if (!tunnels.length) return [];
  const rtts = tunnels.map(tunnel => tunnel.rttMillis).sort((a, b) => a - b);
  /** @param {keyof Rate} direction */
  const sum = direction => bitRate(hosts.reduce((bits, host) => bits + (rates.get(host.id)?.[direction] ?? 0), 0));
  return [
    `RTT median ${millis(rtts[Math.floor(rtts.length / 2)])}, max ${millis(rtts.at(-1))}`,
    `max loss ${percent(Math.max(...tunnels.map(tunnel => tunnel.lossPercent)))}`,
    `↑ ${sum('tx')} · ↓ ${sum('rx')}`,
  ];
}

/** @param {Host} host */
function card(host, self = false) {
  return el(self ? 'div.host.self' : 'div.host', [
    el('div', [host.role && el('span.badge', host.role), el('b', host.name)]),
    el('code.muted', host.address),
    el('span.muted', (self ? 'this host · ' : '') + (host.state === 'failed' ? 'endpoints unknown' : plural(host.endpoints, 'endpoint'))),
  ]);
}

/**
 * @param {Host} host
 * @param {Rate | undefined} rate
 */
function peerRow(host, rate) {
  const labels = measures(host, rate).map((text, i) => el(i ? 'span.muted' : 'b', text));
  return el('div.peer', [el('div.measures', labels), card(host)], { title: host.tunnel?.lastError ?? '' });
}

/**
 * @param {Host} host
 * @param {Rate | undefined} rate
 */
function peerTile(host, rate) {
  const title = [`${host.name} ${host.role}`, host.address, ...measures(host, rate)].join('\n');
  return el(host.role ? 'button.tile.voter' : 'button.tile', shortName(host.name), { title, value: host.name });
}

/** Connects what the browser has laid out. */
export function renderLinks() {
  const frame = byId('links').getBoundingClientRect();
  const from = document.querySelector('.self')?.getBoundingClientRect();
  if (!from) return;
  const x = from.right - frame.left;
  const y = from.top + from.height / 2 - frame.top;
  render('links', Object.entries(ZONES).flatMap(([name, { tone }]) => {
    const zone = document.querySelector(`[data-zone=${name}]`);
    if (!zone) return [];
    const edge = zone.getBoundingClientRect().left - frame.left;
    const bend = (x + edge) / 2;
    const cards = [...zone.querySelectorAll('.host')];
    return (cards.length ? cards : [zone]).map(target => {
      const to = target.getBoundingClientRect();
      const toY = to.top + to.height / 2 - frame.top;
      return el(`path.${tone}`, [], { d: `M${x} ${y}C${bend} ${y} ${bend} ${toY} ${edge} ${toY}H${to.left - frame.left}` });
    });
  }));
}

/**
 * @param {Host[]} hosts
 * @param {Map<string, Rate>} rates
 */
function hostTable(hosts, rates) {
  const rows = hosts.map(host => [
    [el('b', host.name), el('span.muted', ` ${host.role}`)],
    el('code', host.address),
    badge(host.state),
    host.tunnel ? el('span', badge(host.tunnel.state), { title: host.tunnel.lastError ?? '' }) : NONE,
    pathOf(working(host)),
    millis(working(host)?.rttMillis),
    percent(working(host)?.lossPercent),
    bitRate(rates.get(host.id)?.tx),
    bitRate(rates.get(host.id)?.rx),
    String(working(host)?.pathMtu || NONE),
    host.state === 'failed' ? NONE : count(host.endpoints),
  ]);
  const headings = ['Peer', 'Address', 'Member', 'Tunnel', 'Path', 'RTT', 'Loss', 'Sent', 'Received', 'Path MTU', 'Endpoints'];
  return table(headings, rows, 'No peer matches the filter.');
}

/**
 * @param {State} state
 * @param {Map<string, Rate>} rates
 * @param {string} filter
 */
export function renderMap({ hosts, status }, rates, filter) {
  const { compare } = new Intl.Collator('en', { numeric: true });
  const self = hosts.find(host => host.id === status.node);
  const peers = hosts.filter(host => host !== self).sort((a, b) => compare(a.name, b.name));
  const compact = peers.length > MAX_CARDS;
  /** @param {Host} host */
  const matches = host => `${host.name} ${host.address} ${host.role} ${host.id}`.toLowerCase().includes(filter.trim().toLowerCase());
  const groups = Object.entries(ZONES)
    .map(([name, zone]) => ({ ...zone, name, members: peers.filter(host => zoneOf(host) === name) }))
    .filter(group => group.members.length);

  const zones = groups.map(({ name, tone, title, note, members }) => {
    const nodes = members.map(host => {
      const node = (compact ? peerTile : peerRow)(host, rates.get(host.id));
      node.classList.toggle('dimmed', !matches(host));
      return node;
    });
    const notes = [plural(members.length, 'host'), note, ...(compact ? totals(members, rates) : [])];
    const heading = el('h3', [title, el('span.muted', notes.filter(Boolean).join(' · '))]);
    return el(`div.zone.${tone}`, [heading, el(compact ? 'div.tiles' : 'div', nodes)], { 'data-zone': name });
  });
  const alone = el('p.muted', 'No other hosts yet. Run "weft token create" to add one.');
  render('map', [self ? card(self, true) : '', el('div.zones', zones.length ? zones : alone)]);
  render('hosts', compact ? hostTable(groups.flatMap(group => group.members).filter(matches), rates) : []);
  renderLinks();
}
