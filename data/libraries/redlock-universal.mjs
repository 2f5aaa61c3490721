// Library: redlock-universal
// Install: npm redlock-universal@0.8.5 ioredis@5.11.1
// Service: redis
// Source:  https://github.com/alexpota/redlock-universal
// Claims:  renewed lease
import Redis from "ioredis";
import { createLock, IoredisAdapter } from "redlock-universal";
import { change, repeat } from "./worker.mjs";

const lock = createLock({
  adapter: new IoredisAdapter(new Redis("redis://redis")),
  key: "job",
  ttl: 10000,
  retryAttempts: Number.MAX_SAFE_INTEGER,
});

await repeat(() =>
  lock.using((signal) =>
    change(() => {
      if (signal.aborted) throw new Error("the signal is aborted");
    }),
  ),
);
