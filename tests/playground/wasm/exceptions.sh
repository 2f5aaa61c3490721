#!/usr/bin/env bash
# Checks that exceptions.cpp prints the same natively and on WebAssembly. Exits with 77, which ctest
# reports as skipped, if the WebAssembly toolchain or node is missing.
set -euo pipefail

sources=$1 work=$2
[[ -d /usr/include/wasm32-wasi/c++ ]] ||
  { echo "skipped: no libc++ for wasm32; ./dev playground installs it" && exit 77; }
for program in clang++-19 node; do
  command -v "$program" >/dev/null || { echo "skipped: no $program here" && exit 77; }
done
mkdir -p "$work"
clang++-19 --target=wasm32-wasi -std=c++20 -O1 -fwasm-exceptions \
  "$sources"/playground/wasm/exceptions.cpp "$sources"/tests/playground/wasm/exceptions.cpp \
  -o "$work/exceptions.wasm"
clang++-19 -std=c++20 -O1 "$sources"/tests/playground/wasm/exceptions.cpp -o "$work/native"
cat >"$work/run.mjs" <<'END'
import fs from "node:fs";
import { WASI } from "node:wasi";

const system = new WASI({ version: "preview1" });
const program = await WebAssembly.instantiate(fs.readFileSync(process.argv[2]), system.getImportObject());
system.start(program.instance);
END
diff <("$work/native") <(node --no-warnings "$work/run.mjs" "$work/exceptions.wasm")
echo "exceptions behave the same natively and on WebAssembly"
