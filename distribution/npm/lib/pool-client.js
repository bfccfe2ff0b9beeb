'use strict';
// Requests to pool.js: one JSON object in each direction. Not HTTP, which tests often intercept.
const { execFileSync } = require('node:child_process');
const net = require('node:net');

const REPLY_MILLIS = 330_000; // a server may have to start

// No file, since Yarn may keep this package in a zip, which a plain Node.js cannot read.
const RELAY = `process.stdin.pipe(require('net').connect(+process.argv[1], '127.0.0.1')).pipe(process.stdout)`;

function resultOf(reply) {
  const { result, error } = JSON.parse(reply);
  if (error) throw new Error(error);
  return result;
}

function askSync({ port, secret }, action, worker) {
  return resultOf(
    execFileSync(process.execPath, ['-e', RELAY, String(port)], {
      env: { ...process.env, NODE_OPTIONS: '' },
      input: JSON.stringify({ secret, action, worker }),
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: REPLY_MILLIS,
    }),
  );
}

function ask({ port, secret }, action) {
  return new Promise((resolve, reject) => {
    let reply = '';
    net
      .connect(port, '127.0.0.1')
      .on('data', (bytes) => (reply += bytes))
      .on('end', () => resolve(reply))
      .on('error', reject)
      .end(JSON.stringify({ secret, action }));
  }).then(resultOf);
}

module.exports = { ask, askSync };
