// Library: BullMQ
// Install: npm bullmq@6.9.0 ioredis@5.11.1
// Service: redis
// Source:  https://github.com/taskforcesh/bullmq
// Claims:  renewed lease
// Purpose: job queue
import { Queue, Worker } from "bullmq";
import { changeUnlessAborted, lost } from "./worker.mjs";

const connection = { host: "redis" };
const queue = new Queue("jobs", { connection });
// With this limit, BullMQ promises that all workers together process one job at a time.
await queue.setGlobalConcurrency(1);
await queue.upsertJobScheduler("job", { every: 1000 });

let isWorking = false;
const worker = new Worker(
  "jobs",
  async (_job, _token, signal) => {
    isWorking = true;
    try {
      await changeUnlessAborted(/** @type {AbortSignal} */ (signal));
    } finally {
      isWorking = false;
    }
  },
  { connection, lockDuration: 10000, stalledInterval: 5000 },
);
worker.on("lockRenewalFailed", (ids) => ids.forEach((id) => worker.cancelJob(id)));
// An error during the work, such as a closed connection, does not mean that the lock is lost.
worker.on("error", (error) => (isWorking ? console.error(error) : lost(error)));
