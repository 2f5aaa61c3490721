// Library: redlock-universal
// Install: npm redlock-universal@0.8.5 ioredis@5.11.1
// Service: redis
// Servers: 5
// Source:  https://github.com/alexpota/redlock-universal
// Claims:  renewed lease
import Redis from "ioredis";
import { createRedlock, IoredisAdapter } from "redlock-universal";
import { changeUnlessAborted, redisUrls, repeat } from "./worker.mjs";

const lock = createRedlock({
  adapters: redisUrls.map((url) => new IoredisAdapter(new Redis(url))),
  key: "job",
  ttl: 10000,
  retryAttempts: Number.MAX_SAFE_INTEGER,
});

await repeat(() => lock.using(changeUnlessAborted));
