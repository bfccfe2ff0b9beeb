// Times BullMQ's flows, for `benchmarks/run queue`. The time runs from the first flow that is added until the last
// parent is completed, since our parents also put their children within the measured time.
//
// Argument: the port of a redis-server. Each line of the input asks for a round: PARENTS CHILDREN CONCURRENCY
// PAYLOAD_BYTES RESULT_BYTES. With results, each parent reads them. Prints the children and the seconds.
import { createInterface } from "node:readline";
import { FlowProducer, Worker } from "bullmq";

const connection = { host: "127.0.0.1", port: Number(process.argv[2]), maxRetriesPerRequest: null };
const opts = { removeOnComplete: true, attempts: 1 };

const producer = new FlowProducer({ connection });
for await (const line of createInterface({ input: process.stdin })) {
  const [parents, count, concurrency, bytes, resultBytes] = line.split(" ").map(Number);
  const result = resultBytes > 0 ? "x".repeat(resultBytes) : undefined;
  const children = Array(count).fill({ name: "child", queueName: "children", data: { payload: "x".repeat(bytes) }, opts });
  const start = performance.now();
  const workers = [
    new Worker("parents", async (job) => void (result && (await job.getChildrenValues())), { connection, concurrency }),
    new Worker("children", async () => result, { connection, concurrency }),
  ];
  const completed = new Promise((resolve, reject) => {
    let done = 0;
    workers.forEach((worker) => worker.on("error", reject));
    workers[0].on("completed", () => ++done === parents && resolve(undefined));
  });
  for (let i = 0; i < parents; i++) await producer.add({ name: "parent", queueName: "parents", opts, children });
  await completed;
  const seconds = (performance.now() - start) / 1000;
  await Promise.all(workers.map((worker) => worker.close()));
  console.log(`${parents * count} ${seconds}`);
}
await producer.close();
