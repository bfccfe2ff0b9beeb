// Numbers, sizes and times as people read them.

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const brief = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const threeDigits = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const sixDigits = new Intl.NumberFormat('en', { maximumSignificantDigits: 6 });

export const count = (number) => whole.format(number);
export const compact = (number) => brief.format(number);
export const precise = (number) =>
  Math.abs(number) < 1e6 ? sixDigits.format(number) : compact(number);
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
export const percent = (number) => `${threeDigits.format(number)} %`;

/** Writes a number in the largest fitting unit. Each unit has the factor to the next one. */
function scaled(number, units) {
  for (const [unit, factor] of Object.entries(units)) {
    if (number < factor) return `${threeDigits.format(number)} ${unit}`;
    number /= factor;
  }
}

export const size = (bytes) =>
  scaled(Number(bytes), { B: 1000, kB: 1000, MB: 1000, GB: 1000, TB: Infinity });

export function duration(millis) {
  if (millis < 60_000) return scaled(Number(millis), { ms: 1000, s: Infinity });
  const minutes = Math.floor(millis / 60_000);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  if (hours >= 48) return `${Math.floor(hours / 24)} d`;
  return minutes % 60 ? `${hours} h ${minutes % 60} min` : `${hours} h`;
}

export const micros = (number) =>
  number < 1000 ? `${threeDigits.format(number)} µs` : duration(number / 1000);

export const clock = (millis) => new Date(millis).toLocaleTimeString('en-GB');

/** The time of a moment of today; else its date too. */
export const moment = (millis) =>
  new Date(millis).toDateString() === new Date().toDateString() ? clock(millis) : dateTime(millis);

/** The local date and time, as 2026-03-01 14:30:05. */
export const dateTime = (millis) => new Date(millis).toLocaleString('sv');
