'use strict';
// index.d.ts describes these functions.
const { fork } = require('node:child_process');
const { writeSync } = require('node:fs'); // Jest's forceExit silences process.stderr
const { Control } = require('./control.js');
const { DOCS_URL } = require('./docs.js');
const { ask, askSync } = require('./pool-client.js');
const { hasAllFiles } = require('./runners.js');
const { serverOf, startProcess } = require('./server.js');

// The server takes every variable that begins with MINI_REDIS_ for a setting.
const POOL = 'MINIREDIS_WORKER_POOL';
let ofThisWorker;

async function start(options) {
  const { url, control, stop, exited } = await startProcess(options);
  return Object.assign(serverOf(url, control), { stop, exited });
}

function globalSetup(options = {}) {
  return (run) => startPool(options, run);
}

/** Fails a complete run that has passed without a client, and warns after any other such run. */
function judgeUsage(address, run) {
  const { unused, haveAllPassed } = askSync(address, 'usage');
  if (unused && haveAllPassed && hasAllFiles(run)) {
    writeSync(2, `\nMini-Redis fails this run. ${unused}\n`);
    process.exitCode ||= 1;
    if (run.forceExit) process.exit(); // before its own listener, which exits with 0
  } else if (unused) {
    writeSync(
      2,
      '\nMini-Redis warning: no client has connected to a test server in this run. If these tests' +
        " should use Redis, check the application's address. See" +
        ` ${DOCS_URL}docs/reference/testing.md#unused-servers\n`,
    );
  }
}

async function startPool(options, run) {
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
  const judge = () => pool.connected && address && judgeUsage(address, run);
  const judgeOnExit = (status) => status || judge(); // Ctrl-C has ended the pool too
  process.on('exit', judgeOnExit); // Jest calls no teardown that a global setup returns
  async function stop() {
    process.off('exit', judgeOnExit);
    judge();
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
  process.env[POOL] = JSON.stringify(address);
  globalThis[Symbol.for(POOL)] = { options: JSON.stringify(options), pool, stop };
  return stop;
}

function workerServer() {
  if (!ofThisWorker) {
    const { [POOL]: address, VITEST_POOL_ID, JEST_WORKER_ID } = process.env;
    if (!address) {
      throw new Error(
        "workerServer() needs globalSetup: 'mini-redis-server/global-setup' in the configuration" +
          ` of Jest or Vitest. See ${DOCS_URL}docs/guides/nodejs.md`,
      );
    }
    const pool = JSON.parse(address);
    const worker = VITEST_POOL_ID ?? JEST_WORKER_ID ?? '1';
    // These block, so that the server is ready before a test file imports the application.
    const url = askSync(pool, 'url', worker);
    ofThisWorker = serverOf(url, new Control(url), {
      begin: () => askSync(pool, 'beginFile', worker),
      pass: () => ask(pool, 'passFile'),
    });
  }
  return ofThisWorker;
}

module.exports = { globalSetup, start, workerServer };
