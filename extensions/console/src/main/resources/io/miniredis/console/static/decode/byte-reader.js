import { escape, toArray, toText } from '../core/bytes.js';

const MAX_DEPTH = 64;
const MAX_VALUES = 100_000;

/** Reads big-endian data. It throws at the end of the data, and when values are too many or too deep. */
export class ByteReader {
  #bytes;
  #view;
  #at = 0;
  #depth = 0;
  #values = 0;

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

  /** Reads a type of DataView, such as Int16. An integer that a number would round becomes text. */
  number(type) {
    const value = this.#view[`get${type}`](this.#at);
    this.#at += type.match(/\d+/)[0] / 8;
    if (typeof value !== 'bigint') return value;
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }

  bytes(length) {
    if (length < 0 || this.#at + length > this.#bytes.length)
      throw new RangeError('the data ends early');
    return this.#bytes.slice(this.#at, (this.#at += length));
  }

  text(length) {
    const bytes = this.bytes(length);
    return toText(bytes) ?? escape(bytes);
  }

  /** Reads `length` values with a function. */
  repeat(length, read) {
    if (++this.#depth > MAX_DEPTH || (this.#values += length) > MAX_VALUES || length < 0)
      throw new RangeError('the data is too complex');
    const values = Array.from({ length }, read);
    this.#depth--;
    return values;
  }
}
