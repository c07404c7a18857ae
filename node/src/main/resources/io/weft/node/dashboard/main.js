/** @import { State } from './state.js' */
import { badge, byId, render } from './dom.js';
import { renderFlows } from './flows.js';
import { renderLinks, renderMap } from './map.js';
import {
  renderDns, renderEndpoints, renderEvents, renderHealth, renderIdentities, renderNetworks, renderPolicies, renderRoutes, renderServices, renderSummary,
} from './panels.js';
import { Throughput } from './throughput.js';

const POLL_MILLIS = 2000;
const TIMEOUT_MILLIS = 8000;
const TYPING_MILLIS = 150;

const hostSearch = /** @type {HTMLInputElement} */ (byId('host-search'));
const endpointSearch = /** @type {HTMLInputElement} */ (byId('endpoint-search'));
const flowSearch = /** @type {HTMLInputElement} */ (byId('flow-search'));
const throughput = new Throughput();
/** @type {{state: State, time: Date} | undefined} */
let latest;
let timer = 0;

function showMap() {
  if (latest) renderMap(latest.state, throughput.rates, hostSearch.value);
}

/**
 * @param {string} notice why the data is stale, or empty
 * @param {boolean} offline whether the page has stopped updating
 */
function showStale(notice, offline) {
  render('stale', notice);
  byId('stale').hidden = !notice;
  document.body.classList.toggle('offline', offline);
}

/** @param {State} state */
function show(state) {
  latest = { state, time: new Date() };
  throughput.sample(state);
  const { stale, ageSeconds } = state.status;
  showStale(stale ? `No contact with a registry quorum for ${ageSeconds} s; showing this host's last known state.` : '', false);
  renderHealth(state.status);
  renderSummary(state, throughput.history);
  renderNetworks(state.subnets);
  renderPolicies(state.policy);
  renderFlows(state.flows, flowSearch.value);
  renderServices(state);
  renderDns(state.dns);
  renderRoutes(state);
  renderIdentities(state.identities);
  renderEndpoints(state, endpointSearch.value);
  renderEvents(state);
  showMap();
}

/** @param {unknown} error */
function showOffline(error) {
  const age = latest ? ` The data below is from ${latest.time.toLocaleTimeString()}.` : '';
  document.title = 'Disconnected · Weft';
  render('health', badge('fail', 'Disconnected'));
  showStale(`No data from the agent (${error instanceof Error ? error.message : error}); retrying.${age}`, true);
}

/** The token from the URL. It moves to the browser's storage, so that a bookmark works and a screenshot shows none. */
function token() {
  const given = new URLSearchParams(location.hash.slice(1)).get('token');
  if (given !== null) {
    localStorage.setItem('token', given);
    history.replaceState(null, '', location.pathname + location.search);
  }
  return localStorage.getItem('token') ?? '';
}

/** @returns {Promise<State>} */
async function fetchState() {
  const query = new URLSearchParams({ search: endpointSearch.value });
  const response = await fetch(`dashboard/state?${query}`, {
    headers: { Authorization: `Bearer ${encodeURIComponent(token())}` },
    signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  });
  if (!response.ok) throw new Error((await response.text()).trim());
  return response.json();
}

/**
 * Starts polling after a delay. The response to any earlier request is ignored.
 * @param {number} delayMillis
 */
function poll(delayMillis) {
  clearTimeout(timer);
  const current = window.setTimeout(async () => {
    try {
      const state = await fetchState();
      if (timer === current) show(state);
    } catch (error) {
      if (timer === current) showOffline(error);
    }
    if (timer === current) poll(POLL_MILLIS);
  }, delayMillis);
  timer = current;
}

byId('theme').addEventListener('click', () => {
  const { dataset } = document.documentElement;
  const dark = dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = dark ? 'light' : 'dark';
});
byId('map').addEventListener('click', ({ target }) => {
  if (!(target instanceof HTMLButtonElement)) return;
  hostSearch.value = hostSearch.value === target.value ? '' : target.value;
  showMap();
  byId('hosts').scrollIntoView({ block: 'nearest' });
});
hostSearch.addEventListener('input', showMap);
flowSearch.addEventListener('input', () => renderFlows(latest?.state.flows ?? null, flowSearch.value));
endpointSearch.addEventListener('input', () => poll(TYPING_MILLIS));
// Browsers throttle the timers of background tabs.
document.addEventListener('visibilitychange', () => poll(0));
new ResizeObserver(renderLinks).observe(document.body);
poll(0);
