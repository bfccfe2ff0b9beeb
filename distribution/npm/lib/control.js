'use strict';
const { AssertionError } = require('node:assert');
const net = require('node:net');

const REPLY_MILLIS = 60_000;

/** Reads a RESP2 value at an offset. Returns it with the offset after it, or null if it is cut. */
function parse(bytes, offset) {
  const end = bytes.indexOf('\r\n', offset);
  if (end < 0) return null;
  const type = String.fromCharCode(bytes[offset]);
  const line = bytes.toString('utf8', offset + 1, end);
  const number = Number(line);
  let next = end + 2;
  if (type === '+') return [line, next];
  if (type === '-') return [{ error: line }, next];
  if (type === ':') return [number, next];
  if (number < 0) return [null, next];
  if (type === '$') {
    const last = next + number;
    return last + 2 > bytes.length ? null : [bytes.toString('utf8', next, last), last + 2];
  }
  const elements = [];
  while (elements.length < number) {
    const element = parse(bytes, next);
    if (!element) return null;
    elements.push(element[0]);
    next = element[1];
  }
  return [elements, next];
}

/** One socket, which keeps the process alive only while it waits for a reply. */
class Connection {
  #waiting = [];
  #input = Buffer.alloc(0);

  constructor(host, port) {
    let reason = 'it has closed the connection';
    this.socket = net
      .connect({ host, port, noDelay: true })
      .on('data', (bytes) => this.#receive(bytes))
      .on('timeout', () => this.socket.destroy(new Error(`no reply in ${REPLY_MILLIS} ms`)))
      .on('error', (error) => (reason = error.message))
      .on('close', () => {
        const error = `The test server at ${host}:${port} cannot be reached: ${reason}`;
        this.#waiting.splice(0).forEach((resolve) => resolve({ error }));
      });
  }

  /** Never rejects: a failure is a reply of the form `{ error }`. */
  request(words) {
    const bulks = words.map(String).map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    this.socket
      .ref()
      .setTimeout(REPLY_MILLIS)
      .write(`*${words.length}\r\n${bulks.join('')}`);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #receive(bytes) {
    this.#input = Buffer.concat([this.#input, bytes]);
    for (let reply; (reply = parse(this.#input, 0));) {
      this.#input = this.#input.subarray(reply[1]);
      this.#waiting.shift()?.(reply[0]);
    }
    if (this.#waiting.length === 0) this.socket.unref().setTimeout(0);
  }
}

/** Sends the TEST.* commands, on a connection that outlasts faults and outages. */
class Control {
  #password;
  #connection;
  #isClosed = false;

  constructor(url) {
    if (!url.startsWith('redis://')) {
      throw new Error(`The test server needs a TCP port without TLS, but has only ${url}`);
    }
    const address = new URL(url);
    this.host = address.hostname.replace(/^\[|\]$/g, '');
    this.port = Number(address.port);
    this.#password = decodeURIComponent(address.password);
  }

  async send(...words) {
    if (this.#isClosed) throw new Error('The test server has stopped'); // its port may be another's
    if (!this.#connection?.socket.writable) {
      this.#connection = new Connection(this.host, this.port);
      if (this.#password) this.#connection.request(['AUTH', this.#password]);
    }
    const reply = await this.#connection.request(words);
    if (reply?.error === undefined) return reply;
    const message = reply.error.replaceAll('\t', '\n');
    throw message.startsWith('ASSERTION ')
      ? new AssertionError({ message: message.slice('ASSERTION '.length), operator: 'fail' })
      : new Error(message);
  }

  /** The next command connects again. */
  disconnect() {
    this.#connection?.socket.destroy();
  }

  close() {
    this.#isClosed = true;
    this.disconnect();
  }
}

module.exports = { Control };
