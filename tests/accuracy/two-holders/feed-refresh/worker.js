// Refreshes a news feed, and skips a round if the lock stays busy.
// Usage: node worker.js wrong|right
"use strict";

const { randomInt, randomUUID } = require("node:crypto");
const http = require("node:http");
const net = require("node:net");
const { setTimeout: sleep } = require("node:timers/promises");

const WRONG = process.argv[2] === "wrong";
const KEY = "lock:feed";
const LEASE_MS = 3000;
const ACQUIRE_TIMEOUT_MS = 1000;
const RELEASE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

function report(event) {
  console.log(JSON.stringify({ [event]: "feed" }));
}

// Sends one Redis command, and returns the first line of the reply.
function redis(...words) {
  return new Promise((resolve, reject) => {
    const socket = net.connect(6379, "redis");
    let reply = "";
    socket.setTimeout(1000, () => socket.destroy(new Error("Redis timed out")));
    socket.on("error", reject);
    socket.on("close", () => reject(new Error("Redis closed the connection")));
    socket.on("data", (data) => {
      reply += data;
      if (!reply.includes("\r\n")) return;
      const [line] = reply.split("\r\n");
      if (line.startsWith("-")) reject(new Error(line));
      else resolve(line);
      socket.destroy();
    });
    const fields = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    socket.write(`*${words.length}\r\n${fields.join("")}`);
  });
}

function resource(method, body) {
  return new Promise((resolve, reject) => {
    const options = { method, agent: false, timeout: 1000 };
    const request = http.request("http://resource/feed-edition", options, (response) => {
      let text = "";
      response.on("data", (data) => (text += data));
      response.on("error", reject);
      response.on("end", () => {
        if (response.statusCode < 300) resolve(text);
        else reject(new Error(`HTTP status ${response.statusCode}`));
      });
    });
    request.on("timeout", () => request.destroy(new Error("the resource timed out")));
    request.on("error", reject);
    request.end(body);
  });
}

async function acquire(owner) {
  const deadline = performance.now() + ACQUIRE_TIMEOUT_MS;
  while (performance.now() < deadline) {
    if ((await redis("SET", KEY, owner, "NX", "PX", String(LEASE_MS))) === "+OK") return true;
    await sleep(randomInt(50, 120));
  }
  return false;
}

async function refresh() {
  const edition = Number(await resource("GET"));
  await sleep(60); // Simulates fetching the articles.
  await resource("PUT", String(edition + 1));
}

async function round() {
  const owner = randomUUID();
  let outcome = "unsure";
  report("wants");
  try {
    if (!(await acquire(owner))) {
      outcome = "failed";
      return;
    }
    report("holds");
    outcome = "releases";
    await refresh();
  } finally {
    report(outcome);
    if (WRONG) await redis("DEL", KEY);
    else await redis("EVAL", RELEASE, "1", KEY, owner);
  }
}

async function main() {
  for (let count = 0; count < 8; count++) {
    await round().catch((error) => console.log(`the refresh failed: ${error.message}`));
    await sleep(randomInt(300, 450));
  }
}

main();
