// A warehouse that buys shipping labels, and the carrier that sells them.
// Usage: node app.js warehouse|carrier
"use strict";

const { createHash } = require("node:crypto");
const http = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const { redis, send } = require("./clients.js");

const WRONG = process.env.VARIANT === "wrong";
const SELL_ONCE =
  "if redis.call('set', KEYS[1], 1, 'nx', 'ex', 86400) then " +
  "redis.call('rpush', KEYS[2], ARGV[1]) end return 1";

const digest = (text) => createHash("sha256").update(text).digest("hex").slice(0, 16);
const warn = (error) => console.log(`warning: ${error.message}`);

function buyLabel(parcel) {
  const body = JSON.stringify({ parcel, grams: 850, requestedAt: new Date().toISOString() });
  const headers = { "Idempotency-Key": digest(WRONG ? body : `label:${parcel}`) };
  return send("POST", `${process.env.CARRIER_URL}/labels/${parcel}`, body, headers);
}

async function warehouse(parcel) {
  await redis("HINCRBY", "stats:packed", "station-1", 1).catch(warn);
  for (let attempt = 1; attempt <= 3; attempt++) {
    try {
      await buyLabel(parcel);
    } catch (error) {
      warn(error);
      await sleep(200 * attempt);
      continue;
    }
    await redis("SADD", "parcels:labeled", parcel);
    return 201;
  }
  return 502;
}

async function carrier(parcel, headers) {
  const key = `carrier:request:${headers["idempotency-key"]}`;
  await redis("EVAL", SELL_ONCE, 2, key, "carrier:labels", parcel);
  return 201;
}

const handle = { warehouse, carrier }[process.argv[2]];
const server = http.createServer(async (request, response) => {
  request.resume();
  try {
    response.statusCode = await handle(Number(request.url.split("/").pop()), request.headers);
  } catch (error) {
    warn(error);
    response.statusCode = 503;
  }
  response.end();
});
server.listen(Number(process.env.PORT), "0.0.0.0");
