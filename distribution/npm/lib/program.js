'use strict';
const { spawn } = require('node:child_process');
const { existsSync } = require('node:fs');
const path = require('node:path');
const { createInterface } = require('node:readline');
const { setTimeout, clearTimeout } = require('node:timers'); // a test may fake the global ones
const { DOCS_URL } = require('./docs.js');
const { name, optionalDependencies = {} } = require('../package.json');

const START_MILLIS = 300_000; // a clone builds the server first
const STOP_MILLIS = 10_000;
const LOG_CHARS = 8192;

function isMusl() {
  if (process.platform !== 'linux') return false;
  const { excludeNetwork } = process.report;
  process.report.excludeNetwork = true; // or it blocks on a reverse DNS lookup for each open socket
  try {
    return !process.report.getReport().header.glibcVersionRuntime;
  } finally {
    process.report.excludeNetwork = excludeNetwork;
  }
}

/** The directory of the server in the package for this platform. */
function home() {
  const platform = `${process.platform}-${process.arch}${isMusl() ? '-musl' : ''}`;
  const wanted = `${name}-${platform}`;
  if (!(wanted in optionalDependencies)) {
    throw new Error(
      `${name} has no server for ${platform}. It supports Linux with glibc (not Alpine) on x64 and` +
        ' ARM64, macOS on ARM64, and Windows on x64. Elsewhere, install Java 25 and the archive' +
        ' without a runtime, and set MINI_REDIS_EXECUTABLE to its bin/mini-redis.' +
        ` See ${DOCS_URL}docs/guides/nodejs.md`,
    );
  }
  try {
    return path.join(require.resolve(`${wanted}/package.json`), '../server');
  } catch (cause) {
    throw new Error(
      `The package ${wanted} is missing, which has the server. It is an optional dependency:` +
        ' install without --omit=optional, and do not copy node_modules from another platform',
      { cause },
    );
  }
}

/** Runs the server with the arguments of `mini-redis`. */
function run(args, stdio) {
  const { MINI_REDIS_EXECUTABLE: named, ...env } = process.env;
  for (const forOtherJvms of ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS']) {
    delete env[forOtherJvms];
  }
  const options = { stdio, env, windowsHide: true };
  if (process.platform !== 'win32') {
    return spawn(named || path.join(home(), 'bin/mini-redis'), args, options);
  }
  // Through mini-redis.cmd, the server would outlive the termination of its process.
  const root = named ? path.join(named, '../..') : home();
  const runtime = path.join(root, 'runtime/bin/java.exe');
  const collector =
    env.MINI_REDIS_JAVA_OPTS?.match(/-XX:\+Use(Serial|Parallel|G1|Z|Shenandoah)GC\b/)?.[1] ??
    (args[0] === 'test-server' ? 'Serial' : 'G1');
  const isTuned = ['G1', 'Serial'].includes(collector);
  const file = isTuned ? 'windows.options' : 'windows-own-gc.options';
  const flags = [
    `-XX:VMOptionsFile=${path.join(root, 'bin', file)}`,
    ...(args[0] === 'test-server' ? ['-XX:TieredStopAtLevel=1'] : []),
    `-XX:+Use${collector}GC`,
    ...(collector === 'Serial' ? ['-XX:MaxNewSize=16m'] : []),
    ...(env.MINI_REDIS_JAVA_OPTS?.match(/\S+/g) ?? []),
  ];
  const jar = path.join(root, 'mini-redis.jar');
  return spawn(existsSync(runtime) ? runtime : 'java', [...flags, '-jar', jar, ...args], options);
}

function argumentsOf({ port, config = {}, ...others } = {}) {
  for (const option of Object.keys(others)) {
    throw new TypeError(`The option ${option} is unknown. Settings of redis.conf belong in config`);
  }
  const word = (value) => (typeof value === 'boolean' ? (value ? 'yes' : 'no') : String(value));
  return Object.entries({ ...config, ...(port === undefined ? {} : { port }) }).flatMap(
    ([setting, value]) => [`--${setting}`, ...[value].flat().map(word)],
  );
}

/** Starts `mini-redis test-server`, which exits with this process and does not keep it alive. */
async function launch(options) {
  const child = run(['test-server', ...argumentsOf(options)], ['ignore', 'pipe', 'pipe']);
  let log = '';
  const note = (text) => (log = (log + text).slice(-LOG_CHARS));
  child.stderr.setEncoding('utf8').on('data', note);
  child.on('error', (error) => note(error.message));
  const exited = new Promise((resolve) => child.on('close', resolve));

  const timer = setTimeout(() => child.kill('SIGKILL'), START_MILLIS);
  const url = await new Promise((resolve, reject) => {
    createInterface(child.stdout).on('line', (line) =>
      line.startsWith('redis') ? resolve(line) : note(`${line}\n`),
    );
    exited.then(() => reject(new Error(`${child.spawnfile} has not started:\n${log}`)));
  }).finally(() => clearTimeout(timer));
  [child, child.stdout, child.stderr].forEach((handle) => handle.unref());

  async function stop() {
    const patience = setTimeout(() => child.kill('SIGKILL'), STOP_MILLIS);
    child.ref();
    child.kill();
    await exited;
    clearTimeout(patience);
  }
  return { url, exited, stop };
}

module.exports = { launch, run };
