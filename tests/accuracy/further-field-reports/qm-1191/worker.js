// Updates a project under an advisory lock. This is a reconstruction of the reported design.
const { setTimeout: sleep } = require("node:timers/promises");
const { Pool } = require("pg");

const FIXED = process.env.VARIANT === "right";
const WAIT_MS = 300_000;
const KEY = "hashtextextended('project:1', 0)";

const report = (error) => console.error(error.message);
const pool = new Pool();
pool.on("error", report);

async function withConnection(use) {
  const connection = await pool.connect();
  let failure;
  const remember = (error) => (failure ??= error);
  if (FIXED) connection.on("error", remember);
  try {
    return await use(connection);
  } catch (error) {
    if (FIXED) remember(error);
    throw error;
  } finally {
    connection.release(failure);
    connection.off("error", remember);
  }
}

async function runIfFree(connection, work) {
  const { rows } = await connection.query(`SELECT pg_try_advisory_lock(${KEY}) AS granted`);
  if (!rows[0].granted) return false;
  try {
    await work();
  } finally {
    await connection.query(`SELECT pg_advisory_unlock(${KEY})`);
  }
  return true;
}

async function withLock(work) {
  const deadline = Date.now() + WAIT_MS;
  while (!(await withConnection((connection) => runIfFree(connection, work)))) {
    if (Date.now() > deadline) throw new Error("could not acquire the project's lock");
    await sleep(300);
  }
}

async function updateProject() {
  console.log('{"holds": "project"}');
  await sleep(1000);
  console.log('{"releases": "project"}');
}

async function main() {
  for (;;) {
    await withLock(updateProject).catch(report);
    await sleep(3000);
  }
}

main();
