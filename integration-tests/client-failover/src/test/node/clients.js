// node clients.js CLIENT/ROUTE/settings|defaults ...: the clients of Experiment.java that run on Node.js.
// Prints "PROBE ACTIVITY VALUE" for each success. A line of input names the new phase.
'use strict';

const readline = require('node:readline');
const { setTimeout: pause } = require('node:timers/promises');
const Redis = require('ioredis');

const timeouts = { connectTimeout: 2000, socketTimeout: 5000 };

const forWorkers = { ...timeouts, socketTimeout: 12000, maxRetriesPerRequest: null };

function bySentinel(timeouts) {
  const sentinels = ['a', 'b', 'c'].map((host) => ({ host, port: 26379 }));
  return new Redis({ sentinels, name: 'mymaster', sentinelCommandTimeout: 2000, ...timeouts });
}

function byAddress(host, port, timeouts) {
  return new Redis({ host, port, ...timeouts });
}

function byCluster(timeouts) {
  const nodes = ['a', 'b', 'c'].map((host) => ({ host, port: 6379 }));
  return new Redis.Cluster(nodes, { slotsRefreshInterval: 5000, redisOptions: timeouts });
}

function withDefaults(route, options) {
  const nodes = (port) => ['a', 'b', 'c'].map((host) => ({ host, port }));
  return route === 'cluster'
    ? new Redis.Cluster(nodes(6379), { redisOptions: options })
    : new Redis({ sentinels: nodes(26379), name: 'mymaster', ...options });
}

function keepAlive(connection) {
  setInterval(() => connection.ping().catch(() => {}), 2000).unref();
}

let phase = 'before';
let number = 0;

function start(probe) {
  const [client, route, mode] = probe.split('/');
  const configured = mode === 'settings';
  const report = (activity, value) => console.log(`${probe} ${activity} ${String(value).replaceAll('\n', ' ')}`);
  const watch = (emitter) => emitter.on('error', (error) => report('error', error));

  function connect(options) {
    if (route === 'load-balancer' || route === 'dns-name') {
      return watch(byAddress(route === 'dns-name' ? 'all-nodes' : 'redis', 6380, options));
    }
    return watch(configured ? (route === 'cluster' ? byCluster : bySentinel)(options) : withDefaults(route, options));
  }

  async function repeat(activity, step) {
    for (;;) {
      const value = `${phase}-${++number}`;
      if (phase !== 'idle') {
        await step(value).then(
          () => report(activity, value),
          (error) => report('error', error),
        );
      }
      await pause(250);
    }
  }

  if (client === 'bullmq') {
    const { Queue, Worker } = require('bullmq');
    const name = `{${probe.replaceAll('/', '-')}}`;
    const queue = watch(new Queue(name, { connection: connect(configured ? timeouts : {}) }));
    const connection = connect(configured ? forWorkers : { maxRetriesPerRequest: null });
    watch(new Worker(name, async (job) => report('JOB', job.data), { connection }));
    if (configured) {
      keepAlive(connection);
    }
    repeat('PUT', (value) => queue.add('job', value));
    return;
  }

  const [commands, blocking] = [1, 2].map(() => connect(configured ? timeouts : {}));
  const subscriber =
    configured && route === 'cluster' ? watch(byAddress('all-nodes', 6379, timeouts)) : connect(configured ? timeouts : {});
  repeat('WRITE', (value) => commands.rpush(`written:${probe}`, value));
  repeat('POP', async () => {
    for (;;) {
      const element = await blocking.blpop(`inbox:${probe}`, 2);
      if (element) {
        report('POP', element[1]);
      }
    }
  });
  subscriber.on('message', (channel, message) => report('MESSAGE', message));
  subscriber.subscribe('news').catch((error) => report('error', error));
  if (configured) {
    keepAlive(subscriber);
  }
}

process.argv.slice(2).forEach(start);
readline
  .createInterface({ input: process.stdin })
  .on('line', (line) => (phase = line))
  .on('close', () => process.exit());
