# shellcheck shell=bash disable=SC2154  # root is given by ./dev
# `./dev libraries`: what `lockstep libraries` runs. Sourced by ./dev.

# The npm packages that the programs name, as "name": "version", one a line.
npm_packages() {
  sed -n 's/^\/\/ Install: npm //p' "$root"/data/libraries/*.mjs | tr ' ' '\n' | sort -u |
    sed 's/^\(.[^@]*\)@\(.*\)$/    "\1": "\2"/'
}

# Programs that Debian lacks. It lacks micromamba too: without that, their rows stay empty.
install_from_conda_forge() {
  local packages
  mapfile -t packages < <(sed -n 's/^[#\/ ]*Install: conda-forge //p' "$root"/data/libraries/*.* \
    "$root"/data/libraries/services/* | tr ' ' '\n' | sort -u)
  if ! command -v micromamba >/dev/null; then
    say "Left out, for it takes micromamba: ${packages[*]}"
    return
  fi
  say "Installing with micromamba (its words go to build/libraries/conda.log)"
  micromamba create -y -p "$1/conda" --override-channels -c conda-forge "${packages[@]}" \
    >"$1/conda.log" 2>&1 || die "micromamba cannot install ${packages[*]}: see build/libraries/conda.log"
}

# Everything that is made goes to build/libraries; which versions npm took stays in data/libraries/.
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
  say "Installing with npm (its words go to build/libraries/npm.log)"
  (cd "$folder" && npm install --ignore-scripts --no-audit --no-fund >npm.log 2>&1) ||
    die "npm cannot install what data/libraries/*.mjs name: see build/libraries/npm.log"
  cp "$folder/package-lock.json" "$root/data/libraries/"
  ln -sfn ../../build/libraries/node_modules "$root/data/libraries/node_modules"  # where node looks
  install_from_conda_forge "$folder"
  jars=$(sed -n 's/^\/\/ Jars: *//p' "$root"/data/libraries/*.java | tr ' ' '\n' | sort -u |
    sed 's/.*/\/usr\/share\/java\/&.jar/' | paste -sd:)
  javac -nowarn -cp "$jars" -d "$folder/java" "$root"/data/libraries/*.java
  for name in postgres mariadb; do
    [[ -d $folder/$name ]] || "$root/data/libraries/services/$name.sh" prepare >"$folder/$name.log" 2>&1
  done
  say "Now: build/release/lockstep libraries"
}
