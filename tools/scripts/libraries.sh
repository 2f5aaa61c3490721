# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev libraries`: installs the lock libraries that `lockstep libraries` tests. Sourced by ./dev.

# The npm packages that the programs name, as one "name": "version" per line.
npm_packages() {
  sed -n 's/^\/\/ Install: npm //p' "$root"/data/libraries/*.mjs | tr ' ' '\n' | sort -u |
    sed 's/^\(.[^@]*\)@\(.*\)$/    "\1": "\2"/'
}

# Installs programs that Debian lacks. Without micromamba, their rows of the table stay empty.
install_from_conda_forge() {
  local packages
  mapfile -t packages < <(sed -n 's/^[#\/ ]*Install: conda-forge //p' "$root"/data/libraries/*.* \
    "$root"/data/libraries/services/* | tr ' ' '\n' | sort -u)
  if ! command -v micromamba >/dev/null; then
    say "Not installed, because micromamba is missing: ${packages[*]}"
    return
  fi
  say "Installing with micromamba (log: build/libraries/conda.log)"
  micromamba create -y -p "$1/conda" --override-channels -c conda-forge "${packages[@]}" \
    >"$1/conda.log" 2>&1 || die "micromamba cannot install ${packages[*]}: see build/libraries/conda.log"
}

# Everything is installed in build/libraries. Only npm's lock file stays in data/libraries/.
do_libraries() {
  local folder=$root/build/libraries names=(package.json package-lock.json) jars name
  need library
  command -v npm >/dev/null || need npm
  mkdir -p "$folder/java"
  printf '{\n  "private": true,\n  "type": "module",\n  "dependencies": {\n%s\n  }\n}\n' \
    "$(npm_packages | sed '$!s/$/,/')" >"$root/data/libraries/package.json"
  for name in "${names[@]}"; do
    [[ ! -f $root/data/libraries/$name ]] || cp "$root/data/libraries/$name" "$folder/"
  done
  say "Installing with npm (log: build/libraries/npm.log)"
  (cd "$folder" && npm install --ignore-scripts --no-audit --no-fund >npm.log 2>&1) ||
    die "npm cannot install what data/libraries/*.mjs name: see build/libraries/npm.log"
  cp "$folder/package-lock.json" "$root/data/libraries/"
  ln -sfn ../../build/libraries/node_modules "$root/data/libraries/node_modules"  # Node.js looks here.
  install_from_conda_forge "$folder"
  jars=$(sed -n 's/^\/\/ Jars: *//p' "$root"/data/libraries/*.java | tr ' ' '\n' | sort -u |
    sed 's/.*/\/usr\/share\/java\/&.jar/' | paste -sd:)
  javac -nowarn -cp "$jars" -d "$folder/java" "$root"/data/libraries/*.java
  for name in postgres mariadb; do
    [[ -d $folder/$name ]] || "$root/data/libraries/services/$name.sh" prepare >"$folder/$name.log" 2>&1
  done
  say "Now: build/release/lockstep libraries"
}
