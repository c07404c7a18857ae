// Strings reach the page only as text nodes and attribute values, never as markup.

/** @typedef {Node | string} Child */

const SVG_TAGS = new Set(['svg', 'path', 'rect', 'g', 'text', 'title']);

/**
 * @param {string} selector a tag and its classes, such as `span.badge.good`
 * @param {Child | Child[]} children
 * @param {Record<string, string>} attributes
 * @returns {Element}
 */
export function el(selector, children = [], attributes = {}) {
  const [tag = 'div', ...classes] = selector.split('.').filter(Boolean);
  const node = SVG_TAGS.has(tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', tag)
    : document.createElement(tag);
  node.classList.add(...classes);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...[children].flat());
  return node;
}

/** @param {string} id */
export function byId(id) {
  const node = document.getElementById(id);
  if (!node) throw new Error(`the page has no #${id}`);
  return node;
}

/**
 * Updates an element's content in place, so that focus, selection, scrolling and open details survive a refresh.
 * @param {string} id
 * @param {Child | Child[]} children
 */
export function render(id, children) {
  patch(byId(id), el('div', children));
}

/**
 * @param {Element} target
 * @param {Element} source
 */
function patch(target, source) {
  const current = [...target.childNodes];
  const wanted = [...source.childNodes];
  for (const extra of current.slice(wanted.length)) extra.remove();
  wanted.forEach((next, i) => {
    const old = current[i];
    if (!old) {
      target.append(next);
    } else if (old.isEqualNode(next)) {
      return;
    } else if (old instanceof Element && next instanceof Element && old.tagName === next.tagName) {
      if (old instanceof HTMLDetailsElement) next.toggleAttribute('open', old.open);
      for (const name of old.getAttributeNames()) if (!next.hasAttribute(name)) old.removeAttribute(name);
      for (const { name, value } of next.attributes) old.setAttribute(name, value);
      patch(old, next);
    } else {
      old.replaceWith(next);
    }
  });
}

/**
 * @param {string[]} headings
 * @param {(Child | Child[])[][]} rows
 * @param {string} empty shown instead of a table without rows
 */
export function table(headings, rows, empty) {
  if (!rows.length) return el('p.empty', empty);
  return el('table', [
    el('thead', el('tr', headings.map(heading => el('th', heading, { scope: 'col' })))),
    el('tbody', rows.map(row => el('tr', row.map((cell, i) => el('td', el('div', cell), { 'data-heading': headings[i] ?? '' }))))),
  ]);
}

const TIME = new Intl.DateTimeFormat(undefined, {
  month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23',
});

/** @param {string | number} time in ISO 8601, or in milliseconds since the epoch */
export const timestamp = time => el('time.muted', TIME.format(new Date(time)), { title: new Date(time).toISOString() });

/** @type {Record<string, string>} */
const TONES = {
  ok: 'good', alive: 'good', up: 'good',
  warn: 'warn', suspect: 'warn', degraded: 'warn',
  fail: 'bad', failed: 'bad', down: 'bad',
  healthy: 'good', ejected: 'warn', draining: 'warn', unhealthy: 'bad', unreachable: 'bad',
  allowed: 'good', 'would-deny': 'warn', denied: 'bad',
};

/** @param {string} state of a member, a tunnel or the agent's health */
export const tone = state => TONES[state] ?? 'idle';

/** @param {string} state */
export const badge = (state, text = state) => el(`span.badge.${tone(state)}`, text);
