/** @import { State } from './state.js' */

/** @typedef {{tx: number, rx: number}} Rate bits per second */

const HISTORY_SAMPLES = 60;
const MIN_INTERVAL_MILLIS = 1000;
/** Longer than an idle tunnel's probe interval, so that its rate does not flicker. */
const WINDOW_SAMPLES = 3;

/** Derives rates from the tunnels' byte counters. */
export class Throughput {
  /** @type {Map<string, Rate>} by host ID */
  rates = new Map();
  /** @type {number[]} all tunnels, both directions, oldest first */
  history = [];
  /** @type {State[]} */
  #window = [];

  /** @param {State} state */
  sample(state) {
    const last = this.#window.at(-1);
    if (last && Math.abs(state.sampledAtMillis - last.sampledAtMillis) < MIN_INTERVAL_MILLIS) return;
    const previous = this.#window[0] ?? state;
    const seconds = (state.sampledAtMillis - previous.sampledAtMillis) / 1000;
    this.#window = [...this.#window, state].slice(-WINDOW_SAMPLES);
    this.rates.clear();
    if (seconds <= 0) return;

    const tunnels = new Map(previous.hosts.map(host => [host.id, host.tunnel]));
    /** @param {number} bytes negative after a counter reset */
    const rate = bytes => (8 * Math.max(0, bytes)) / seconds;
    let total = 0;
    for (const { id, tunnel } of state.hosts) {
      const before = tunnels.get(id);
      if (!tunnel || !before) continue;
      const tx = rate(tunnel.txBytes - before.txBytes);
      const rx = rate(tunnel.rxBytes - before.rxBytes);
      this.rates.set(id, { tx, rx });
      total += tx + rx;
    }
    this.history = [...this.history, total].slice(-HISTORY_SAMPLES);
  }
}
