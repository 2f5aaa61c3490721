// Uses node-postgres for drivers_test.py. The argument is the server's host name.
import { rejects } from "node:assert/strict";
import pg from "pg";

const insert = "INSERT INTO items VALUES ($1, $2, $3, $4, $5, $6)";

/** @param {number} id */
const item = (id) => [
  id, -5_000_000_000 * id, id % 3 === 0 ? null : "it's \"$1\", \\ é", "-12.0050",
  new Date("1999-12-31T23:59:59.250Z"), id % 2 === 0,
];

const client = new pg.Client({ host: process.argv[2], database: "shop", user: "ann" });
await client.connect();
await client.query("SELECT pg_advisory_lock($1)", [-42]);
for (let id = 1; id <= 6; id++) {
  await client.query({ name: "insert", text: insert, values: item(id) });
  await client.query("SELECT * FROM items WHERE id <= $1", [id]);
}
// A buffer is the only parameter that the driver sends as binary.
await client.query("SELECT $1::bytea", [Buffer.from([0, 255, 39])]);
await client.query("SELECT 'a;b' FROM items; DELETE FROM items WHERE id = 6");
await rejects(client.query("SELECT missing FROM items WHERE id = $1", [1]));
await rejects(client.query("SELECT * FROM items WHERE id = $1", ["not a number"]));

await client.query("BEGIN");
await client.query("UPDATE items SET amount = amount + $1 WHERE is_open = $2", [-1, true]);
await client.query("SAVEPOINT before_insert");
await rejects(client.query(insert, item(1)));
await rejects(client.query("SELECT 'the transaction is aborted'"));
await client.query("ROLLBACK TO SAVEPOINT before_insert");
await client.query("COMMIT");
await client.query("SELECT pg_advisory_unlock($1)", [-42]);
await client.end();
