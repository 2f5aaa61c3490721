// A coupon that can be redeemed twice. With an argument, this file tests that server instead.
"use strict";
// @ts-expect-error Debian's package has no types.
const store = require("redis").createClient({ url: "redis://127.0.0.1" });

/** @type {import("node:http").RequestListener} */
async function redeem(request, response) {
  const isValid = (await store.get(request.url)) !== null;
  if (isValid) {
    await store.del(request.url);
    await store.incr("redeemed");
  }
  response.writeHead(isValid ? 200 : 404).end();
}

async function main() {
  await store.connect();
  if (process.argv.length === 2) {
    require("node:http").createServer(redeem).listen(8000);
    return;
  }
  await store.set("/coupons/17", "10 %");
  // @ts-expect-error Debian's package has no types.
  await require("supertest")(redeem).post("/coupons/17").expect(200);
  await store.quit();
}

main();
