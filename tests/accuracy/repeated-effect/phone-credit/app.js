// A wallet that buys prepaid phone credit, and the mobile operator that delivers it.
// Usage: node app.js wallet|operator
"use strict";

const http = require("node:http");
const { redis, send } = require("./clients.js");

const WRONG = process.env.VARIANT === "wrong";
const CENTS = 500;
const BOOK_ONCE =
  "if redis.call('sadd', KEYS[1], ARGV[1]) == 1 then " +
  "redis.call('incrby', KEYS[2], ARGV[2]) end return 1";

const warn = (error) => console.log(`warning: ${error.message}`);
const book = (set, order, cents) =>
  redis("EVAL", BOOK_ONCE, 2, set, `wallet:spent:${order % 4}`, order, cents);

async function wallet(order) {
  await redis("HINCRBY", "stats:orders", "prepaid", 1).catch(warn);
  await book("orders:charged", order, CENTS);
  try {
    await send("PUT", `${process.env.OPERATOR_URL}/credits/${order}`, `cents=${CENTS}`);
  } catch (error) {
    warn(error);
    if (WRONG || error.status === 422) {
      await book("orders:refunded", order, -CENTS);
      return error.status === 422 ? 422 : 502;
    }
    // The support team compares these orders with the operator's daily statement.
    await redis("SADD", "orders:unconfirmed", order);
    return 504;
  }
  await redis("SADD", "orders:completed", order);
  return 201;
}

async function operator(order) {
  if (order % 5 === 2) return 422; // Simulates a phone number that does not exist.
  await redis("SADD", "operator:delivered", order);
  return 201;
}

const handle = { wallet, operator }[process.argv[2]];
const server = http.createServer(async (request, response) => {
  request.resume();
  try {
    response.statusCode = await handle(Number(request.url.split("/").pop()));
  } catch (error) {
    warn(error);
    response.statusCode = 503;
  }
  response.end();
});
server.listen(Number(process.env.PORT), "0.0.0.0");
