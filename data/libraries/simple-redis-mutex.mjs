// Library: simple-redis-mutex
// Install: npm simple-redis-mutex@3.0.0 redis@5.12.5
// Service: redis
// Source:  https://github.com/AmrSaber/simple-redis-mutex
// Claims:  lease
import { createClient } from "redis";
import { lock } from "simple-redis-mutex";
import { change, repeat } from "./worker.mjs";

const client = createClient({ url: "redis://redis" });
client.on("error", console.error);
await client.connect();

await repeat(async () => {
  // By default it looks every 10 s whether a lock has expired: too seldom to show much.
  const release = await lock(client, "job", { timeout: 10000, pollingInterval: 500 });
  await change(undefined, release.fencingToken);
  await release();
});
