// node full-server.js PORT: adds jobs until the server refuses one, and then lets workers drain
// the queue. Prints a line, and throws if a job is lost, broken or done twice.
'use strict';

const assert = require('node:assert/strict');
const IORedis = require('ioredis');
const { Bench } = require('./scenarios.js');

const port = Number(process.argv[2]);
const connect = () => new IORedis({ host: '127.0.0.1', port, maxRetriesPerRequest: null });
const textOf = (n) => `${n};`.repeat(500);

async function fill(queue) {
  for (let n = 0; ; n++) {
    try {
      await queue.add('job', { n, text: textOf(n) }, { attempts: 2, removeOnComplete: true });
    } catch (error) {
      assert.match(error.message, /OOM/);
      return n;
    }
  }
}

async function main() {
  const bench = new Bench('full', connect);
  const queue = bench.queue();
  const done = new Set();
  const drained = Promise.withResolvers();
  const worker = bench.worker(
    async ({ data, attemptsMade }) => {
      assert.equal(data.text, textOf(data.n));
      if (data.n % 10 === 0 && attemptsMade === 0) {
        throw new Error('once more');
      }
      return data.n;
    },
    { autorun: false, concurrency: 8 }
  );
  await worker.waitUntilReady();
  const added = await fill(queue);
  // Stays full when the buffers of the refused request are gone.
  await connect().config('SET', 'maxmemory', '7mb');
  worker.on('error', (error) => {
    // The check for stalled jobs begins with a SET, and is repeated later.
    if (!/OOM/.test(error.message)) {
      drained.reject(error);
    }
  });
  worker.on('completed', (job, n) => {
    assert.ok(!done.has(n), `job ${n} ran twice`);
    if (done.add(n).size === added) {
      drained.resolve();
    }
  });
  worker.run().catch(drained.reject);
  await drained.promise;
  const left = Object.entries(await queue.getJobCounts()).filter(([, count]) => count > 0);
  assert.deepEqual(left, []);
  assert.ok(added > 1000);
  console.log('drained');
  process.exit(0);
}

main();
