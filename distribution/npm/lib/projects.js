'use strict';
// A run has one pool of servers for each distinct set of options. This module tells the workers of
// each project of Jest or Vitest which pool is theirs.
const { hash } = require('node:crypto');
const { mkdirSync, renameSync, writeFileSync } = require('node:fs');
const path = require('node:path');
const { DOCS_URL } = require('./docs.js');

// The server takes every variable that begins with MINI_REDIS_ for a setting.
const ADDRESSES = 'MINIREDIS_WORKER_POOLS';
const PROJECT_POOL = 'MINIREDIS_PROJECT_POOL';

// A runner may load this module once for each global setup.
const { pools, jestProjects } = (globalThis[Symbol.for(ADDRESSES)] ??= {
  pools: new Map(),
  jestProjects: new Map(),
});

const keyOf = (options) => hash('sha256', JSON.stringify(options)).slice(0, 16);

/** Gives a pool to a project, given the arguments of its global setup. */
function assign(key, run, jestProject) {
  process.env[ADDRESSES] = JSON.stringify(
    Object.fromEntries([...pools].map(([name, { address }]) => [name, address])),
  );
  run?.provide?.(PROJECT_POOL, pools.get(key).address);
  // Jest runs the global setup of the root last, and passes it an arbitrary project.
  if (jestProject?.setupFiles && !jestProjects.has(jestProject)) jestProjects.set(jestProject, key);
  if (pools.size > 1) jestProjects.forEach(addSetupFile);
}

/**
 * Jest shows a test nothing of its project, whose configuration is frozen and shares its default
 * `globals` with the others. The file's name is stable, since it is part of Jest's cache keys.
 */
function addSetupFile(key, { cacheDirectory, setupFiles }) {
  const file = path.join(cacheDirectory, `mini-redis-pool-${key}.cjs`);
  mkdirSync(cacheDirectory, { recursive: true });
  writeFileSync(`${file}.${process.pid}`, `process.env.${PROJECT_POOL} = '${key}';\n`);
  renameSync(`${file}.${process.pid}`, file); // another run may be reading it
  if (!setupFiles.includes(file)) setupFiles.unshift(file);
}

/** In a worker: the address of the pool of the running test file's project. */
function addressOfThisProject() {
  const addresses = JSON.parse(process.env[ADDRESSES] ?? '{}');
  const all = Object.values(addresses);
  const address =
    globalThis.__vitest_worker__?.providedContext?.[PROJECT_POOL] ??
    (all.length === 1 ? all[0] : addresses[process.env[PROJECT_POOL]]);
  if (address) return address;
  const problem = all.length
    ? 'cannot tell which settings this project has, since those of the projects differ. Give each' +
      ' project a globalSetup file of its own'
    : "needs globalSetup: 'mini-redis-server/global-setup' in the configuration of Jest or Vitest";
  throw new Error(`workerServer() ${problem}. See ${DOCS_URL}docs/guides/nodejs.md`);
}

module.exports = { addressOfThisProject, assign, keyOf, pools };
