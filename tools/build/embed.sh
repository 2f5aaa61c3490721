#!/bin/sh
# embed.sh OUTPUT NAMESPACE FILE...: writes a C++ header with the text of each file.
# `style.css` becomes `NAMESPACE::style_css`, and `NAMESPACE::files` lists all files with their names.
set -eu
output=$1 namespace=$2
shift 2
identifier() { basename "$1" | sed 's/[^A-Za-z0-9_]/_/g; s/^[0-9]/_&/'; }
{
  printf '#pragma once\n#include <string_view>\nnamespace %s {\n' "$namespace"
  for file; do
    printf 'inline constexpr std::string_view %s = R"LOCKSTEP_TEXT(' "$(identifier "$file")"
    cat "$file"
    printf ')LOCKSTEP_TEXT";\n'
  done
  printf 'struct File {\n  std::string_view name;\n  std::string_view text;\n};\n'
  printf 'inline constexpr File files[] = {\n'
  for file; do printf '  {"%s", %s},\n' "$(basename "$file")" "$(identifier "$file")"; done
  printf '};\n}\n'
} >"$output"
