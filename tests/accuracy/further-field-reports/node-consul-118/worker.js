// Rotates logs under a Consul lock. The process has one session, which it passes to each lock.
const { setTimeout: sleep } = require("node:timers/promises");

const FIXED = process.env.VARIANT === "right";
const Consul = require(FIXED ? "consul-corrected" : "consul");

const report = (error) => console.error(error.message);
const consul = new Consul({
  host: (process.env.LOCKSTEP_SERVERS ?? "localhost").split(",")[0],
  port: process.env.CONSUL_PORT ?? 8500,
  promisify: true,
});

async function openSession() {
  const { ID: id } = await consul.session.create({ ttl: "15s", timeout: 5000 });
  const renew = () =>
    consul.session.renew({ id, timeout: 5000 }).catch((error) => {
      report(error);
      if (error.statusCode === 404) process.exit(1);
    });
  setInterval(renew, 5000);
  return id;
}

function rotateLogs(session) {
  const lock = consul.lock({ key: "locks/rotate", session, lockRetryTime: "1s", timeout: 5000 });
  let work;
  lock.on("error", report);
  lock.on("acquire", () => {
    console.log('{"holds": "rotate"}');
    work = setTimeout(() => {
      work = undefined;
      console.log('{"releases": "rotate"}');
      lock.release();
    }, 1000);
  });
  lock.on("release", () => {
    if (work) console.log('{"lost": "rotate"}');
    clearTimeout(work);
  });
  lock.acquire();
  return new Promise((resolve) => lock.on("end", resolve));
}

async function main() {
  const session = await openSession();
  for (;;) {
    await rotateLogs(session);
    await sleep(4000);
  }
}

main();
