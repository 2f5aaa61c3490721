// Library: @microfleet/ioredis-lock
// Install: npm @microfleet/ioredis-lock@6.0.1 ioredis@5.11.1
// Service: redis
// Source:  https://github.com/microfleet/ioredis-lock
// Claims:  lease
import { createLock } from "@microfleet/ioredis-lock";
import { Redis } from "ioredis";
import { change, repeat } from "./worker.mjs";

const client = new Redis("redis://redis");

await repeat(async () => {
  const lock = createLock(client, { timeout: 10000, retries: Infinity, delay: 100 });
  await lock.acquire("job");
  await change();
  await lock.release();
});
