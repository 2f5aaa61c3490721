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
  [[ -z $(field 'Install: *pypi' "${files[@]}") ]] || wanted+=(python3-pip python3-venv ca-certificates)
  if [[ -n $(field 'Install: *maven' "${files[@]}") ]]; then
    command -v mvn >/dev/null || wanted+=(maven)
    command -v javac >/dev/null || wanted+=(default-jdk-headless)
  fi
  if [[ -n $(field 'Install: *cargo' "${files[@]}") ]] && ! command -v cc >/dev/null; then
    wanted+=(gcc libc6-dev)  # Rust's linker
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
    [[ $file == *.java && -z $(field 'Install: *maven' "$file") ]] || continue
    jars=$(field Jars: "$file" | sed 's|.*|/usr/share/java/&.jar|' | paste -sd:)
    logged javac javac -nowarn -cp "$jars" -sourcepath "$directory" -d "$build/java" "$file"
  done
}

# is_recent COMMAND VERSION: whether this version of go or cargo, or a later one, is in PATH.
is_recent() {
  local found
  found=$("$1" version 2>/dev/null | grep -oE '[0-9]+\.[0-9]+' | sed -n 1p) || return
  printf '%s\n' "$2" "$found" | sort -CV
}

# find_toolchain COMMAND PACKAGE VERSION: Debian 12's Go and Rust are too old for current libraries,
# so a toolchain from conda-forge is added to PATH if necessary. Fails if there is none.
find_toolchain() {
  local prefix=$build/toolchains/$2
  is_recent "$1" "$3" && return
  PATH=$prefix/bin:$PATH
  is_recent "$1" "$3" && return
  command -v micromamba >/dev/null || return
  echo "Installing with micromamba: $2"
  logged micromamba micromamba create -y -p "$prefix" --override-channels -c conda-forge "$2>=$3"
}

# Each build_with_REGISTRY FILE NAME PACKAGE... runs in the program's own, empty directory.
build_with_pypi() {
  logged venv /usr/bin/python3 -m venv --without-pip .
  logged pip /usr/bin/python3 -m pip --python bin/python install -- "${@:3}"
}

build_with_maven() {
  local dependency='<dependency><groupId>\1</groupId><artifactId>\2</artifactId><version>\3</version></dependency>'
  cat >pom.xml <<END
<project>
<modelVersion>4.0.0</modelVersion>
<groupId>lockstep</groupId><artifactId>program</artifactId><version>1</version>
<dependencies>
$(printf '%s\n' "${@:3}" | sed -E "s|(.*):(.*):(.*)|$dependency|")
</dependencies>
</project>
END
  logged maven mvn --batch-mode -DoutputDirectory=jars -DincludeScope=runtime \
    org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies
  logged javac javac -nowarn -proc:none -cp 'jars/*' -sourcepath "$directory" -d classes "$1"
}

build_with_go() {
  cp -- "$1" main.go
  [[ ! -f $directory/worker.go ]] || cp -- "$directory/worker.go" .
  export CGO_ENABLED=0 GOWORK=off
  logged go go mod init program
  logged go go get "${@:3}"
  logged go go build -mod=mod -buildvcs=false -o "$2" .
}

build_with_cargo() {
  local crate features
  mkdir src
  cp -- "$1" src/main.rs
  [[ ! -f $directory/worker.rs ]] || cp -- "$directory/worker.rs" src/
  printf '[package]\nname = "program"\nedition = "2024"\n\n[workspace]\n' >Cargo.toml
  for crate in "${@:3}"; do
    features=$(field Features: "$1" | sed -n "s|^${crate%@*}/||p" | paste -sd,)
    # Without "=", Cargo would choose any later compatible version.
    logged cargo cargo add --features "$features" -- "${crate/@/@=}"
  done
  logged cargo cargo build --config profile.dev.debug=false --target-dir target
  mv target/debug/program "$2"
  rm -rf target
}

# The file `installed` is a copy of the program, by which Lockstep detects an outdated build.
build_programs() {
  local registry=$1 file name own packages
  for file in "${files[@]}"; do
    # The order matters, because Maven prefers the dependencies of earlier packages.
    read -ra packages <<<"$(sed -n "s/^[#/* ]*Install: *$registry  *//p" -- "$file")"
    [[ ${#packages[@]} -gt 0 ]] || continue
    file=$(realpath --no-symlinks -- "$file")
    name=$(basename -- "${file%.*}")
    own=$build/$registry/$name
    ! cmp -s -- "$file" "$own/installed" || continue
    if [[ $# -gt 1 ]] && ! find_toolchain "${@:2}"; then
      echo "warning: skipping $name, because it needs $2 $4 or later, or micromamba to install it"
      continue
    fi
    echo "Installing with $registry: ${packages[*]}"
    rm -rf -- "$own"
    mkdir -p -- "$own"
    (cd -- "$own" && "build_with_$registry" "$file" "$name" "${packages[@]}")
    cp -- "$file" "$own/installed"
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
build_programs pypi
build_programs maven
build_programs go go go-nocgo 1.26
build_programs cargo cargo rust 1.90
create_databases
