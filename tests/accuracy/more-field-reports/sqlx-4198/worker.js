// Builds a report, with a deadline for each request. This is a reconstruction of the reported
// design. As with a dropped future in Rust, a canceled query keeps running on the server.
const { once } = require("node:events");
const { setTimeout: sleep } = require("node:timers/promises");
const { Pool } = require("pg");

const FIXED = process.env.VARIANT === "right";
const DEADLINE_MS = 5000;

const report = (error) => console.error(error.message);
const pool = new Pool({ max: 10, idleTimeoutMillis: 600_000, connectionTimeoutMillis: 30_000 });
pool.on("error", () => {});
pool.on("connect", (connection) => connection.on("error", report));

function cancelable(promise, signal) {
  const canceled = once(signal, "abort").then(() => Promise.reject(signal.reason));
  return Promise.race([promise, canceled]);
}

async function withConnection(use) {
  const connection = await pool.connect();
  try {
    await use(connection);
  } finally {
    // The connection returns to the pool when its queued queries have finished.
    connection.query("SELECT 1").then(
      () => connection.release(),
      (error) => connection.release(error),
    );
  }
}

async function withLock(connection, signal, work) {
  const lock = () => cancelable(connection.query("SELECT pg_advisory_lock(11)"), signal);
  if (!FIXED) await lock();
  try {
    if (FIXED) await lock();
    await work();
  } finally {
    connection.query("SELECT pg_advisory_unlock(11)").catch(report);
  }
}

async function buildReport(signal) {
  console.log('{"holds": "report"}');
  try {
    await sleep(1000, undefined, { signal });
  } finally {
    console.log('{"releases": "report"}');
  }
}

function handleRequest(connection) {
  const signal = AbortSignal.timeout(DEADLINE_MS);
  return withLock(connection, signal, () => buildReport(signal));
}

async function main() {
  for (;;) {
    await withConnection(handleRequest).catch(report);
    await sleep(3000);
  }
}

main();
