# In a group, the file-local names of one member would be in sight of the next, and every fault has a
# `draw`. So a group reads a copy of each member in which they stand behind a wall:
#
#   namespace { namespace of_crash {
#   Fault draw(...) { ... }
#   } }
#   FaultKind faults::crash() { using namespace of_crash;
#
# That means what the source means, for an unnamed namespace is itself a name and a using-directive
# (https://eel.is/c++draft/namespace.unnamed). Lines stay where they are, and messages name the source.
# Where a file's names are needed outside of functions' bodies, it gets no wall.
#
# A lock's file ends with its entry, in namespace lockstep, which says `redis::FairLock`. There
# `redis::` becomes a door: a namespace that shows what is in `redis` and what is behind that wall.
set(walls_begin "\nnamespace {\n")
set(walls_end "\n}  // namespace\n")
set(walls_entry "}  // namespace lockstep::([a-z_]+)\n\nnamespace lockstep {\n.*")
set(walls_head "\n[[A-Za-z][^;{}]*\\)( const)?( noexcept)? {")

# walls_parts(<source>): its text in `before`, `local` and `after`, cut at the edges of its unnamed
# namespace, and in `entry` what follows the namespace `inner`. `local` is empty unless there is
# exactly one unnamed namespace.
function(walls_parts source)
  file(READ ${source} text)
  string(FIND "${text}" "${walls_begin}" begin)
  string(FIND "${text}" "${walls_begin}" last_begin REVERSE)
  string(FIND "${text}" "${walls_end}" end)
  string(FIND "${text}" "${walls_end}" last_end REVERSE)
  set(local "" PARENT_SCOPE)
  if(begin EQUAL -1 OR end LESS begin OR NOT begin EQUAL last_begin OR NOT end EQUAL last_end)
    return()
  endif()
  math(EXPR length "${end} - ${begin}")
  string(SUBSTRING "${text}" 0 ${begin} before)
  string(SUBSTRING "${text}" ${begin} ${length} local)
  string(SUBSTRING "${text}" ${end} -1 after)
  string(REGEX MATCH "${walls_entry}" entry "${after}")
  set(inner ${CMAKE_MATCH_1})
  string(REGEX REPLACE "${walls_entry}" "" after "${after}")
  return(PROPAGATE before local after entry inner)
endfunction()

# walls_may_stand(<out> <source> <its file-local names>)
function(walls_may_stand out source names)
  set(${out} OFF PARENT_SCOPE)
  walls_parts(${source})
  # A raw string may look like code, and another namespace would say `redis::name`.
  if(local STREQUAL "" OR after MATCHES "R\"[a-z]*\\(|\nnamespace ")
    return()
  endif()
  # No door in a text or in the name of a definition, and none that a using-directive goes around.
  if(entry MATCHES "using namespace|\"[^\" \n]*${inner}::|\n[A-Za-z][^\n(]* ${inner}::|\nnamespace .*\nnamespace ")
    return()
  endif()
  # These bring names that nobody has listed.
  if(after MATCHES "\n[A-Za-z]" AND local MATCHES "\n(using namespace|enum [A-Z:{]|[^\n (][^\n(]* operator)")
    return()
  endif()
  string(REGEX REPLACE "(${walls_head})(\n+ [^\n]*)*" "\\1" outside "${after}")
  string(REGEX REPLACE "//[^\n]*" "" outside "${outside}")
  groups_mentions(needed "${outside}" "${names}")
  if(NOT needed)
    set(${out} ON PARENT_SCOPE)
  endif()
endfunction()

# walls_write(<source> <copy>): an unchanged copy keeps its date.
function(walls_write source copy)
  walls_parts(${source})
  file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${source})
  get_filename_component(folder ${source} DIRECTORY)
  string(REGEX MATCHALL "#include \"[^\"]*" headers "${before}")
  list(TRANSFORM headers REPLACE "^#include \"" "")
  foreach(header IN LISTS headers)
    if(EXISTS ${folder}/${header})  # the copy doesn't lie beside it
      string(REPLACE "#include \"${header}\"" "#include \"${folder}/${header}\"" before "${before}")
    endif()
  endforeach()
  string(MAKE_C_IDENTIFIER "of_${path}" wall)
  string(REPLACE "${walls_begin}" "\nnamespace { namespace ${wall} {\n" local "${local}")
  set(door "")
  if(inner)
    set(door "namespace door_${wall} { using namespace lockstep::${inner}; using namespace ${wall}; }")
    string(REGEX REPLACE "([^A-Za-z0-9_])${inner}::" "\\1${inner}::door_${wall}::" entry "${entry}")
  endif()
  string(REPLACE "${walls_end}" "\n} ${door} }\n" after "${after}")
  string(REGEX REPLACE "(${walls_head})\n" "\\1 using namespace ${wall};\n" after "${after}")
  file(WRITE ${copy}.new "#line 1 \"${source}\"\n${before}${local}${after}${entry}")
  file(COPY_FILE ${copy}.new ${copy} ONLY_IF_DIFFERENT)
endfunction()
