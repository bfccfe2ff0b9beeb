'use strict';
// index.d.ts describes these functions.
const { fork } = require('node:child_process');
const { writeSync } = require('node:fs'); // Jest's forceExit silences process.stderr
const { Control } = require('./control.js');
const { DOCS_URL } = require('./docs.js');
const { ask, askSync } = require('./pool-client.js');
const { addressOfThisProject, assign, keyOf, pools } = require('./projects.js');
const { hasAllFiles } = require('./runners.js');
const { serverOf, startProcess } = require('./server.js');

let ofThisWorker;

async function start(options) {
  const { url, control, stop, exited } = await startProcess(options);
  return Object.assign(serverOf(url, control), { stop, exited });
}

function globalSetup(options = {}) {
  return async (run, jestProject) => {
    const key = keyOf(options);
    // Another project, or the last run in watch mode, may have started it.
    if (!pools.get(key)?.pool.connected) pools.set(key, await startPool(options, run));
    assign(key, run, jestProject);
    return pools.get(key).stop;
  };
}

/** Fails a complete run that has passed without a client, and warns after any other such run. */
function judgeUsage(address, run) {
  const { unused, haveAllPassed, hasWorkers } = askSync(address, 'usage');
  if (!hasWorkers && pools.size > 1) return; // the projects have replaced the root's settings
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
  return { address, pool, stop };
}

function workerServer() {
  if (!ofThisWorker) {
    const { VITEST_POOL_ID, JEST_WORKER_ID } = process.env;
    const pool = addressOfThisProject();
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
