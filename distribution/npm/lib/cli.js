#!/usr/bin/env node
'use strict';
const { constants } = require('node:os');
const { run } = require('./program.js');

function fail(error) {
  console.error(error.message);
  process.exit(1);
}

// This replaces the arguments in the process list, where other users could read a password.
if (process.platform !== 'win32') process.title = 'mini-redis';

try {
  const server = run(process.argv.slice(2), 'inherit');
  server.on('error', fail);
  server.on('exit', (status, signal) => process.exit(status ?? 128 + constants.signals[signal]));
  // A terminal sends Ctrl-C to both processes, and a second SIGINT would skip the final save.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => process.platform === 'win32' || server.kill('SIGTERM'));
  }
  if (process.argv[2] === 'test-server') {
    const parent = process.ppid;
    setInterval(() => process.ppid === parent || server.kill('SIGTERM'), 200);
  }
} catch (error) {
  fail(error);
}
