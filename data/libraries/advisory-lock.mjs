// Library: advisory-lock
// Install: npm advisory-lock@2.0.0
// Service: postgres
// Source:  https://github.com/binded/advisory-lock
// Claims:  connection
import { createRequire } from "node:module";
import { change, repeat } from "./worker.mjs";

const { default: advisoryLock } = createRequire(import.meta.url)("advisory-lock");
const mutex = advisoryLock("postgres://postgres@postgres/postgres")("job");

await repeat(() => mutex.withLock(() => change()));
