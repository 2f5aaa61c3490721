#!/usr/bin/env bash
# The same program on this machine and on WebAssembly says the same. Exits with 77, which ctest shows as
# skipped, where there is no compiler for WebAssembly, or no node.
set -euo pipefail

sources=$1 folder=$2
[[ -d /usr/include/wasm32-wasi/c++ ]] || { echo "skipped: no libc++ for wasm32; ./dev playground installs it" && exit 77; }
for program in clang++-19 node; do
  command -v "$program" >/dev/null || { echo "skipped: no $program here" && exit 77; }
done
mkdir -p "$folder"
clang++-19 --target=wasm32-wasi -std=c++20 -O1 -fwasm-exceptions \
  "$sources"/playground/wasm/exceptions.cpp "$sources"/tests/playground/wasm/exceptions.cpp -o "$folder/there.wasm"
clang++-19 -std=c++20 -O1 "$sources"/tests/playground/wasm/exceptions.cpp -o "$folder/here"
cat >"$folder/run.mjs" <<'END'
import fs from "node:fs";
import { WASI } from "node:wasi";

const system = new WASI({ version: "preview1" });
const program = await WebAssembly.instantiate(fs.readFileSync(process.argv[2]), system.getImportObject());
system.start(program.instance);
END
diff <("$folder/here") <(node --no-warnings "$folder/run.mjs" "$folder/there.wasm")
echo "exceptions fly as they do here"
