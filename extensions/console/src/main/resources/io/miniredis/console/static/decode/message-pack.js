// MessagePack, by https://github.com/msgpack/msgpack/blob/master/spec.md
import { escape } from '../core/bytes.js';
import { ByteReader } from './byte-reader.js';

/** @import { Plain } from './byte-reader.js' */

const UNSIGNED = /** @type {const} */ (['Uint8', 'Uint16', 'Uint32']);
const SIGNED = /** @type {const} */ (['Int8', 'Int16', 'Int32']);

/**
 * Decodes one value that fills the bytes, or throws.
 *
 * @param {Bytes} bytes
 */
export function readMessagePack(bytes) {
  const input = new ByteReader(bytes);
  /** @param {number} length */
  const array = (length) => input.repeat(length, value);
  /** @param {number} length */
  const map = (length) => Object.fromEntries(input.repeat(length, () => [value(), value()]));
  /** @param {number} length */
  const extension = (length) => ({
    extension: input.number('Int8'),
    data: escape(input.bytes(length)),
  });
  /** @param {number} width */
  const length = (width) => input.number(UNSIGNED[width]);

  /** @returns {Plain} */
  function value() {
    const type = input.number('Uint8');
    if (type <= 0x7f) return type;
    if (type <= 0x8f) return map(type - 0x80);
    if (type <= 0x9f) return array(type - 0x90);
    if (type <= 0xbf) return input.text(type - 0xa0);
    if (type === 0xc0) return null;
    if (type === 0xc1) throw new RangeError('the type is unused');
    if (type <= 0xc3) return type === 0xc3;
    if (type <= 0xc6) return escape(input.bytes(length(type - 0xc4)));
    if (type <= 0xc9) return extension(length(type - 0xc7));
    if (type <= 0xcb) return input.number(type === 0xca ? 'Float32' : 'Float64');
    if (type <= 0xce) return input.number(UNSIGNED[type - 0xcc]);
    if (type === 0xcf) return input.long('BigUint64');
    if (type <= 0xd2) return input.number(SIGNED[type - 0xd0]);
    if (type === 0xd3) return input.long('BigInt64');
    if (type <= 0xd8) return extension(2 ** (type - 0xd4));
    if (type <= 0xdb) return input.text(length(type - 0xd9));
    if (type <= 0xdd) return array(length(type - 0xdb));
    if (type <= 0xdf) return map(length(type - 0xdd));
    return type - 0x100;
  }

  const result = value();
  if (!input.atEnd) throw new RangeError('further data follows');
  return result;
}
