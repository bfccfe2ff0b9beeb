'use strict';
// Prints the answer of pool.js for the worker in the argument. The pool's address is the input.
const { readFileSync } = require('node:fs');
const http = require('node:http');

http.get(readFileSync(0, 'utf8') + process.argv[2], { agent: false }, (response) =>
  response.pipe(process.stdout),
);
