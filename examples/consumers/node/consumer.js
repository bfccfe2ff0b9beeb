// A consumer for a job queue of Mini-Redis, with node-redis.
//
//     npm install
//     node consumer.js redis://localhost emails
//
// It runs ten jobs at a time. SIGTERM or Ctrl-C lets the running ones finish.
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "redis";

const [url, queue, lease = "30000"] = process.argv.slice(2); // the lease in milliseconds
const concurrency = 10;
let stopping = false;

const client = createClient({ url });
client.on("error", (lost) => console.log(`connection: ${lost.message}`));

// Does the work: here the payload is a number of seconds to wait.
async function handle(payload, signal) {
  if (Number.isNaN(Number(payload))) throw new Error(`not a number: ${payload}`);
  await sleep(Number(payload) * 1000, undefined, { signal });
}

// Runs the handler while renewing the lease, then acknowledges the job or reports its failure.
async function run(job, payload, delivery) {
  const cancelled = new AbortController();
  const renewal = setInterval(async () => {
    try {
      await client.sendCommand(["Q.EXTEND", queue, job, lease, "DELIVERY", delivery]);
    } catch (refused) {
      // After a lost connection the next renewal may succeed. NOTLEASED: the job is not ours any more.
      if (refused.message.startsWith("NOTLEASED")) cancelled.abort(refused);
    }
  }, lease / 3);
  let outcome = ["Q.DONE", queue, job, "DELIVERY", delivery, "REPEATABLE"];
  try {
    await handle(payload, cancelled.signal);
  } catch (failure) {
    outcome = ["Q.FAIL", queue, job, "DELIVERY", delivery, "ERROR", String(failure)];
  } finally {
    clearInterval(renewal);
  }
  await report(job, outcome);
}

// Repeats the outcome until the server has answered; otherwise the job would run again.
async function report(job, outcome) {
  for (;;) {
    try {
      await client.sendCommand(outcome);
      return console.log(`${outcome[0]} ${job}`);
    } catch (problem) {
      // The job was cancelled, or delivered to another consumer.
      if (/^(NOTLEASED|NOQUEUE)/.test(problem.message)) return console.log(`job ${job}: ${problem.message}`);
      console.log(`retrying: ${problem.message}`);
      await sleep(1000);
    }
  }
}

// Each loop needs a connection of its own, because Q.GET blocks it.
async function consume() {
  const connection = client.duplicate();
  connection.on("error", () => {}); // the client reports it
  await connection.connect();
  while (!stopping) {
    try {
      const jobs = await connection.sendCommand(["Q.GET", queue, "LEASE", lease, "TIMEOUT", "1000"]);
      for (const [, job, payload, , delivery] of jobs ?? []) await run(job, payload, String(delivery));
    } catch (lost) {
      console.log(`retrying: ${lost.message}`);
      await sleep(1000);
    }
  }
  connection.destroy();
}

for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => (stopping = true));
await client.connect();
await Promise.all(Array.from({ length: concurrency }, consume));
await client.close();
