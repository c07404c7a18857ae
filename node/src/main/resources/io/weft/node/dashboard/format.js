export const NONE = '–';

/** @param {number} n */
export const count = n => (n < 1e12 ? n.toLocaleString('en') : `2^${Math.round(Math.log2(n))}`);

/**
 * @param {number} n
 * @param {string} noun
 */
export const plural = (n, noun) => `${count(n)} ${noun}${n === 1 ? '' : 's'}`;

/** @param {number} value negative if unknown */
export const millis = (value = -1) => (value < 0 ? NONE : `${Number(value.toPrecision(value < 100 ? 2 : 3))} ms`);

/** @param {number} value negative if unknown */
export const percent = (value = -1) => (value < 0 ? NONE : `${value}%`);

/** @param {number | undefined} bitsPerSecond */
export function bitRate(bitsPerSecond) {
  if (bitsPerSecond === undefined) return NONE;
  const power = Math.min(3, Math.floor(Math.log10(Math.max(1, bitsPerSecond)) / 3));
  return `${Number((bitsPerSecond / 1000 ** power).toPrecision(3))} ${['', 'k', 'M', 'G'][power]}bit/s`;
}

/**
 * Keeps the end of a long host name, where the hosts of a fleet differ.
 * @param {string} name
 */
export function shortName(name) {
  const label = name.replace(/\.[a-z].*/i, '');
  return label.length > 12 ? `…${label.slice(-10)}` : label;
}
