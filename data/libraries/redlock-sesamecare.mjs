// Library: @sesamecare-oss/redlock
// Install: npm @sesamecare-oss/redlock@1.4.0 ioredis@5.11.1
// Service: redis
// Servers: 5
// Source:  https://github.com/sesamecare/redlock
// Claims:  renewed lease
// Report:  sesamecare-redlock 1.4.0
import { Redlock } from "@sesamecare-oss/redlock";
import Redis from "ioredis";
import { changeUnlessAborted, redisUrls, repeat } from "./worker.mjs";

const servers = redisUrls.map((url) => new Redis(url));
const redlock = new Redlock(servers, { retryCount: -1 });

await repeat(() => redlock.using(["job"], 10000, changeUnlessAborted));
