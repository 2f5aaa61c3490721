// What the JavaScript programs here have in common: the work that each does under its lock.
import { request } from "node:http";

const work = 1000 * Number(process.argv[2] ?? 2);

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
 * Adds one to a number that everybody changes, and takes its time for it.
 * @param {() => void} check throws where the library knows by then that the lock is lost
 */
export async function change(check = () => {}) {
  console.log('{"holds": "job"}');
  const count = await ask("GET");
  await sleep(work);
  try {
    check();
  } catch (error) {
    lost(error);
    throw error;
  }
  await ask("PUT", count + 1);
  console.log('{"releases": "job"}');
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
