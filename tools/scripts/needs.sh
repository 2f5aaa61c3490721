# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# The Debian packages that Lockstep needs, and their installation. Sourced by ./dev.

# Every Debian package the project uses: name | the sets that need it | what it is for.
# A command installs only its own sets, so that `run` never waits for test tools.
packages() {
  cat <<'END'
g++                  | program | compiles Lockstep
cmake                | program | configures the build
ninja-build          | program | drives the build
libcli11-dev         | program | command line parsing (cli/)
libfmt-dev           | program | text formatting
nlohmann-json3-dev   | program | JSON: outcomes and histories
libtomlplusplus-dev  | program | TOML: scenarios
libprotobuf-dev      | program | histories as Protocol Buffers
protobuf-compiler    | program | generates the code for formats/proto/
libboost-dev         | program | finds deadlock cycles (checker/)
libboost-iostreams-dev | program | reads and writes gzip
zlib1g-dev           | program | recorded HTTP bodies in Deflate
libsimdjson-dev      | program | reads histories and logs in JSON
libpugixml-dev       | program | logs in XML
libyaml-cpp-dev      | program | reads Compose files for `lockstep init`
libuchardet-dev      | program | detects the encoding of logs
libutf8proc-dev      | program | Unicode normalization
libpg-query-dev      | program | parses the SQL statements of programs under test
libbson-dev          | program | reads the documents of MongoDB's clients
libnghttp2-dev       | program | decodes the HTTP/2 headers of etcd clients
libbrotli-dev        | program | recorded HTTP bodies in Brotli
libzstd-dev          | program | recorded HTTP bodies in Zstandard
libpsl-dev           | program | tells which hosts of a HAR file belong to one site
libsqlitecpp-dev     | program | campaign files
libsqlite3-dev       | program | invariants on SQLite files
libssl-dev           | program | reads the TLS connections of real programs
libzydis-dev         | program | decodes the machine code of programs under test
libexpected-dev      | program | Result<T>
libcereal-dev        | program | serializes replicated logs and messages between processes
libkainjow-mustache-dev | program | templates of HTML pages
libmimalloc-dev      | program | a faster malloc for programs that run many scenarios
liblua5.1-0-dev      | program | runs the EVAL scripts of the simulated Redis, as Redis does
libcctz-dev          | program | converts the times of `lockstep check --time-zone`
tzdata               | program | its zones
libgtest-dev         | tests   | the test framework
libgmock-dev         | tests   | its matchers
librapidcheck-dev    | tests   | property-based tests
sqlite3              | tests   | runs the manual's queries on a campaign file
curl                 | tests   | action.yml downloads with it
redis-server         | tests   | the real Redis, as a node and for comparison with the simulated one
python3-redis        | tests   | an unmodified lock library
python3-lockfile     | tests   | the library that a test adds with one file
python3              | tests   | lists the skipped tests
git                  | tests   | the test of ./dev release-check makes a repository
python3-jsonschema   | tests   | checks the JSON output against the published schemas
python3-seccomp      | tests   | loads the container profile as a filter
procps               | tests   | ps and pgrep, which must work in a simulated node
iproute2             | tests   | ss, which must work there too
postgresql           | tests   | the database of the example application, also compared with the simulated one
python3-flask        | tests   | the example application's framework
python3-psycopg2     | tests   | its database driver
gunicorn             | tests   | its web server
python3-django       | tests   | its test client is a load
python3-djangorestframework | tests | so is that of Django REST framework
python3-fastapi      | tests   | and that of FastAPI
python3-httpx        | tests   | which that client uses
python3-uvicorn      | tests   | serves that application
python3-pytest       | tests   | runs its tests
node-supertest       | tests   | a test client for Node.js
node-redis           | tests   | the Redis client of its application
ruby-webrick         | tests   | serves an application whose finding a release saved
ruby-pg              | tests   | its database driver
ruby-redis           | tests   | the Redis client of a program with a known bug
elfutils             | tests   | reads the stacks of native programs
python3-pip          | tests   | installs py-spy, which reads those of Python
skopeo               | tests   | fetches container images
umoci                | tests   | unpacks them
docker-registry      | tests   | serves the images that the tests build
busybox-static       | tests   | a static shell for those images
musl-tools           | tests   | builds a program for them with musl
gosu                 | tests   | switches users in them, as database images do
patch                | tests   | applies its fix
openssl              | tests   | makes a certificate for a service with TLS
man-db               | tests   | renders the man page
zsh                  | tests   | runs its completion script
fish                 | tests   | runs its completion script
etcd-server          | real    | the real etcd that the simulated one is compared with
etcd-client          | real    | a gRPC client whose lock is inferred
patroni              | real    | the named cluster patroni
python3-etcd         | real    | its etcd client
nats-server          | real    | the named cluster nats
pgbouncer            | real    | the named service pgbouncer
go-dqlite            | real    | a cluster that writes with Linux AIO
python3-kazoo        | real    | the example worker for ZooKeeper
libcurl4-openssl-dev | tests   | talks to the real etcd's gateway
zookeeper            | real    | the real ZooKeeper that the simulated one is compared with
default-jre-headless | real    | runs ZooKeeper
pgbouncer            | real    | the real pooler that the simulated one is compared with
mariadb-server       | real    | the real MariaDB that the simulated GET_LOCK is compared with
python3-pymysql      | real    | connects to it with TLS
golang-go            | tests   | builds the example worker in Go, and a program with a known bug
python3-pymongo      | real    | the client of the service mongodb
python3-pymysql      | real    | the driver of the application on MySQL
python3-pytest       | real    | runs the manual's example for pytest
golang-github-gomodule-redigo-dev | real | its Redis client
default-jdk-headless | real    | compiles the example worker in Java
libpostgresql-jdbc-java | real | a driver whose decoded statements are compared with PostgreSQL's log
libmariadb-java      | real    | a Java driver that is compared with MariaDB's log
python3-psycopg      | real    | a Python driver that is compared with PostgreSQL's log
ruby-mysql2          | real    | a Ruby driver that is compared with MariaDB's log
ruby                 | real    | runs it
nodejs               | real    | runs the driver node-postgres
php-cli              | real    | runs a script whose source lines are read
doxygen              | real    | builds the API reference, which must have no warnings
openmpi-bin          | real    | tests campaigns under mpirun
parallel             | real    | tests campaigns under GNU parallel
doxygen              | docs    | makes the API reference
mkdocs-material      | docs    | MkDocs and its theme, which build the documentation site
mkdocs-material      | browser | builds the documentation site for its tests
python3-markdown     | tests   | reads the manual, to check its links
debootstrap          | deb     | creates the clean chroot that tests the packages
dpkg-dev             | deb     | finds what the packages depend on
file                 | deb     | cpack finds executables with it
patchelf             | deb     | sets the library path of the command in the tarball
libgtest-dev         | deb     | goes into the tarball, for the tests of new projects
python3-wheel        | wheel   | packs the wheel
python3-pip          | wheel   | downloads its dependencies for the test
mmdebstrap           | image   | creates the image's Debian system
uidmap               | image   | lets an ordinary user do that
umoci                | image   | assembles the image
skopeo               | image   | writes it as an archive for `docker load`
zstd                 | image   | compresses that archive
podman               | podman  | runs the image
runc                 | podman  | its runtime, which unlike crun accepts hybrid cgroups
chromium             | browser | runs the browser tests
firefox-esr          | browser | runs the playground's tests too
nodejs               | browser | runs those tests
npm                  | npm     | installs the browser driver and node-postgres for the tests
graphviz             | browser | draws the graphs that are exported
libxml2-utils        | browser | reads JUnit's XML
python3              | accuracy | scores the cases
python3-jsonschema   | accuracy | checks their files
python3-pip          | accuracy | installs py-spy, which finds the faulty functions in Python
elfutils             | accuracy | finds those of native programs
postgresql           | accuracy | a database of the cases
mariadb-server       | accuracy | another one
redis-server         | accuracy | their Redis
etcd-server          | accuracy | the store of a generated lock, and of Kubernetes
nats-server          | accuracy | the store of another one
pgbouncer            | accuracy | the pooler of another one
gunicorn             | accuracy | serves a case in Python
python3-flask        | accuracy | its framework
python3-psycopg2     | accuracy | a driver for Python
python3-pymysql      | accuracy | another one
python3-redis        | accuracy | a Redis client for Python
curl                 | accuracy | the load of some cases
php-cli              | accuracy | runs the cases in PHP
php-mysql            | accuracy | a driver for PHP
php-pgsql            | accuracy | another one
php-redis            | accuracy | a Redis client for PHP
ruby-webrick         | accuracy | serves the cases in Ruby
ruby-pg              | accuracy | a driver for Ruby
ruby-mysql2          | accuracy | another one
ruby-redis           | accuracy | a Redis client for Ruby
nodejs               | accuracy | runs the cases in JavaScript
golang-go            | accuracy | builds the cases in Go
default-jdk-headless | accuracy | builds the cases in Java
libpostgresql-jdbc-java | accuracy | a driver for Java
libpq-dev            | accuracy | a driver for C
redis-server         | stacks  | the store of the programs in each language
mariadb-server       | stacks  | a row of the table
sqlite3              | stacks  | another one
python3-psycopg2     | stacks  | the driver for PostgreSQL
python3-pymysql      | stacks  | the driver for MySQL
python3-pymongo      | stacks  | the driver for MongoDB
python3-redis        | stacks  | the client for Valkey
openssl              | stacks  | makes the certificates of servers
libbenchmark-dev     | bench   | measures time per operation
etcd-server          | bench   | the cluster whose speed is measured
libsimgrid-dev       | bench   | the simulator that benchmarks compare with
clang-19             | clang   | the second compiler
clang-19             | playground | compiles for browsers
lld-19               | playground | links for browsers
wasi-libc            | playground | the C library of WebAssembly
libc++-19-dev-wasm32 | playground | its C++ library
libc++abi-19-dev-wasm32 | playground | its C++ runtime
libclang-rt-19-dev-wasm32 | playground | 128-bit arithmetic
dpkg-dev             | playground | unpacks the source of Lua
libclang-rt-19-dev   | fuzz    | libFuzzer and its sanitizers
g++-aarch64-linux-gnu | arm64  | the cross compiler
qemu-user            | arm64   | runs the cross build
qemu-system-arm      | arm64-vm | boots an arm64 kernel for the tests of real programs
kmod                 | arm64-vm | finds that kernel's modules
cpio                 | arm64-vm | packs its initramfs
e2fsprogs            | arm64-vm | creates its disk
libstdc++-12-dev-arm64-cross | lint | lets clang-tidy check the arm64 port
clang-format-19      | format  | formats C++
clang-tidy-22        | lint    | static checks of C++
libpq-dev            | lint    | lets clang-tidy check the accuracy case that uses it
clang-22             | lint    | precompiles headers for clang-tidy
git                  | new     | finds the files that the linters check
python3              | new     | selects the files for clang-tidy, and runs the release check
shellcheck           | shell   | checks new shell scripts
nodejs               | scripts | runs ESLint and TypeScript on new JavaScript
flake8               | python  | checks new Python
mypy                 | python  | checks its types
nodejs               | library | runs the lock libraries from npm
END
  # Each file in data/libraries/ names its own packages, and a file in data/services/.
  {
    sed -n 's/^[#\/ ]*Install: debian //p' "$root"/data/libraries/*.*
    sed -n 's/^[#\/ ]*Service: *//p' "$root"/data/libraries/*.* | grep -vx none | sort -u |
      while read -r name; do sed -n 's/^packages = "\(.*\)"$/\1/p' "$root/data/services/$name.toml"; done
  } |
    tr ' ' '\n' | sort -u | sed 's/$/ | library | a lock library, or its server/'
}

# The rows of packages() that belong to one of the given sets, trimmed to "name|why".
packages_in() {
  local name set why
  while IFS='|' read -r name set why; do
    name=${name%% *} set=${set// /}
    case " $* " in *" $set "*) printf '%s|%s\n' "$name" "${why# }" ;; esac
  done < <(packages)
}

# Filters "name|why" rows on stdin, and keeps those whose package is not installed.
missing() {
  local rows installed row
  mapfile -t rows
  installed=$(dpkg-query -W -f '|${Package}|${db:Status-Status}\n' "${rows[@]%%|*}" 2>/dev/null || true)
  for row in "${rows[@]}"; do
    [[ $installed == *"|${row%%|*}|installed"* ]] || printf '%s\n' "$row"
  done
}

as_root() {
  if [[ $(id -u) == 0 ]]; then "$@"; else sudo "$@"; fi
}

# apt's output goes to a log, because it matters only after a failure.
apt() {
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=300 "$@" \
    >>"$root/build/apt.log" 2>&1 </dev/null
}

# dpkg syncs after each file, so that a power loss cannot replace a working file with an empty one
# (dpkg(1), --force-unsafe-io). If nothing is replaced, or on a disposable CI machine, one sync at
# the end is enough. This fails at once if apt's lists lack a package.
apt_install() {
  local plan
  plan=$(apt-get -s install --no-install-recommends "$@" 2>>"$root/build/apt.log") || return
  if [[ ${CI:-} != true ]] && grep -qE '^(Remv |Inst [^ ]+ \[)' <<<"$plan"; then
    apt install -y --no-install-recommends "$@"
  else
    apt -o DPkg::Options::=--force-unsafe-io install -y --no-install-recommends "$@" && sync -f /usr
  fi
}

cannot_install() {
  grep '^E: ' "$root/build/apt.log" 2>/dev/null | tail -n 3 >&2 || true
  die "$1. To install the packages, run this as root:
    apt-get update && apt-get install -y --no-install-recommends ${*:2}"
}

# Refreshes apt's lists only when they do not know a package, or name a file that is gone.
install() {
  local row names=("${@%%|*}")
  say "Installing with apt-get (log: build/apt.log):"
  for row in "$@"; do printf '  %-20s %s\n' "${row%%|*}" "${row#*|}" >&2; done
  [[ $(id -u) == 0 ]] || command -v sudo >/dev/null ||
    cannot_install "this needs root, and there is no sudo" "${names[@]}"
  : >"$root/build/apt.log"
  if apt_install "${names[@]}"; then return; fi
  : >"$root/build/apt.log"
  apt -o APT::Update::Error-Mode=any update ||
    cannot_install "packages are missing, and apt-get cannot reach the archive" "${names[@]}"
  apt_install "${names[@]}" ||
    cannot_install "packages are missing, and apt-get cannot install them" "${names[@]}"
}

# need <set>...: installs the packages of these sets, or ends the script.
need() {
  local lacking
  if ! command -v dpkg-query >/dev/null; then
    say "dev: dpkg is missing, so install the dependencies yourself. \`./dev doctor\` lists them."
    return
  fi
  mapfile -t lacking < <(packages_in "$@" | missing)
  [[ ${#lacking[@]} -gt 0 ]] || return 0
  # Two commands may run at once, as in CI. apt-get waits for dpkg's lock, but not for its lists.
  mkdir -p "$root/build"
  {
    flock 9
    mapfile -t lacking < <(printf '%s\n' "${lacking[@]}" | missing)
    [[ ${#lacking[@]} == 0 ]] || install "${lacking[@]}" 9>&-
  } 9>"$root/build/apt.lock"
}

do_doctor() {
  local set row state
  for set in program tests real browser playground library bench accuracy docs deb wheel image podman clang arm64 \
    arm64-vm stacks fuzz format lint new shell scripts python; do
    printf '%s\n' "$(purpose_of "$set")"
    while IFS= read -r row; do
      state=present
      [[ -z $(missing <<<"$row") ]] || state=missing
      printf '  %-8s %-20s %s\n' "$state" "${row%%|*}" "${row#*|}"
    done < <(packages_in "$set")
  done
  printf 'Optional\n  %-8s %-20s %s\n' \
    "$(command -v ccache >/dev/null && echo present || echo missing)" ccache "speeds up rebuilds"
  if [[ -x $root/build/release/lockstep ]]; then
    printf 'The program\n  present  build/release/lockstep\n'
  else
    printf 'The program\n  missing  build/release/lockstep: run ./dev build\n'
  fi
}

purpose_of() {
  case $1 in
    program) echo "The program (./dev build, ./dev run)" ;;
    tests) echo "The tests (./dev test)" ;;
    real) echo "The tests against real servers (./dev test --real)" ;;
    browser) echo "The browser tests (./dev test --browser)" ;;
    playground) echo "The playground (./dev playground)" ;;
    library) echo "Published lock libraries (./dev libraries, lockstep libraries)" ;;
    bench) echo "The benchmarks (./dev bench)" ;;
    accuracy) echo "The programs with known bugs (./dev accuracy)" ;;
    stacks) echo "Current servers and runtimes (./dev stacks)" ;;
    docs) echo "The documentation site (./dev docs)" ;;
    deb) echo "The packages (./dev package)" ;;
    wheel) echo "The wheel (./dev package)" ;;
    image) echo "The container image (./dev package)" ;;
    podman) echo "The image's test (./dev package --check)" ;;
    clang) echo "The second compiler (./dev includes, ./dev digests)" ;;
    arm64) echo "The cross build (./dev arm64)" ;;
    arm64-vm) echo "The arm64 virtual machine (./dev arm64 --machine)" ;;
    fuzz) echo "The fuzzers (./dev fuzz)" ;;
    format) echo "Code formatting (./dev format)" ;;
    lint) echo "The static checks (./dev lint)" ;;
    new) echo "The checks of new files (./dev lint)" ;;
    shell) echo "Linting shell scripts" ;;
    scripts) echo "Linting JavaScript" ;;
    python) echo "Linting Python" ;;
  esac
}
