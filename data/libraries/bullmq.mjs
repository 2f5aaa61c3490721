// Library: BullMQ
// Install: npm bullmq@5.81.6
// Service: redis
// Source:  https://github.com/taskforcesh/bullmq
// Claims:  renewed lease
import { Queue, Worker } from "bullmq";
import { change, lost } from "./worker.mjs";

const connection = { host: "redis" };
const queue = new Queue("jobs", { connection });

// A job belongs to one worker at a time, and each adds the next: "The same id is not added again."
const worker = new Worker(
  "jobs",
  async (job) => {
    await change();
    await queue.add("job", {}, { jobId: `job-${Number(job.id?.slice(4)) + 1}` });
  },
  { connection, lockDuration: 10000, stalledInterval: 5000 },
);
worker.on("error", lost);
await queue.add("job", {}, { jobId: "job-0" });
