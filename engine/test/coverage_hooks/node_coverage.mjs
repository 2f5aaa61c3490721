// Node.js imports this before a program, in a replay that looks for lines that never run. It reads
// V8's coverage often, because a program may be killed at any moment.
import fs from "node:fs";
import { Session } from "node:inspector";
import { fileURLToPath } from "node:url";

/** @typedef {{line: number, offset: number}} Line */

const project = process.cwd() + "/";
const script = process.argv[1] && fs.existsSync(process.argv[1]) ? fs.realpathSync(process.argv[1]) : "";
/** @type {Map<string, Line[]>} The lines of each file that have not run yet. */
const open = new Map();
const session = new Session();

/** @param {string} kind @param {string} path @param {Line[]} lines */
function report(kind, path, lines) {
  for (let first = 0; first < lines.length; first += 20) { // Lockstep cuts long lines.
    const numbers = lines.slice(first, first + 20).map((one) => one.line).join(",");
    fs.writeSync(2, `\nlockstep-${kind} ${numbers} ${path}\n`);
  }
}

/** The lines that begin with more than a comment or a closing bracket. @param {string} path */
function linesOf(path) {
  /** @type {Line[]} */
  const lines = [];
  let offset = 0;
  fs.readFileSync(path, "utf8").split("\n").forEach((text, index) => {
    const indent = /^\s*(?=[^\s/*#)\]}])/.exec(text);
    if (indent) lines.push({ line: index + 1, offset: offset + indent[0].length });
    offset += text.length + 1;
  });
  report("code", path, lines);
  return lines;
}

/** @param {import("node:inspector").Profiler.ScriptCoverage} coverage */
function reportScript({ url, functions }) {
  const path = url.startsWith("file://") ? fileURLToPath(url) : url;
  if (path !== script && (!path.startsWith(project) || path.includes("/node_modules/"))) return;
  // Inner ranges come after outer ones, so the last one around a line has its count.
  const ranges = functions.flatMap((one) => one.ranges).reverse();
  const hasRun = (/** @type {Line} */ { offset }) =>
    Boolean(ranges.find((range) => range.startOffset <= offset && offset < range.endOffset)?.count);
  const lines = open.get(path) ?? linesOf(path);
  report("ran", path, lines.filter(hasRun));
  open.set(path, lines.filter((line) => !hasRun(line)));
}

function reportAll() {
  session.post("Profiler.takePreciseCoverage", (error, taken) => error || taken.result.forEach(reportScript));
}

session.connect();
session.post("Profiler.enable");
session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
setInterval(reportAll, 250).unref();
process.on("exit", reportAll);
