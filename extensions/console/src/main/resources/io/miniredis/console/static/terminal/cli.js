// The conventions of redis-cli: its quotes in a command, and its format of replies.
import { hex, show, toText } from '../core/bytes.js';
import { count } from '../core/format.js';

/** @type {Partial<Record<string, Bytes>>} */
const ESCAPES = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };
/** @type {Partial<Record<Bytes, string>>} */
const LETTERS = Object.fromEntries(Object.entries(ESCAPES).map(([letter, byte]) => [byte, letter]));
const WORD =
  /[ \t\r\n]*(?![ \t\r\n])([^ \t\r\n"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|[^'])*)')?(?=[ \t\r\n]|$)/sy;
const PRINTED_RAW =
  /^(info|lolwut|memory (doctor|malloc-stats)|cluster (nodes|info)|client (list|info)|latency (doctor|graph)|debug htstats(-key)?)( |$)/i;
const EMPTY = {
  '*': '(empty array)',
  '%': '(empty hash)',
  '~': '(empty set)',
  '>': '(empty push)',
};
const MARKS = { '*': ')', '%': '#', '~': '~', '>': ')' };

/** @param {Bytes} text */
const unquote = (text) =>
  text.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/gs, (_, digits, char) =>
    digits ? String.fromCharCode(parseInt(digits, 16)) : (ESCAPES[char] ?? char),
  );

/**
 * Splits a line of bytes into words; null if its quotes are unbalanced.
 *
 * @param {Bytes} line
 */
export function splitLine(line) {
  const words = [];
  const trimmed = line.replace(/[ \t\r\n]+$/, '');
  for (WORD.lastIndex = 0; WORD.lastIndex < trimmed.length;) {
    const match = WORD.exec(trimmed);
    if (!match) return null;
    const [, bare, doubleQuoted = '', singleQuoted = ''] = match;
    words.push(bare + unquote(doubleQuoted) + singleQuoted.replaceAll("\\'", "'"));
  }
  return words;
}

/** @param {string} line */
export const hasSecrets = (line) =>
  /^\s*(auth|acl\s+setuser|(hello|migrate)\s.*\bauth2?|config\s+set\s.*(pass|auth|secret)\S*)\s/i.test(
    line,
  );

/**
 * The line as the output repeats it.
 *
 * @param {string} line
 * @param {Bytes[] | null} words
 */
export const withoutSecrets = (line, words) =>
  hasSecrets(line) ? `${show(words?.[0] ?? '')} (redacted)` : line;

/** @param {Bytes} bytes */
const quote = (bytes) =>
  `"${bytes.replace(/[^ -~]|["\\]/g, (byte) => `\\${LETTERS[byte] ?? (/["\\]/.test(byte) ? byte : `x${hex(byte)}`)}`)}"`;

/** @param {Bytes} bytes */
const raw = (bytes) => toText(bytes) ?? bytes;

/**
 * Formats the reply to a command.
 *
 * @param {TypedReply} reply
 * @param {Bytes[]} command
 */
export function formatReply(reply, command) {
  const [type, content] = reply;
  const isRaw = (type === '$' || type === '=') && PRINTED_RAW.test(command.join(' '));
  return isRaw ? raw(content).replaceAll('\r', '').trimEnd() : format(reply, '');
}

/** @type {(reply: TypedReply, indent: string) => string} */
function format([type, content, omitted], indent) {
  /** @param {string} unit */
  const rest = (unit) => (omitted ? ` … (${count(omitted)} more ${unit} are not shown)` : '');
  switch (type) {
    case '+':
      return raw(content);
    case '-':
      return `(error) ${raw(content)}`;
    case ':':
      return `(integer) ${content}`;
    case ',':
      return `(double) ${content}`;
    case '(':
      return `(big number) ${content}`;
    case '#':
      return content === 't' ? '(true)' : '(false)';
    case '_':
      return '(nil)';
    case '=':
      return raw(content) + rest('bytes');
    case '$':
      return quote(content) + rest('bytes');
    default:
      return content.length
        ? formatElements(type, content, indent) + rest('elements')
        : EMPTY[type];
  }
}

/** @type {(type: AggregateType, elements: TypedReply[], indent: string) => string} */
function formatElements(type, elements, indent) {
  const step = type === '%' ? 2 : 1;
  const width = String(Math.ceil(elements.length / step)).length;
  const inner = indent + ' '.repeat(width + 2);
  const lines = [];
  for (let i = 0; i < elements.length; i += step) {
    const number = `${String(i / step + 1).padStart(width)}${MARKS[type]} `;
    const value = step === 2 && elements[i + 1];
    const arrow = value
      ? ` => ${isMultiline(value) ? `\n${inner}` : ''}${format(value, inner)}`
      : '';
    lines.push(number + format(elements[i], inner) + arrow);
  }
  return lines.join(`\n${indent}`);
}

/** @type {(reply: TypedReply) => boolean} */
function isMultiline([type, content]) {
  if (!Array.isArray(content) || content.length === 0) return false;
  return content.length > (type === '%' ? 2 : 1) || isMultiline(content[content.length - 1]);
}
