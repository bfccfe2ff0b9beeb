// node soak.mjs CA_FILE SENTINEL_PORT...: the BullMQ application of integration-tests/scripts/soak.
// Adds a job for each number of the input, and prints "ok". A worker marks that position of the string shop:done.
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Queue, Worker } from 'bullmq';
import Redis from 'ioredis';

const [caFile, ...ports] = process.argv.slice(2);
const tls = { ca: readFileSync(caFile) };
const logged = (emitter) => emitter.on('error', (error) => console.error(new Date(), String(error)));

// The timeouts are those of docs/guides/high-availability-clients.md.
const connection = logged(new Redis({
  sentinels: ports.map((port) => ({ host: '127.0.0.1', port: Number(port) })), name: 'mymaster',
  tls, sentinelTLS: tls, enableTLSForSentinelMode: true, username: 'app', password: process.env.APP_PASSWORD,
  sentinelCommandTimeout: 2000, connectTimeout: 2000, socketTimeout: 12000, maxRetriesPerRequest: null,
}));
const options = { connection, prefix: 'shop:bull' };
const queue = logged(new Queue('mails', options));
const worker = logged(new Worker('mails', (job) => connection.setrange('shop:done', job.data.number, 'x'), { ...options, concurrency: 5 }));
worker.on('failed', (job, error) => console.error(new Date(), `job ${job?.id} has failed: ${error}`));

await worker.waitUntilReady();
console.log('ok');
for await (const number of createInterface({ input: process.stdin })) {
  // The delay leaves unfinished jobs in every restart and backup.
  await queue.add('mail', { number }, { delay: number % 5 ? 0 : 5000, removeOnComplete: 1000 });
  console.log('ok');
}
await worker.close();
process.exit();
