// Runs each scenario that tests/digests/native_runs.cpp printed in the browser build, and checks
// that the digest, summary and picture are identical to the native ones.
// Usage: lockstep_native_runs RUNS | node compare_builds.mjs PLAYGROUND.wasm
import assert from "node:assert/strict";
import fs from "node:fs";
import { fileURLToPath } from "node:url";

const page = fileURLToPath(new URL("../../playground/page/simulator.js", import.meta.url));
/** @type {(program: Uint8Array) => Promise<{ openFile(text: string): object }>} */
const loadSimulator = new Function(
  `${fs.readFileSync(page, "utf8").replaceAll("\nexport ", "\n")}; return loadSimulator;`)();
const simulator = await loadSimulator(fs.readFileSync(process.argv[2]));

const lines = fs.readFileSync(0, "utf8").trim().split("\n");
for (const [index, line] of lines.entries()) {
  const { file, outcome } = JSON.parse(line);
  const scenario = `scenario ${index + 1}:\n${file}`;
  assert.deepEqual(simulator.openFile(file), JSON.parse(outcome), scenario);
}
console.log(`${lines.length} scenarios: the same digests, summaries and pictures`);
