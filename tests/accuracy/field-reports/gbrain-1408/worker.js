// Checks the schema before each batch of work. This is a reconstruction of the reported design.
const { setTimeout: sleep } = require("node:timers/promises");
const postgres = require("postgres");

const pool = postgres({ max: 10, onnotice() {} });

async function applySchema(sql) {
  await sql`SELECT pg_advisory_lock(42)`;
  console.log('{"holds": "schema"}');
  try {
    await sql`CREATE TABLE IF NOT EXISTS pages (id serial PRIMARY KEY, body text)`;
    await sql`CREATE TABLE IF NOT EXISTS links (source int, target int)`;
  } finally {
    console.log('{"releases": "schema"}');
    await sql`SELECT pg_advisory_unlock(42)`;
  }
}

async function initSchema() {
  if (process.env.VARIANT !== "right") return applySchema(pool);
  const connection = await pool.reserve();
  try {
    await applySchema(connection);
  } finally {
    connection.release();
  }
}

async function main() {
  for (;;) {
    try {
      await initSchema();
      await Promise.all([pool`SELECT count(*) FROM pages`, pool`SELECT count(*) FROM links`]);
    } catch (error) {
      console.error(error.message);
    }
    await sleep(3000);
  }
}

main();
