// Refreshes a rotating credential. This is a reconstruction of the reported design.
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis");

const RENEWS = process.env.VARIANT === "right";
const KEY = "lock:credential";
const LEASE_MS = 45_000;
const MAX_HOLD_MS = 300_000;
const WAIT_MS = (RENEWS ? MAX_HOLD_MS : 0) + LEASE_MS + 5000;

const ifOwner = (call) =>
  `if redis.call("get", KEYS[1]) == ARGV[1] then return ${call} else return 0 end`;
const EXTEND = ifOwner('redis.call("pexpire", KEYS[1], ARGV[2])');
const RELEASE = ifOwner('redis.call("del", KEYS[1])');

const redis = new Redis({ host: "redis" });
const report = (error) => console.error(error.message);
redis.on("error", report);

function startWatchdog(id) {
  const end = performance.now() + MAX_HOLD_MS;
  return setInterval(() => {
    if (performance.now() < end) redis.eval(EXTEND, 1, KEY, id, LEASE_MS).catch(report);
  }, LEASE_MS / 3);
}

async function withLock(work) {
  const id = randomUUID();
  const deadline = performance.now() + WAIT_MS;
  while (!(await redis.set(KEY, id, "PX", LEASE_MS, "NX"))) {
    // By now, the holder's lease must have expired.
    if (performance.now() > deadline) return work();
    await sleep(500);
  }
  const watchdog = RENEWS ? startWatchdog(id) : undefined;
  try {
    return await work();
  } finally {
    clearInterval(watchdog);
    await redis.eval(RELEASE, 1, KEY, id);
  }
}

async function refresh() {
  console.log('{"holds": "credential"}');
  try {
    const reply = await fetch("http://resource/credential");
    const generation = Number(await reply.text());
    await sleep(500);
    await fetch("http://resource/credential", {
      method: "PUT",
      headers: { "If-Match": reply.headers.get("ETag") },
      body: String(generation + 1),
    });
  } finally {
    console.log('{"releases": "credential"}');
  }
}

async function main() {
  for (;;) {
    await withLock(refresh).catch(report);
    await sleep(5000);
  }
}

main();
