// Keys and values are "bytes": strings with one byte in each character.
// Of a very long value, the server sends only { $start, length }.

const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/* eslint-disable no-control-regex -- these patterns are about control characters */
const CONTROL = /[\0-\x08\x0b-\x1f\x7f]/;
const INVISIBLE = /[\0-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;
/* eslint-enable no-control-regex */

/** @param {Bytes} byte */
export const hex = (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0');

/**
 * @param {unknown} value
 * @returns {value is Cut}
 */
export const isCut = (value) => value instanceof Object && '$start' in value;

/** @param {Scalar} value */
export const startOf = (value) => (isCut(value) ? value.$start : String(value));

/** @param {Bytes} bytes */
export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let i = 0; i < bytes.length; i++) array[i] = bytes.charCodeAt(i);
  return array;
}

/** @param {Uint8Array} array */
export function fromArray(array) {
  let bytes = '';
  for (let i = 0; i < array.length; i += 8192)
    bytes += String.fromCharCode(...array.subarray(i, i + 8192));
  return bytes;
}

/** @param {string} text */
export const toBytes = (text) => fromArray(new TextEncoder().encode(text));

/**
 * Decodes UTF-8; null if the bytes are invalid.
 *
 * @param {Bytes} bytes
 */
export function toText(bytes) {
  try {
    return strictDecoder.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/**
 * Drops the last character of UTF-8 that was cut, since it may be incomplete.
 *
 * @param {Bytes} bytes
 */
export const withoutCutCharacter = (bytes) => bytes.replace(/[\xc0-\xff][\x80-\xbf]{0,2}$/, '');

/**
 * The text of bytes that a text field returns unchanged; null for all others.
 *
 * @param {Bytes} bytes
 */
export const toPlainText = (bytes) => (CONTROL.test(bytes) ? null : toText(bytes));

/**
 * Writes \xNN for each byte that is not printable ASCII, and for the backslash.
 *
 * @param {Bytes} bytes
 */
export const escape = (bytes) => bytes.replace(/[^ -[\]-~]/g, (byte) => `\\x${hex(byte)}`);

/** @param {string} text */
export const unescape = (text) =>
  toBytes(text).replace(/\\x([0-9a-f]{2})/gi, (_, digits) =>
    String.fromCharCode(parseInt(digits, 16)),
  );

/**
 * One line of text for any bytes, cut after about `limit` of them.
 *
 * @param {Scalar} value
 */
export function show(value, limit = 300) {
  const bytes = startOf(value);
  const isLong = isCut(value) || bytes.length > limit;
  const shown = isLong ? withoutCutCharacter(bytes.slice(0, limit)) : bytes;
  const text = toText(shown)?.replace(INVISIBLE, (char) => escape(toBytes(char))) ?? escape(shown);
  return isLong ? `${text}…` : text;
}

/**
 * The glob pattern that matches these bytes, and no others.
 *
 * @param {Bytes} bytes
 */
export const toLiteral = (bytes) => bytes.replace(/[\\*?[\]]/g, '\\$&');

/**
 * The glob pattern for a character in either case. Redis matches bytes, so each has its own class.
 *
 * @param {string} char
 * @param {boolean} isStrict
 */
function inAnyCase(char, isStrict) {
  const bytes = toBytes(char);
  const forms = [bytes, toBytes(char.toLowerCase()), toBytes(char.toUpperCase())].filter(
    (form) => form.length === bytes.length && [...(toText(form) ?? '')].length === 1,
  );
  const classes = [...bytes].map((_, i) => [...new Set(forms.map((form) => form[i]))].join(''));
  if (isStrict && classes.filter((each) => each.length > 1).length > 1) return toLiteral(bytes);
  return classes.map((each) => (each.length > 1 ? `[${each}]` : toLiteral(each))).join('');
}

/**
 * The glob pattern for a search. Text is literal, and is found anywhere and in any case.
 *
 * If the cases of a letter differ in several bytes, their classes match other letters too. A change
 * must not hit those, so in its `strict` pattern such a letter matches only itself.
 *
 * @param {TextSearch} search
 */
export function toPattern({ q = '', glob }, { strict = false } = {}) {
  if (!q || glob) return q;
  const text = toText(q);
  if (text === null) return `*${toLiteral(q)}*`;
  return `*${[...text].map((char) => inAnyCase(char, strict)).join('')}*`;
}
