// Library: redis-lock
// Install: npm redis-lock@1.0.0 redis4@npm:redis@4.7.1
// Service: redis
// Source:  https://github.com/errorception/redis-lock
// Claims:  lease
// Known:   https://github.com/errorception/redis-lock/issues/29
// Report:  redis-lock 1.0.0
import { createClient } from "redis4";
import locks from "redis-lock";
import { change, repeat } from "./worker.mjs";

const client = createClient({ url: "redis://redis" });
client.on("error", console.error);
await client.connect();
const lock = locks(client);

await repeat(async () => {
  const done = await lock("job", 10000);
  await change();
  await done();
});
