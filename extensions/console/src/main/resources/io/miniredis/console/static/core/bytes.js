// Keys and values are "bytes": strings with one byte in each character.
// Of a very long value, the server sends only { $start, length }.

const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
/* eslint-disable no-control-regex -- these patterns are about control characters */
const CONTROL = /[\0-\x08\x0b-\x1f\x7f]/;
const INVISIBLE = /([\0-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]+)/;
/* eslint-enable no-control-regex */
const NOT_PLAIN_ASCII = /([^ -[\]-~]+)/;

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
 * One line of text for any bytes, cut after about `limit` of them. The parts at odd indexes are
 * escaped bytes.
 *
 * @param {Scalar} value
 */
export function showInParts(value, limit = 300) {
  const bytes = startOf(value);
  const isLong = isCut(value) || bytes.length > limit;
  const shown = isLong ? withoutCutCharacter(bytes.slice(0, limit)) : bytes;
  const text = toText(shown);
  const parts =
    text?.split(INVISIBLE).map((part, i) => (i % 2 ? escape(toBytes(part)) : part)) ??
    shown.split(NOT_PLAIN_ASCII).map(escape);
  if (isLong) parts[parts.length - 1] += '…';
  return parts;
}

/** @type {(value: Scalar, limit?: number) => string} */
export const show = (value, limit) => showInParts(value, limit).join('');

/**
 * The glob pattern that matches these bytes, and no others.
 *
 * @param {Bytes} bytes
 */
export const toLiteral = (bytes) => bytes.replace(/[\\*?[\]]/g, '\\$&');

/**
 * The bytes of a character in each of its cases that has their length.
 *
 * @param {string} char
 */
function spellingsOf(char) {
  const upper = char.toUpperCase();
  const atEndOfWord = `A${upper}`.toLowerCase().slice(1); // Greek has a final sigma
  const forms = [char, upper, char.toLowerCase(), upper.toLowerCase(), atEndOfWord]
    .filter((form) => [...form].length === 1)
    .map(toBytes);
  return [...new Set(forms.filter((form) => form.length === forms[0].length))];
}

/**
 * What the server needs for a search. Text is literal, and is found anywhere and in any case.
 *
 * A glob pattern matches bytes, so each byte of a character has its own class. If the cases of a
 * letter differ in several bytes, those classes match other letters too, and `spellings` excludes
 * these.
 *
 * @param {TextSearch} search
 * @returns {TextMatch}
 */
export function toMatch({ q = '', glob }) {
  if (!q || glob) return { pattern: q };
  const text = toText(q);
  if (text === null) return { pattern: `*${toLiteral(q)}*` };
  const spellings = [...text].map(spellingsOf);
  const letters = spellings.map((forms) =>
    [...forms[0]].map((_, i) => [...new Set(forms.map((form) => form[i]))].join('')),
  );
  const parts = letters.flat().map((each) => (each.length > 1 ? `[${each}]` : toLiteral(each)));
  const isExact = letters.every((classes) => classes.filter((each) => each.length > 1).length < 2);
  return { pattern: `*${parts.join('')}*`, spellings: isExact ? undefined : spellings };
}

/**
 * Whether a value that the pattern has found is a real match, as TextMatch.java decides it on the
 * server. A value that was cut may have the text in its unseen part.
 *
 * @type {(match: TextMatch, value: Scalar) => boolean}
 */
export function isExactMatch({ spellings }, value) {
  if (!spellings || isCut(value)) return true;
  /** @param {Bytes} bytes */
  const literal = (bytes) => bytes.replace(/[^]/g, (byte) => `\\x${hex(byte)}`);
  const letters = spellings.map((forms) => `(?:${forms.map(literal).join('|')})`);
  return new RegExp(letters.join('')).test(String(value));
}
