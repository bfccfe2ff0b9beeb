'use strict';
// The process that owns the servers of a test run, since a worker keeps nothing from one test file
// to the next. It starts a worker's server on request, and ends with the test runner.
const { randomUUID } = require('node:crypto');
const net = require('node:net');
const { startProcess } = require('./server.js');

const servers = new Map();
const files = { begun: 0, passed: 0 };
let options;
let hasWorkers = false;
let wasReplaced = false; // which takes a client

function startFor(worker, port) {
  const starting = startProcess({ ...options, port });
  servers.set(worker, starting);
  starting.then(
    ({ control }) => control.disconnect(), // a test would count it among the clients
    () => servers.delete(worker),
  );
  return starting;
}

const actions = {
  async url(worker) {
    hasWorkers = true;
    return (await (servers.get(worker) ?? startFor(worker))).url;
  },

  /** Removes all that the worker's last file has left, even if none of its hooks ran. */
  async beginFile(worker) {
    files.begun++;
    const { control, stop } = await servers.get(worker);
    try {
      await control.send('TEST.SNAPSHOT', 'BASELINE', 'initial');
      await control.send('TEST.RESET');
      control.disconnect();
    } catch {
      wasReplaced = true; // that file has shut it down, or changed its password
      await stop();
      await startFor(worker, control.port);
    }
  },

  passFile: () => void files.passed++,

  /** `unused` is the server's message if none of them has had a client. */
  async usage() {
    const checks = await Promise.allSettled(
      [...servers.values()].map(async (server) => (await server).control.send('TEST.ASSERTUSED')),
    );
    const isUsed = wasReplaced || checks.some(({ reason }) => reason?.name !== 'AssertionError');
    return {
      unused: isUsed ? undefined : checks[0]?.reason.message,
      hasWorkers,
      haveAllPassed: files.begun > 0 && files.passed === files.begun,
    };
  },
};

const SECRET = randomUUID();

async function answer(request) {
  try {
    const { secret, action, worker } = JSON.parse(request);
    if (secret !== SECRET) throw new Error('This is the pool of another test run');
    return { result: await actions[action](worker) };
  } catch ({ message }) {
    return { error: message };
  }
}

process.once('message', async (given) => {
  options = given;
  try {
    await startFor('1'); // reports a wrong setting once
  } catch ({ message }) {
    return void process.send({ error: message });
  }
  const listener = net.createServer({ allowHalfOpen: true }, (socket) => {
    let request = '';
    socket
      .on('data', (bytes) => (request += bytes))
      .on('end', async () => socket.end(JSON.stringify(await answer(request))))
      .on('error', () => {}); // the runner has killed that worker
  });
  listener.listen(0, '127.0.0.1', () =>
    process.send({ address: { port: listener.address().port, secret: SECRET } }),
  );
});

process.on('disconnect', async () => {
  await Promise.allSettled([...servers.values()].map(async (server) => (await server).stop()));
  process.exit();
});
