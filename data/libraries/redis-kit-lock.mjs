// Library: @redis-kit/lock
// Install: npm @redis-kit/lock@0.1.0-3 redis@5.12.5
// Service: redis
// Servers: 5
// Source:  https://github.com/CSenshi/redis-kit
// Claims:  renewed lease
import { Redlock } from "@redis-kit/lock";
import { createClient } from "redis";
import { change, redisUrls, repeat } from "./worker.mjs";

const clients = redisUrls.map((url) => createClient({ url }).on("error", console.error));
await Promise.all(clients.map((client) => client.connect()));
// It was typed after an older client.
const redlock = new Redlock(/** @type {any} */ (clients), { maxRetryAttempts: Infinity });

await repeat(async () => {
  const lock = await redlock.acquire("job", 10000);
  if (!lock) return;
  lock.startAutoExtension(5000);
  try {
    await change(() => lock.isValid);
  } finally {
    await lock.release();
  }
});
