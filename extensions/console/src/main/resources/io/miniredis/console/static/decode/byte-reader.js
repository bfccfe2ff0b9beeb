import { escape, toArray, toText } from '../core/bytes.js';

const MAX_DEPTH = 64;
const MAX_VALUES = 100_000;

/**
 * @typedef {`${'Int' | 'Uint'}${8 | 16 | 32}` | 'Float32' | 'Float64'} NumberType
 * @typedef {string | number | boolean | null | Plain[] | { [name: string]: Plain }} Plain
 */

/** Reads big-endian data. It throws at the end, and when values are too many or too deep. */
export class ByteReader {
  #bytes;
  #view;
  #at = 0;
  #depth = 0;
  #values = 0;

  /** @param {Bytes} bytes */
  constructor(bytes) {
    this.#bytes = bytes;
    this.#view = new DataView(toArray(bytes).buffer);
  }

  get atEnd() {
    return this.#at === this.#bytes.length;
  }

  peek() {
    return this.#view.getUint8(this.#at);
  }

  /** @param {NumberType} type */
  number(type) {
    const value = this.#view[`get${type}`](this.#at);
    this.#at += Number(type.replace(/\D+/, '')) / 8;
    return value;
  }

  /**
   * Reads an integer of 64 bits. One that a number would round becomes text.
   *
   * @param {'BigInt64' | 'BigUint64'} type
   */
  long(type) {
    const value = this.#view[`get${type}`](this.#at);
    this.#at += 8;
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }

  /** @param {number} length */
  bytes(length) {
    if (length < 0 || this.#at + length > this.#bytes.length)
      throw new RangeError('the data ends early');
    return this.#bytes.slice(this.#at, (this.#at += length));
  }

  /** @param {number} length */
  text(length) {
    const bytes = this.bytes(length);
    return toText(bytes) ?? escape(bytes);
  }

  /**
   * Reads `length` values with a function.
   *
   * @template T
   * @param {number} length
   * @param {(index: number) => T} read
   */
  repeat(length, read) {
    if (++this.#depth > MAX_DEPTH || (this.#values += length) > MAX_VALUES || length < 0)
      throw new RangeError('the data is too complex');
    const values = Array.from({ length }, (_, index) => read(index));
    this.#depth--;
    return values;
  }
}
