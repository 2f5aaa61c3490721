// Library: @verrou/core
// Install: npm @verrou/core@0.5.2 ioredis@5.11.1
// Service: redis
// Source:  https://github.com/Julien-R44/verrou
// Claims:  lease
import { Verrou } from "@verrou/core";
import { redisStore } from "@verrou/core/drivers/redis";
import Redis from "ioredis";
import { change, repeat } from "./worker.mjs";

const driver = redisStore({ connection: new Redis("redis://redis") });
const verrou = new Verrou({ default: "redis", stores: { redis: { driver } } });

await repeat(() => {
  const lock = verrou.createLock("job", 10000);
  return lock.run(() => change(() => !lock.isExpired()));
});
