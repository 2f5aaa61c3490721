# A unity build halves the CPU time of a first build. It is on unless CMAKE_UNITY_BUILD is OFF, as in
# the presets `debug` (for fast rebuilds) and `clang` (to find missing includes).
if(DEFINED CMAKE_UNITY_BUILD)
  set(lockstep_unity ${CMAKE_UNITY_BUILD})
else()
  set(lockstep_unity ON)
endif()
set(CMAKE_UNITY_BUILD OFF)  # Targets without groups must not be batched.

# lockstep_unity_group(<directory> <name>...): compiles <directory>/<name>.cpp as one unit.
function(lockstep_unity_group directory)
  list(GET ARGN 0 first)
  string(MAKE_C_IDENTIFIER ${first} group)
  foreach(name IN LISTS ARGN)
    set(source ${PROJECT_SOURCE_DIR}/${directory}/${name}.cpp)
    if(NOT EXISTS ${source})
      message(AUTHOR_WARNING "${CMAKE_CURRENT_LIST_FILE} lists ${source}, which does not exist")
    endif()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
  endforeach()
endfunction()

# lockstep_compile_alone(<directory> <name>...): each of these files is a unit of its own.
function(lockstep_compile_alone directory)
  foreach(name IN LISTS ARGN)
    lockstep_unity_group(${directory} ${name})
  endforeach()
endfunction()

# gcc takes the members of a group for headers, in which a file-local type would be suspicious.
target_compile_options(lockstep_compiler INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)

# The target's sources that no group lists form one group for each top-level directory, or for each
# subdirectory of engine/.
function(lockstep_use_unity_groups target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${lockstep_unity} UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    get_source_file_property(group ${source} UNITY_GROUP)
    if(NOT group)
      file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${source})
      string(REGEX MATCH "^(engine/[^/]+/|[^/]+)" directory ${path})
      string(MAKE_C_IDENTIFIER ${directory} directory)
      set_source_files_properties(${source} PROPERTIES UNITY_GROUP other_${directory})
    endif()
  endforeach()
endfunction()
