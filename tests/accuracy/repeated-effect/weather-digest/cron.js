// Queues one weather digest for each period. Every host runs this scheduler.
"use strict";

const { randomInt, randomUUID } = require("node:crypto");
const { hostname } = require("node:os");
const { setTimeout: sleep } = require("node:timers/promises");
const { redis } = require("./clients.js");

const WRONG = process.env.VARIANT === "wrong";
const PERIOD_MS = 1000;
const LOCK = "lock:digest";
const RELEASE =
  "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('del', KEYS[1])";
const QUEUE_ONCE =
  "if redis.call('sadd', KEYS[1], ARGV[1]) == 0 then return 0 end " +
  "return redis.call('rpush', KEYS[2], ARGV[1])";

const warn = (error) => console.log(`warning: ${error.message}`);

async function queueDigest(period) {
  await sleep(60); // Simulates collecting the forecasts.
  if (WRONG) await redis("RPUSH", "mail:outbox", `digest-${period}`);
  else await redis("EVAL", QUEUE_ONCE, 2, "digests:queued", "mail:outbox", `digest-${period}`);
}

async function tick(period) {
  await redis("HSET", "scheduler:heartbeats", hostname(), period);
  const owner = randomUUID();
  if ((await redis("SET", LOCK, owner, "NX", "PX", 3000)) !== "+OK") return;
  try {
    await queueDigest(period);
  } finally {
    await redis("EVAL", RELEASE, 1, LOCK, owner);
  }
}

async function main() {
  for (;;) {
    const period = Math.floor(Date.now() / PERIOD_MS) + 1;
    // A random delay keeps the hosts from calling Redis at the same moment.
    await sleep(period * PERIOD_MS - Date.now() + randomInt(10, 200));
    await tick(period).catch(warn);
  }
}

main();
