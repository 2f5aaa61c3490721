// Library: node-redis-warlock
// Install: npm node-redis-warlock@1.0.2 ioredis@5.11.1
// Service: redis
// Source:  https://github.com/thedeveloper/warlock
// Claims:  lease
import { promisify } from "node:util";
import Redis from "ioredis";
import Warlock from "node-redis-warlock";
import { change, repeat, sleep } from "./worker.mjs";

const warlock = Warlock(new Redis("redis://redis"));
const lock = promisify(warlock.lock);

await repeat(async () => {
  const unlock = await lock("job", 10000);
  if (typeof unlock !== "function") return sleep(100);
  await change();
  await promisify(unlock)();
});
