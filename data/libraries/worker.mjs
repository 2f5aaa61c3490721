// What the JavaScript programs here have in common: the work that each does under its lock.
import { request } from "node:http";

const work = 1000 * Number(process.argv[2] ?? 2);
// Lockstep expects a renewing holder to notice a loss within a lease, so long work checks often.
const steps = work > 10000 ? 3 : 1;

/** @param {number} milliseconds */
export const sleep = (milliseconds) => new Promise((done) => setTimeout(done, milliseconds));

/**
 * The library has told its user that something went wrong.
 * @param {unknown} error
 */
export function lost(error) {
  console.log('{"lost": "job"}', String(error));
}

/** The URLs of the independent servers, for a library whose file has a `Servers` line. */
export const redisUrls = (process.env.LOCKSTEP_SERVERS ?? "redis")
  .split(",")
  .map((host) => `redis://${host}`);

/**
 * Not by fetch, which takes half a second of processor time to start.
 * @param {string} method
 * @param {number} [number]
 * @returns {Promise<number>}
 */
const ask = (method, number) =>
  new Promise((done, fail) => {
    const asked = request("http://resource/counter", { method }, (answer) => {
      answer.on("data", (bytes) => done(Number(bytes)));
    });
    asked.on("error", fail);
    asked.end(number?.toString());
  });

/**
 * Slowly increments a shared counter.
 * @param {() => boolean} isHeld the library's check of the lock, which runs before the write
 * @param {number} [token] the library's fencing token
 */
export async function change(isHeld = () => true, token = undefined) {
  console.log(token === undefined ? '{"holds": "job"}' : `{"holds": "job", "token": ${token}}`);
  try {
    const count = await ask("GET");
    for (let step = 0; step < steps; ++step) {
      await sleep(work / steps);
      if (!isHeld()) throw new Error("the lock is no longer held");
    }
    await ask("PUT", count + 1);
  } catch (error) {
    lost(error); // before the caller releases the lock
    throw error;
  }
  console.log('{"releases": "job"}');
}

/**
 * Runs `change` for a library that aborts a signal when the lock is lost.
 * @param {AbortSignal} signal
 */
export async function changeUnlessAborted(signal) {
  const report = () => lost(signal.reason);
  signal.addEventListener("abort", report);
  try {
    await change(() => !signal.aborted);
  } finally {
    signal.removeEventListener("abort", report);
  }
}

/**
 * For good, as services do, with a rest in which others get their turn.
 * @param {() => Promise<unknown>} once
 */
export async function repeat(once) {
  for (;;) {
    console.log('{"wants": "job"}');
    try {
      await once();
    } catch (error) {
      lost(error);
    }
    await sleep(300);
  }
}
