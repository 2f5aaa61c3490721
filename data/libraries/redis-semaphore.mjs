// Library: redis-semaphore
// Install: npm redis-semaphore@5.8.0 ioredis@5.11.1
// Service: redis
// Source:  https://github.com/swarthy/redis-semaphore
// Claims:  renewed lease
import Redis from "ioredis";
import { Mutex } from "redis-semaphore";
import { change, lost, repeat } from "./worker.mjs";

const redis = new Redis("redis://redis");

await repeat(async () => {
  const mutex = new Mutex(redis, "job", { acquireTimeout: Infinity, onLockLost: lost });
  await mutex.acquire();
  try {
    await change(() => mutex.isAcquired);
  } finally {
    await mutex.release();
  }
});
