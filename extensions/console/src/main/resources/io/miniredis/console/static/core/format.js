// Numbers, sizes and times as people read them.

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const brief = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const threeDigits = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const sixDigits = new Intl.NumberFormat('en', { maximumSignificantDigits: 6 });

/** @param {number} number */
export const count = (number) => whole.format(number);

/** @param {number} number */
export const compact = (number) => brief.format(number);

/** @param {number} number */
export const precise = (number) =>
  Math.abs(number) < 1e6 ? sixDigits.format(number) : compact(number);

/** @type {(number: number, noun: string) => string} */
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/** @param {number} number */
export const percent = (number) => `${threeDigits.format(number)} %`;

/**
 * Writes a number in the largest fitting unit.
 *
 * @param {number} number
 * @param {string[]} units each is 1000 times the one before
 */
function scaled(number, units) {
  let unit = 0;
  for (; number >= 1000 && unit < units.length - 1; unit++) number /= 1000;
  return `${threeDigits.format(number)} ${units[unit]}`;
}

/** @param {number} bytes */
export const size = (bytes) => scaled(bytes, ['B', 'kB', 'MB', 'GB', 'TB']);

/** @param {number} millis */
export function duration(millis) {
  if (millis < 60_000) return scaled(millis, ['ms', 's']);
  const minutes = Math.floor(millis / 60_000);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours >= 48) return `${Math.floor(hours / 24)} d`;
  return minutes % 60 ? `${hours} h ${minutes % 60} min` : `${hours} h`;
}

/** @param {number} number */
export const micros = (number) =>
  number < 1000 ? `${threeDigits.format(number)} µs` : duration(number / 1000);

/** @param {number} millis */
export const clock = (millis) => new Date(millis).toLocaleTimeString('en-GB');

/**
 * The time of a moment of today; else its date too.
 *
 * @param {number} millis
 */
export const moment = (millis) =>
  new Date(millis).toDateString() === new Date().toDateString() ? clock(millis) : dateTime(millis);

/**
 * The local date and time, as 2026-03-01 14:30:05.
 *
 * @param {number} millis
 */
export const dateTime = (millis) => new Date(millis).toLocaleString('sv');
