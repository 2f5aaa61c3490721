// Library: redlock
// Install: npm redlock@4.2.0 ioredis@5.11.1
// Service: redis
// Servers: 5
// Source:  https://github.com/mike-marcacci/node-redlock/tree/v4.2.0
// Claims:  lease
// Report:  redlock-4 4.2.0
import Redis from "ioredis";
import Redlock from "redlock";
import { change, redisUrls, repeat } from "./worker.mjs";

const servers = redisUrls.map((url) => new Redis(url));
const redlock = new Redlock(servers, { retryCount: -1 });

await repeat(async () => {
  const lock = await redlock.lock("job", 10000);
  await change();
  await lock.unlock();
});
