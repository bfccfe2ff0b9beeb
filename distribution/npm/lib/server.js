'use strict';
// index.d.ts describes these objects.
const { AssertionError } = require('node:assert');
const { Control } = require('./control.js');
const { DOCS_URL } = require('./docs.js');
const { launch } = require('./program.js');
const { hooksOf } = require('./scopes.js');

const OUTAGE_MILLIS = 86_400_000;
const CONDITIONS = ['key', 'client', 'user', 'times', 'after', 'probability', 'seed'];

function clockOf(control) {
  const send = (...words) => control.send('TEST.CLOCK', ...words);
  return {
    advance: async (millis) => new Date(await send('ADVANCE', millis)),
    set: async (time) => new Date(await send('SET', Number(time))),
    freeze: async () => void (await send('FREEZE')),
    unfreeze: async () => void (await send('UNFREEZE')),
  };
}

/** @param withoutEffect the selections that have not set a fault yet */
function faultsOf(control, withoutEffect) {
  const send = (...words) => control.send('TEST.FAULT', ...words);
  return {
    on(commands, { optional, ...conditions } = {}) {
      const unknown = Object.keys(conditions).find((name) => !CONDITIONS.includes(name));
      if (unknown) throw new TypeError(`The condition ${unknown} is not one of ${CONDITIONS}`);
      const given = CONDITIONS.filter((name) => conditions[name] !== undefined);
      const selection = [
        [commands].flat().join(),
        ...given.flatMap((name) => [name, conditions[name]]),
      ];
      if (optional) selection.push('OPTIONAL');
      else withoutEffect.add(selection);

      async function inject(...action) {
        withoutEffect.delete(selection);
        const id = await send('ADD', ...selection, ...action);
        return { hits: () => send('HITS', id), close: async () => void (await send('DEL', id)) };
      }
      return {
        inject,
        error: (message = '') => inject('ERROR', message),
        delay: (millis) => inject('DELAY', millis),
        dropReply: () => inject('DROPREPLY'),
        cutBefore: () => inject('CUTBEFORE'),
        cutAfter: () => inject('CUTAFTER'),
      };
    },
    cutConnections: (client = '*') => send('CUT', 'CLIENT', client),
    async check() {
      const [idle] = withoutEffect;
      withoutEffect.clear();
      await send('ASSERTFIRED');
      if (idle) {
        const message = `The selection '${idle.join(' ')}' set no fault. Add an effect, such as error(...).`;
        throw new AssertionError({ message, operator: 'fail' });
      }
    },
  };
}

function entryOf(pairs) {
  const field = (name) => pairs[pairs.findIndex((key, i) => i % 2 === 0 && key === name) + 1];
  return {
    command: field('command'),
    arguments: field('arguments'),
    reply: field('reply'),
    clientName: field('client-name'),
    database: field('db'),
  };
}

function journalOf(control, ...view) {
  const send = (...words) => control.send('TEST.JOURNAL', ...words, ...view);
  async function showWarnings() {
    for (const warning of await send('WARNINGS')) console.warn(warning);
  }
  async function assertCount(count, pattern) {
    await send('ASSERTCOUNT', count, pattern);
    if (count === 0) await showWarnings();
  }
  return {
    client: (name) => journalOf(control, ...view, 'CLIENT', name),
    key(pattern) {
      if (typeof pattern !== 'string') throw new TypeError(`A key is a glob, was ${pattern}`);
      return journalOf(control, ...view, 'KEY', pattern);
    },
    async entries(pattern) {
      const entries = await send('LIST', ...(pattern === undefined ? [] : ['MATCH', pattern]));
      if (entries.length === 0) await showWarnings();
      return entries.map(entryOf);
    },
    assertCount,
    assertNever: (pattern) => assertCount(0, pattern),
    assertOrder: async (...all) => void (await send('ASSERTORDER', all.length, ...all)),
    clear: async () => void (await control.send('TEST.JOURNAL', 'CLEAR')),
  };
}

/** @param file see scopes.js; only the server of a worker has one */
function serverOf(url, control, file) {
  const withoutEffect = new Set();
  const server = {
    url,
    host: control.host,
    port: control.port,
    clock: clockOf(control),
    faults: faultsOf(control, withoutEffect),
    journal: journalOf(control),
    report: () => control.send('TEST.REPORT'),
    assertUsed: async () => void (await control.send('TEST.ASSERTUSED')),
    async reset() {
      withoutEffect.clear();
      await control.send('TEST.RESET');
    },
    async setBaseline() {
      await control.send('TEST.SNAPSHOT', 'SAVE', 'baseline');
      await control.send('TEST.SNAPSHOT', 'BASELINE', 'baseline');
    },
    async outage(during, { discard = false } = {}) {
      if (typeof during !== 'function') throw new TypeError('outage takes a function to run');
      await control.send(
        'TEST.OUTAGE',
        'START',
        OUTAGE_MILLIS,
        'SKIPME',
        ...(discard ? ['DISCARD'] : []),
      );
      try {
        return await during();
      } finally {
        await control.send('TEST.OUTAGE', 'STOP');
      }
    },
  };
  return Object.assign(server, { useHooks: hooksOf(server, control, file) });
}

/** Starts a server, connects to it, and saves its state as the snapshot `initial`. */
async function startProcess(options) {
  const { url, exited, stop } = await launch(options);
  try {
    const control = new Control(url);
    exited.then(() => control.close());
    await control.send('TEST.SNAPSHOT', 'SAVE', 'initial');
    return { url, control, stop, exited };
  } catch (error) {
    await stop();
    if (!error.message.includes('node of a cluster')) throw error;
    throw new Error(
      'The test server cannot run as a cluster: remove cluster-enabled and cluster-nodes.' +
        ` See ${DOCS_URL}docs/guides/nodejs.md`,
    );
  }
}

module.exports = { serverOf, startProcess };
