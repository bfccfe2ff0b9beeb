'use strict';
// index.d.ts describes these functions.
const { execFileSync, fork } = require('node:child_process');
const { Control } = require('./control.js');
const { launch } = require('./program.js');
const { serverOf } = require('./server.js');

// The server takes every variable that begins with MINI_REDIS_ for a setting.
const POOL = 'MINIREDIS_WORKER_POOL';
let ofThisWorker;

async function start(options) {
  const { url, exited, stop } = await launch(options);
  try {
    const control = new Control(url);
    exited.then(() => control.close());
    await control.send('TEST.SNAPSHOT', 'SAVE', 'initial');
    return Object.assign(serverOf(url, control), { stop, exited });
  } catch (error) {
    await stop();
    throw error;
  }
}

async function startWorkerServers(options = {}) {
  if (options.port ?? options.config?.port)
    throw new TypeError('The servers of workers take free ports');
  const previous = globalThis[Symbol.for(POOL)]; // of the last run in watch mode
  if (previous?.options === JSON.stringify(options) && previous.pool.connected)
    return previous.stop;

  const pool = fork(require.resolve('./pool.js'), { execArgv: [], stdio: 'ignore' });
  const exited = new Promise((resolve) => pool.on('exit', resolve));
  const { address, error } = await new Promise((resolve, reject) => {
    pool.on('message', resolve).on('error', reject).send(options);
    exited.then((status) => resolve({ error: `The pool of servers has exited with ${status}` }));
  });
  async function stop() {
    pool.ref();
    if (pool.connected) pool.disconnect();
    await exited;
  }
  if (error) {
    await stop();
    throw new Error(error);
  }
  pool.unref();
  pool.channel.unref();
  process.env[POOL] = address;
  globalThis[Symbol.for(POOL)] = { options: JSON.stringify(options), pool, stop };
  return stop;
}

function workerServer() {
  if (!ofThisWorker) {
    const { [POOL]: address, VITEST_POOL_ID, JEST_WORKER_ID } = process.env;
    if (!address) {
      throw new Error(
        "workerServer() needs globalSetup: 'mini-redis-server/global-setup' in the configuration" +
          ' of Jest or Vitest. See docs/guides/nodejs.md',
      );
    }
    // It blocks, so that the address is known before a test file imports the application.
    const request = [require.resolve('./ask-pool.js'), VITEST_POOL_ID ?? JEST_WORKER_ID ?? '1'];
    const env = { ...process.env, NODE_OPTIONS: '' };
    const { url, error } = JSON.parse(
      execFileSync(process.execPath, request, { env, input: address, encoding: 'utf8' }),
    );
    if (error) throw new Error(error);
    ofThisWorker = serverOf(url, new Control(url));
  }
  return ofThisWorker;
}

module.exports = { start, startWorkerServers, workerServer };
