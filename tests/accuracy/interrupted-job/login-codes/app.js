// Sends login codes by text message, and limits how often each phone can request one.
"use strict";

const { randomInt } = require("node:crypto");
const http = require("node:http");
const { redis } = require("./clients.js");

const WRONG = process.env.VARIANT === "wrong";
const LIMIT = 3;
const WINDOW_MS = 1000;
const COUNT_IN_WINDOW =
  "local count = redis.call('incr', KEYS[1]) " +
  "if count == 1 then redis.call('pexpire', KEYS[1], ARGV[1]) end return count";

const integer = (reply) => Number(reply.slice(1));
const warn = (error) => console.log(`warning: ${error.message}`);

async function countRequest(key) {
  if (!WRONG) return integer(await redis("EVAL", COUNT_IN_WINDOW, 1, key, WINDOW_MS));
  const count = integer(await redis("INCR", key));
  if (count === 1) await redis("PEXPIRE", key, WINDOW_MS);
  return count;
}

async function sendCode(phone) {
  if ((await countRequest(`throttle:${phone}`)) > LIMIT) {
    await redis("HINCRBY", "stats:codes", "refused", 1).catch(warn);
    return 429;
  }
  await redis("SET", `code:${phone}`, randomInt(100000, 1000000), "EX", 300);
  await redis("RPUSH", "sms:outbox", phone);
  await redis("HINCRBY", "stats:codes", "sent", 1).catch(warn);
  return 202;
}

const server = http.createServer(async (request, response) => {
  request.resume();
  try {
    response.statusCode = await sendCode(Number(request.url.split("/").pop()) % 3);
  } catch (error) {
    warn(error);
    response.statusCode = 503;
  }
  response.end();
});
server.listen(Number(process.env.PORT), "0.0.0.0");
