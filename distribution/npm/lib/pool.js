'use strict';
// The process that owns the servers of a test run, since a worker keeps nothing from one test file
// to the next. It starts a worker's server on request, and ends with the test runner.
const { randomUUID } = require('node:crypto');
const http = require('node:http');
const { start } = require('./index.js');

const servers = new Map();

function serverOf(worker, options) {
  if (!servers.has(worker)) {
    const starting = start(options);
    const forget = () => servers.delete(worker);
    starting.then((server) => server.exited).then(forget, forget);
    servers.set(worker, starting);
  }
  return servers.get(worker).then(
    ({ url }) => ({ url }),
    ({ message }) => ({ error: message }),
  );
}

process.once('message', async (options) => {
  // The first server reports a wrong setting once, and creates the start-up cache for all.
  const { error } = await serverOf('1', options);
  const secret = `/${randomUUID()}/`;
  const listener = http.createServer(async ({ url }, response) => {
    if (!url.startsWith(secret)) return void response.writeHead(404).end();
    response.end(JSON.stringify(await serverOf(url.slice(secret.length), options)));
  });
  listener.listen(0, '127.0.0.1', () =>
    process.send({ error, address: `http://127.0.0.1:${listener.address().port}${secret}` }),
  );
});

process.on('disconnect', async () => {
  await Promise.allSettled([...servers.values()].map(async (server) => (await server).stop()));
  process.exit();
});
