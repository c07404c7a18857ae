// Draws the calls of a test's History. HtmlReport inlines this file into report.html, without "export".

/**
 * @typedef {object} Call
 * @property {string} key
 * @property {number} host 0 for the script
 * @property {number} fromNanos
 * @property {number} untilNanos
 * @property {string} name
 * @property {'OK' | 'FAILED' | 'OPEN'} status
 * @property {string} result
 * @property {'CULPRIT' | 'CONCURRENT' | 'SOURCE' | 'EARLIER' | 'NONE'} role
 *
 * @typedef {object} Page the helpers of report.html
 * @property {(parent: Element, name: string, attributes: object, text?: string) => SVGElement} el
 * @property {(parent: Element, name: string, text: string, style?: string) => HTMLElement} html
 * @property {(host: number) => string} hostName
 * @property {(seconds: number) => void} goTo
 */

const ROLES = {
  CULPRIT: { color: '#c0322b', text: 'no order explains this' },
  CONCURRENT: { color: '#c77b2a', text: 'concurrent' },
  SOURCE: { color: '#a05fb4', text: 'wrote the value that was read' },
  EARLIER: { color: '#4472b8', text: 'ended earlier' },
  NONE: { color: '#34465c', text: '' },
};

/** @param {number} nanos */
const callTime = nanos => (nanos / 1e9).toFixed(4) + ' s';

/** @param {Call} call */
const callText = call => `${call.name} ${call.result}`.trim();

/** @param {Call} call */
const callTitle = call => `key '${call.key}', ${callTime(call.fromNanos)}: ${callText(call)}`;

/**
 * Merges each call's start and end into the service's steps. At equal times, a start comes first and an end last.
 *
 * @param {{atNanos: number}[]} steps
 * @param {Call[]} calls
 */
export function withCalls(steps, calls) {
  /** @type {(call: Call, atNanos: number, kind: string, detail: string) => {atNanos: number}} */
  const step = (call, atNanos, kind, detail) => Object.assign({ atNanos }, { host: call.host, from: 0, kind, name: call.key, detail, role: call.role });
  const starts = calls.filter(call => call.status === 'OPEN' || call.untilNanos > call.fromNanos).map(call => step(call, call.fromNanos, 'call', call.name));
  const ends = calls.filter(call => call.status !== 'OPEN').map(call => step(call, call.untilNanos, 'return', callText(call)));
  return [...starts, ...steps, ...ends].sort((a, b) => a.atNanos - b.atNanos);
}

/**
 * Draws calls on one lane of the timeline. An open call is a hollow mark at its start.
 *
 * @param {Page} page
 * @param {Element} svg
 * @param {Call[]} calls
 * @param {(seconds: number) => number} x
 * @param {number} y the lane's top
 */
export function drawCalls(page, svg, calls, x, y) {
  for (const call of [...calls.filter(c => c.role === 'NONE'), ...calls.filter(c => c.role !== 'NONE')]) {
    const left = x(call.fromNanos / 1e9), { color } = ROLES[call.role], culprit = call.role === 'CULPRIT';
    const width = Math.max(culprit ? 5 : 1.5, call.status === 'OPEN' ? 0 : x(call.untilNanos / 1e9) - left);
    const paint = call.status === 'OK' ? { fill: color } : { fill: '#fff', stroke: color, 'stroke-width': .5 };
    page.el(svg, 'rect', { class: 'call ' + call.role, 'data-host': call.host, x: left, y: culprit ? y - 2 : y + 1, width, height: culprit ? 18 : 5, ...paint }, callTitle(call));
  }
}

/**
 * Draws the calls that explain a violation, a row each, grouped by host. The axis spaces their starts and ends evenly,
 * because only their order matters, and calls of a millisecond may lie minutes apart.
 *
 * @param {Page} page
 * @param {Element} svg
 * @param {Call[]} calls
 */
function drawOrder(page, svg, calls) {
  const WIDTH = 1200, MARGIN = 74, LABEL = 260, HEIGHT = 28, MAX_TICKS = 14, MAX_LABEL_CHARS = 60;
  const times = [...new Set(calls.flatMap(call => call.status === 'OPEN' ? [call.fromNanos] : [call.fromNanos, call.untilNanos]))].sort((a, b) => a - b);
  /** @param {number} nanos */
  const x = nanos => MARGIN + (WIDTH - MARGIN - LABEL) * times.indexOf(nanos) / Math.max(1, times.length - 1);
  const bottom = calls.length * HEIGHT + 6;
  svg.setAttribute('viewBox', `0 0 ${WIDTH} ${bottom + 18}`);
  for (const nanos of times.filter((_, i) => i % Math.ceil(times.length / MAX_TICKS) === 0)) {
    page.el(svg, 'line', { x1: x(nanos), x2: x(nanos), y1: 0, y2: bottom, stroke: '#e7ebef' });
    page.el(svg, 'text', { x: x(nanos), y: bottom + 12, class: 'tick', 'text-anchor': 'middle' }, callTime(nanos));
  }
  calls.toSorted((a, b) => a.host - b.host).forEach((call, row, rows) => {
    const y = row * HEIGHT, left = x(call.fromNanos), { color } = ROLES[call.role], open = call.status === 'OPEN', text = callText(call);
    if (rows[row - 1]?.host !== call.host) {
      page.el(svg, 'line', { x1: 0, x2: WIDTH, y1: y, y2: y, stroke: '#d6dce2' });
      page.el(svg, 'text', { x: 4, y: y + 18 }, page.hostName(call.host));
    }
    const width = Math.max(4, (open ? WIDTH - 4 : x(call.untilNanos)) - left);
    page.el(svg, 'rect', { class: call.role, x: left, y: y + 16, width, height: 9, rx: 2, fill: color, opacity: call.status === 'OK' ? 1 : .35 }, callTitle(call));
    page.el(svg, 'text', { x: left, y: y + 13, style: `fill:${color};font-weight:600` }, text.length > MAX_LABEL_CHARS ? text.slice(0, MAX_LABEL_CHARS) + '…' : text);
  });
}

/**
 * Fills the section that explains a violation of linearizability.
 *
 * @param {Page} page
 * @param {HTMLElement} section
 * @param {{atNanos: number, headline: string, reason: string}} anomaly
 * @param {Call[]} history
 * @param {[number, number, string, string][]} faults start and end in seconds, kind and detail
 */
export function showAnomaly(page, section, anomaly, history, faults) {
  const calls = history.filter(call => call.role !== 'NONE');
  section.hidden = false;
  page.html(section, 'h2', 'The ' + anomaly.headline);
  page.html(section, 'p', anomaly.reason, 'reason');
  drawOrder(page, page.el(page.html(section, 'div', '', 'pan'), 'svg', { role: 'img', 'aria-label': 'operations on the key, in order' }), calls);
  const table = page.html(section, 'table', ''), header = page.html(table, 'tr', '');
  for (const title of ['Start', 'End', 'Host', 'Operation or fault', '']) page.html(header, 'th', title);
  // The faults shown are the latest of those that were active between the first call and the violation.
  const MAX_FAULTS = 8, since = Math.min(...calls.map(call => call.fromNanos));
  const active = faults.map(([from, until, , text]) => ({ fromNanos: from * 1e9, untilNanos: until * 1e9, text }))
    .filter(fault => fault.fromNanos <= anomaly.atNanos && Math.max(fault.fromNanos, fault.untilNanos) >= since);
  const rows = [
    ...calls.map(call => {
      const open = call.status === 'OPEN';
      return { ...call, ...ROLES[call.role], untilNanos: open ? 0 : call.untilNanos, target: open ? call.fromNanos : call.untilNanos, where: page.hostName(call.host), what: callText(call) };
    }),
    ...active.slice(-MAX_FAULTS).map(fault => ({ ...fault, role: 'fault', color: '', text: 'fault', target: fault.fromNanos, where: '', what: fault.text })),
  ];
  for (const { fromNanos, untilNanos, target, where, what, role, color, text } of rows.sort((a, b) => a.fromNanos - b.fromNanos)) {
    const row = page.html(table, 'tr', '', role);
    for (const cell of [callTime(fromNanos), untilNanos ? callTime(untilNanos) : '', where, what]) page.html(row, 'td', cell);
    page.html(row, 'td', text).style.color = color;
    row.addEventListener('click', () => page.goTo(target / 1e9));
  }
  const omitted = active.length > MAX_FAULTS ? ` The timeline has ${active.length - MAX_FAULTS} more faults in this period.` : '';
  page.html(section, 'p', 'The axis shows order, not duration. Click a row to see the steps that led to it.' + omitted, 'soft');
}
