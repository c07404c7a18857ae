/** @import { Flow, State } from './state.js' */
import { badge, el, render, table, timestamp, tone } from './dom.js';
import { count } from './format.js';

const WIDTH = 640;
const BOX = 200;
const ROW = 52;
const MAX_CHARS = 24;
/** Keeps apart the lines of one pair that has several verdicts. */
const OFFSETS = new Map([['would-deny', -11], ['denied', 11]]);

/** @param {string} text */
const shorten = text => text.length > MAX_CHARS ? `${text.slice(0, 8)}…${text.slice(9 - MAX_CHARS)}` : text;

/**
 * Lays out the clients or the servers, each with its own row.
 * @param {Flow[]} flows
 * @param {'from' | 'to'} end
 * @param {number} x
 */
function column(flows, end, x) {
  /** @param {Flow} flow */
  const key = flow => `${flow.network} ${flow[end]}`;
  const workloads = new Map(flows.map(flow => [key(flow), flow]));
  const keys = [...workloads.keys()];
  /** @param {Flow} flow */
  const y = flow => (keys.indexOf(key(flow)) + 0.5) * ROW;
  const boxes = [...workloads.values()].map(flow => el('g.workload', [
    el('title', flow[end]),
    el('rect', [], { y: '-21', width: `${BOX}`, height: '42', rx: '8' }),
    el('text', shorten(flow[end]), { x: '10', y: '-3' }),
    el('text.muted', shorten(flow.network), { x: '10', y: '13' }),
  ], { transform: `translate(${x} ${y(flow)})` }));
  return { boxes, y };
}

/** @param {Flow[]} flows */
function diagram(flows) {
  const right = WIDTH - BOX;
  const clients = column(flows, 'from', 0);
  const servers = column(flows, 'to', right);
  const lines = new Map(flows.map(flow => {
    const offset = OFFSETS.get(flow.verdict) ?? 0;
    const start = clients.y(flow) + offset;
    const end = servers.y(flow) + offset;
    const d = `M${BOX} ${start}C${WIDTH / 2} ${start} ${WIDTH / 2} ${end} ${right - 8} ${end}`;
    return [d, el(`g.flow.${tone(flow.verdict)}`, [
      el('title', `${flow.from} → ${flow.to}: ${flow.verdict}`),
      el('path.line', [], { d }),
      el('path', [], { d: `M${right} ${end}l-9 -4.5v9z` }),
    ])];
  }));
  const height = ROW * Math.max(clients.boxes.length, servers.boxes.length);
  return el('svg', [...lines.values(), ...clients.boxes, ...servers.boxes],
    { viewBox: `-1 0 ${WIDTH + 2} ${height}`, role: 'img', 'aria-label': 'Clients and the servers that they connect to' });
}

/**
 * @param {State['flows']} flows
 * @param {string} search
 */
export function renderFlows(flows, search) {
  if (!flows) return;
  const { total, rows, gaps } = flows;
  const words = search.toLowerCase().split(/\s+/);
  const shown = rows.filter(row => words.every(word => [row.network, row.from, row.to, row.port, row.verdict, row.policy].join(' ').toLowerCase().includes(word)));
  render('flow-count', rows.length < total ? `${count(total)} in total; showing ${rows.length}` : 'which workloads talk to which');
  render('flow-gaps', gaps.map(gap => el('div.warning.warn', [el('b', 'incomplete'), gap])));
  render('flow-map', shown.length ? diagram(shown) : []);
  const cells = shown.map(({ from, to, port, verdict, policy, reason, lastSeenMillis }) =>
    [`${from} → ${to}`, port, badge(verdict), [policy, el('div.muted', reason ?? '')], timestamp(lastSeenMillis)]);
  render('flows', table(['Flow', 'Port', 'Verdict', 'Policy', 'Last seen'], cells, total ? 'No flow matches the filter.' : 'No flows yet.'));
}
