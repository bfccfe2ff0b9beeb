// MessagePack, by https://github.com/msgpack/msgpack/blob/master/spec.md
import { escape } from '../core/bytes.js';
import { ByteReader } from './byte-reader.js';

const UNSIGNED = ['Uint8', 'Uint16', 'Uint32'];
const NUMBERS = [
  'Float32',
  'Float64',
  ...UNSIGNED,
  'BigUint64',
  'Int8',
  'Int16',
  'Int32',
  'BigInt64',
];

/** Decodes one value that fills the bytes, or throws. */
export function readMessagePack(bytes) {
  const input = new ByteReader(bytes);
  const array = (length) => input.repeat(length, value);
  const map = (length) => Object.fromEntries(input.repeat(length, () => [value(), value()]));
  const extension = (length) => ({
    extension: input.number('Int8'),
    data: escape(input.bytes(length)),
  });
  const length = (width) => input.number(UNSIGNED[width]);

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
    if (type <= 0xd3) return input.number(NUMBERS[type - 0xca]);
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
