// Rebuilds a search index under a Redis lock. A timer renews the lease during the work.
// Usage: node worker.js wrong|right
"use strict";

const { randomInt, randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { redis, send } = require("./clients.js");

const WRONG = process.argv[2] === "wrong";
const KEY = "lock:reindex";
const LEASE_MS = 2000;
const GENERATION = "http://resource/index-generation";
const IF_OWNER = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end ";
const RENEW = `${IF_OWNER}return redis.call('pexpire', KEYS[1], ARGV[2])`;
const RELEASE = `${IF_OWNER}return redis.call('del', KEYS[1])`;

const report = (event) => console.log(JSON.stringify({ [event]: "reindex" }));
const warn = (error) => console.log(`warning: ${error.message}`);

async function acquire(owner) {
  report("wants");
  while ((await redis("SET", KEY, owner, "NX", "PX", LEASE_MS).catch(warn)) !== "+OK") {
    await sleep(randomInt(150, 300));
  }
  report("holds");
}

function startRenewal(owner) {
  const timer = setInterval(async () => {
    const reply = await redis("EVAL", RENEW, 1, KEY, owner, LEASE_MS).catch(warn);
    if (reply === ":0") clearInterval(timer);
  }, LEASE_MS / 4);
  return timer;
}

async function reindex() {
  const owner = randomUUID();
  await acquire(owner);
  const timer = startRenewal(owner);
  try {
    const generation = Number(await send("GET", GENERATION));
    await sleep(randomInt(200, 700)); // Simulates indexing the documents.
    await send("PUT", GENERATION, String(generation + 1));
  } finally {
    report("releases");
    if (!WRONG) clearInterval(timer);
    await redis("EVAL", RELEASE, 1, KEY, owner);
    if (WRONG) clearInterval(timer);
  }
  await redis("INCR", "stats:reindexed");
}

async function main() {
  for (let count = 0; count < 6; count++) {
    await reindex().catch(warn);
    await sleep(randomInt(800, 1400));
  }
}

main();
