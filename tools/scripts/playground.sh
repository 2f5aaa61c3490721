# shellcheck shell=bash disable=SC2154  # root and jobs are given by ./dev
# The heart of Lockstep for browsers, in one page. Sourced by ./dev.

do_playground() {
  local folder=$root/build/playground
  need program playground
  [[ -d $folder/lua/src ]] || fetch_lua "$folder"
  cmake -S "$root" -B "$folder" -G Ninja --log-level=NOTICE -DLOCKSTEP_PLAYGROUND=ON \
    --toolchain "$root/playground/wasm/toolchain.cmake" -DLOCKSTEP_LUA="$folder/lua" >&2
  compile playground
  say "Made build/playground/playground.html ($(du -h "$folder/playground.html" | cut -f 1)): lockstep playground opens it"
}

# The library that Debian has is for this machine only: its source is compiled for the browser. apt's
# own lists stay as they are, for most machines have none of sources.
fetch_lua() {
  local work=$1/apt key=/usr/share/keyrings/debian-archive-keyring.gpg options
  mkdir -p "$work/lists/partial"
  # shellcheck disable=SC2016  # apt-get fills them in
  apt-get indextargets --format '$(ORIGIN) $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' |
    sed -n "s|^Debian |deb-src [signed-by=$key] |p" | sort -u >"$work/sources.list"
  options=(-q -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o "Dir::State::Lists=$work/lists" -o "APT::Sandbox::User=$(id -un)")
  (cd "$work" && apt-get "${options[@]}" update && apt-get "${options[@]}" source lua5.1) >"$work/log" 2>&1 ||
    die "apt-get cannot fetch the source of lua5.1 (all its words are in build/playground/apt/log):
  $(grep -m 1 '^E:' "$work/log")
  To go on, unpack Debian's source of it as build/playground/lua."
  mv "$work"/lua5.1-*/ "$1/lua"
  rm -r "$work/lists"
}
