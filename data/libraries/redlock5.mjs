// Library: redlock
// Install: npm redlock5@npm:redlock@5.0.0-beta.2 ioredis@5.11.1
// Service: redis
// Servers: 5
// Source:  https://github.com/mike-marcacci/node-redlock/tree/v5.0.0-beta.2
// Claims:  renewed lease
// Known:   https://github.com/mike-marcacci/node-redlock/issues/283 https://github.com/mike-marcacci/node-redlock/issues/313
// Report:  redlock 5.0.0-beta.2
import Redis from "ioredis";
import Redlock from "redlock5";
import { changeUnlessAborted, redisUrls, repeat } from "./worker.mjs";

const servers = redisUrls.map((url) => new Redis(url));
const redlock = new Redlock(servers, { retryCount: -1 });

await repeat(() => redlock.using(["job"], 10000, changeUnlessAborted));
