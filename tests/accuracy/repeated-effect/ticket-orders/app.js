// A ticket shop, and the payment service that charges its orders.
// Usage: node app.js shop|payments
"use strict";

const http = require("node:http");
const { redis, send } = require("./clients.js");

const WRONG = process.env.VARIANT === "wrong";

async function shop(order) {
  await redis("INCR", "stats:checkouts");
  await redis("SADD", "orders:pending", order);
  try {
    await send("POST", `${process.env.PAYMENTS_URL}/charges/${order}`);
  } catch (error) {
    console.log(`the payment of order ${order} failed: ${error.message}`);
    // The support team compares pending orders with the payment service's records.
    if (!WRONG && error.status !== 402) return 502;
    await redis("SMOVE", "orders:pending", "orders:canceled", order);
    return error.status === 402 ? 402 : 502;
  }
  await redis("SMOVE", "orders:pending", "orders:paid", order);
  return 201;
}

async function payments(order) {
  if (order % 4 === 2) return 402; // Simulates a declined card.
  await redis("SADD", "payments:charged", order);
  return 201;
}

const handle = { shop, payments }[process.argv[2]];
const server = http.createServer(async (request, response) => {
  try {
    response.statusCode = await handle(Number(request.url.split("/").pop()));
  } catch (error) {
    console.log(`the request failed: ${error.message}`);
    response.statusCode = 503;
  }
  response.end();
});
server.listen(Number(process.env.PORT), "0.0.0.0");
