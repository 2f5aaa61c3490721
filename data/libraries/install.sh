#!/usr/bin/env bash
# install.sh BUILD PROGRAM...: installs the libraries and servers that these test programs name in
# their first comments. Debian packages need root or sudo. Everything else goes into BUILD.
# `lockstep libraries --install` and `./dev libraries` run this script.
set -euo pipefail
shopt -s inherit_errexit nullglob
mkdir -p -- "$1"
build=$(realpath -- "$1")
directory=$(realpath -- "$(dirname -- "$2")")
files=("${@:2}")

# field NAME FILE...: prints the words after NAME in the files' comments, one per line.
field() { sed -n "s/^[#/* ]*$1 *//p" -- "${@:2}" | tr -s ' ' '\n' | LC_ALL=C sort -u; }

fail() {
  printf 'error: %s\nhelp: %s\n' "$1" "$2" >&2
  exit 1
}

# logged NAME COMMAND...: shows the command's output only if it fails.
logged() {
  "${@:2}" >"$build/$1.log" 2>&1 </dev/null && return
  tail -n 5 "$build/$1.log" >&2
  fail "$1 failed" "the full output is in $build/$1.log"
}

install_from_debian() {
  local package wanted missing=() apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q)
  mapfile -t wanted < <(field 'Install: *debian' "${files[@]}")
  if [[ -n $(field 'Install: *npm' "${files[@]}") ]] && ! command -v npm >/dev/null; then
    wanted+=(npm ca-certificates)
  fi
  if [[ ${files[*]} == *.sh* || ${services[*]} == *redis* ]]; then
    wanted+=(python3)  # for once.py and redis_endpoint.py
  fi
  for package in "${wanted[@]}"; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' -- "$package" 2>/dev/null) == installed* ]] ||
      missing+=("$package")
  done
  [[ ${#missing[@]} -gt 0 ]] || return 0
  command -v apt-get >/dev/null ||
    fail "these Debian packages are needed: ${missing[*]}" "use Debian 12, for example in a container"
  echo "Installing with apt-get: ${missing[*]}"
  if [[ $(id -u) != 0 ]]; then
    { command -v sudo >/dev/null && sudo true; } || fail "Debian packages need root or sudo" \
      "as root, run: apt-get install --no-install-recommends ${missing[*]}"
    apt=(sudo "${apt[@]}")
  fi
  logged apt-get "${apt[@]}" update
  logged apt-get "${apt[@]}" -o DPkg::Lock::Timeout=300 install -y --no-install-recommends -- "${missing[@]}"
}

# One lock file covers all programs in the directory, so their packages are installed together.
install_from_npm() {
  [[ -n $(field 'Install: *npm' "${files[@]}") ]] || return 0
  echo "Installing with npm"
  printf '{\n  "private": true,\n  "type": "module",\n  "dependencies": {\n%s\n  }\n}\n' \
    "$(field 'Install: *npm' "$directory"/*.mjs | sed 's/^\(.[^@]*\)@\(.*\)$/    "\1": "\2"/; $!s/$/,/')" \
    >"$build/package.json"
  [[ ! -f $directory/package-lock.json ]] || cp "$directory/package-lock.json" "$build/"
  (cd "$build" && logged npm npm install --ignore-scripts --no-audit --no-fund)
  ln -sfrT "$build/node_modules" "$directory/node_modules"  # Node.js looks here.
}

install_from_conda_forge() {
  local packages action=create
  mapfile -t packages < <(field 'Install: *conda-forge' "${files[@]}")
  [[ ${#packages[@]} -gt 0 ]] || return 0
  if ! command -v micromamba >/dev/null; then
    echo "warning: skipping ${packages[*]}, because micromamba is not installed"
    return
  fi
  echo "Installing with micromamba: ${packages[*]}"
  [[ ! -d $build/conda/conda-meta ]] || action=install
  logged micromamba micromamba "$action" -y -p "$build/conda" --override-channels -c conda-forge "${packages[@]}"
}

compile_java() {
  local file jars
  for file in "${files[@]}"; do
    [[ $file == *.java ]] || continue
    jars=$(field Jars: "$file" | sed 's|.*|/usr/share/java/&.jar|' | paste -sd:)
    logged javac javac -nowarn -cp "$jars" -sourcepath "$directory" -d "$build/java" "$file"
  done
}

# Prints an Install line for each list of packages in the file of a built-in service.
packages_of_service() {
  sed -n 's/^packages = "\(.*\)"$/Install: debian \1/p; s/^conda_packages = "\(.*\)"$/Install: conda-forge \1/p' \
    -- "$(dirname -- "$0")/../services/$1.toml"
}

# Lockstep prepares the data of its built-in services. Only a library's own script needs this.
create_databases() {
  local name
  for name in "${services[@]}"; do
    [[ $name =~ ^(postgres|mariadb)$ && -f $directory/services/$name.sh && ! -d $build/$name ]] || continue
    echo "Creating the data directory for $name"
    # A partial directory would count as complete the next time.
    (logged "$name" "$directory/services/$name.sh" prepare) || { rm -rf "${build:?}/$name" && exit 1; }
  done
}

mapfile -t services < <(field Service: "${files[@]}" | grep -vx none)
for service in "${services[@]}"; do
  if [[ -f $directory/services/$service.sh ]]; then
    files+=("$directory/services/$service.sh")
  else
    packages_of_service "$service" >"$build/$service.packages"
    files+=("$build/$service.packages")
  fi
done
install_from_debian
install_from_npm
install_from_conda_forge
compile_java
create_databases
