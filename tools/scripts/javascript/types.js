// types.js FILE...: runs TypeScript's strict check on scripts, using their JSDoc. It reads the
// declarations of the other scripts in a directory, but reports findings only in the named files.
import { spawnSync } from "node:child_process";
import {
  copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const here = dirname(fileURLToPath(import.meta.url));
const strict = {
  noEmit: true, allowJs: true, checkJs: true, strict: true, noUnusedLocals: true,
  skipLibCheck: true, target: "es2022", lib: ["es2022", "dom", "dom.iterable"],
  module: "esnext", moduleResolution: "bundler", typeRoots: [join(here, "node_modules/@types")],
};

/**
 * Tests and tools run in Node (and may hand functions to a browser); all else is a page's.
 * @param {string} file
 */
const runsInNode = (file) => /^(tests|tools|bench)\/|\.[cm]js$/.test(file);

/**
 * Whether a folder has the packages that this lock file names.
 * @param {string} folder
 * @param {string} lock
 */
const hasInstalled = (folder, lock) => existsSync(join(folder, "node_modules")) &&
  readFileSync(join(folder, "package-lock.json"), "utf8") === readFileSync(lock, "utf8");

/**
 * Where the packages are that a folder's package.json names: installed for their types.
 * @param {string} folder
 */
function packagesOf(folder) {
  const lock = join(folder, "package-lock.json");
  if (!existsSync(lock)) return [];
  const own = resolve(here, "packages", folder);
  const place = hasInstalled(here, lock) ? here : own;
  if (!hasInstalled(place, lock)) {
    mkdirSync(own, { recursive: true });
    copyFileSync(join(folder, "package.json"), join(own, "package.json"));
    copyFileSync(lock, join(own, "package-lock.json"));
    const npm = spawnSync("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"],
      { cwd: own, encoding: "utf8" });
    if (npm.status !== 0) throw new Error(`npm cannot install what ${lock} names: ${npm.stderr}`);
  }
  return [join(place, "node_modules/*"), join(place, "node_modules/@types/*")];
}

/**
 * What TypeScript says of these files of one folder, which all run in the same world.
 * @param {string} folder
 * @param {string[]} files
 */
function findings(folder, files) {
  const node = runsInNode(files[0]);
  const beside = readdirSync(folder).map((name) => join(folder, name))
    .filter((file) => file.endsWith(".d.ts") ||
      (/\.[cm]?js$/.test(file) && runsInNode(file) === node));
  const config = join(here, "tsconfig.json");
  const packages = packagesOf(folder);
  const paths = packages.length > 0 ? { "*": packages } : {};
  writeFileSync(config, JSON.stringify({
    compilerOptions: { ...strict, types: node ? ["node"] : [], paths },
    files: [...new Set([...files, ...beside])].map((file) => resolve(file)),
  }));
  const tsc = spawnSync(join(here, "node_modules/.bin/tsc"), ["-p", config, "--pretty", "false"],
    { encoding: "utf8" });
  if (tsc.error) throw tsc.error;
  // A finding begins with "path(line,column): "; indented lines continue it.
  const findings = tsc.stdout.split(/\n(?=\S)/).map((one) => one.trimEnd()).filter((one) => one !== "");
  if (tsc.status !== 0 && findings.length === 0) throw new Error(`tsc failed: ${tsc.stderr}`);
  return findings.filter((one) => {
    const place = /^(.+\.(?:[cm]?js|d\.ts))\(\d+,\d+\): /.exec(one);
    return place === null || files.includes(relative(".", resolve(place[1])));
  });
}

/** @type {Map<string, string[]>} */
const programs = new Map();
for (const file of process.argv.slice(2)) {
  const program = `${dirname(file)} ${runsInNode(file)}`;
  programs.set(program, [...(programs.get(program) ?? []), file]);
}
const all = [...programs.values()].flatMap((files) => findings(dirname(files[0]), files));
if (all.length > 0) console.log(all.join("\n"));
process.exitCode = all.length > 0 ? 1 : 0;
