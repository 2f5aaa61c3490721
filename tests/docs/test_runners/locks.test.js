// Runs `lockstep test` from Jest.
const { spawnSync } = require("node:child_process");

test("locks protect the data", () => {
  const run = spawnSync("lockstep", ["test", "--json"], { encoding: "utf8", maxBuffer: 1e9 });
  const result = JSON.parse(run.stdout);
  if (result.status !== "pass") throw new Error(result.summary ?? result.error);
});
