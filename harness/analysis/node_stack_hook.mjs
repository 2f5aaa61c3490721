// Node.js imports this before a program, in a replay that looks for source lines. It prints the
// stack before each write to a socket, and before each call on the shared directory.
import hooks from "node:async_hooks";
import dgram from "node:dgram";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";

/** @typedef {{sites: NodeJS.CallSite[], outer?: Origin, depth: number}} Origin */

const mostSites = 40;
const mostTicks = 8;
const mostFrames = 30;
/** A driver may send in a later tick, which then has the stack that scheduled it. */
const origin = Symbol();
const write = fs.writeSync;

/** @returns {Origin} */
function here() {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Error.stackTraceLimit = mostSites;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = /** @type {any} */ (new Error().stack);
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  /** @type {Origin | undefined} */
  const outer = /** @type {any} */ (hooks.executionAsyncResource())[origin];
  return outer && outer.depth < mostTicks ? { sites, outer, depth: outer.depth + 1 } : { sites, depth: 0 };
}

function printStack() {
  /** @type {Set<string>} */
  const frames = new Set();
  for (let tick = /** @type {Origin | undefined} */ (here()); tick; tick = tick.outer) {
    for (const site of tick.sites) {
      const name = site.getFileName() || "";
      const file = name.startsWith("file://") ? decodeURI(name.slice(7)) : name;
      const frame = [file, site.getLineNumber() || 0, site.getFunctionName() || ""];
      const fits = frames.size < mostFrames;
      if (file.startsWith("/") && fits) frames.add(frame.map((one) => JSON.stringify(one)).join(" "));
    }
  }
  // One line for each frame, because Lockstep cuts long lines.
  const lines = [`lockstep-stack ${JSON.stringify(mainScript())}`, ...[...frames].map((one) => `lockstep-frame ${one}`)];
  write(2, lines.join("\n") + "\n");
}

let main = "";
function mainScript() {
  main ||= process.argv[1] && fs.existsSync(process.argv[1]) ? fs.realpathSync(process.argv[1]) : "none";
  return main;
}

/**
 * @param {any} owner
 * @param {string} name
 * @param {(self: any, ...values: any[]) => boolean} isRequest
 */
function announce(owner, name, isRequest) {
  const original = owner[name];
  if (!original) return;
  /** @this {any} @param {any[]} values */
  owner[name] = function (...values) {
    if (isRequest(this, ...values)) printStack();
    return original.apply(this, values);
  };
  Object.defineProperties(owner[name], Object.getOwnPropertyDescriptors(original));
}

hooks.createHook({
  init(_id, type, _trigger, /** @type {any} */ resource) {
    if (["TickObject", "Immediate", "PROMISE"].includes(type)) resource[origin] = here();
  },
}).enable();
for (const name of ["_write", "_writev"]) announce(net.Socket.prototype, name, (self) => self.fd === undefined);
announce(dgram.Socket.prototype, "send", () => true);
for (const call of ["access", "link", "lstat", "mkdir", "open", "readFile", "rename", "rm", "rmdir", "stat", "symlink",
                    "unlink", "utimes", "writeFile"]) {
  for (const [owner, name] of [[fs, call], [fs, `${call}Sync`], [fs.promises, call]]) {
    announce(owner, String(name), (_, ...values) => values.slice(0, 2).some(
      (value) => typeof value === "string" && `${process.cwd()} ${value}`.includes("/dev/shm/shared")));
  }
}
syncBuiltinESMExports();
