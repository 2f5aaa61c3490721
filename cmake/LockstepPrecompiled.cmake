# Headers of others that most files include are parsed once for each set of flags, not in each file:
# that is two thirds of what a small file costs. Files still include all that they use, and the preset
# clang, which compiles each by itself, finds who doesn't.
set(precompiled_for_all
  <algorithm> <array> <charconv> <chrono> <coroutine> <cstdint> <deque> <filesystem> <fstream>
  <functional> <map> <memory> <optional> <set> <span> <string> <string_view> <utility> <variant>
  <vector> <tl/expected.hpp> <fmt/format.h>)
# And those of ours whose edit costs nearly every file anyway.
foreach(header outcome result scenario)
  list(APPEND precompiled_for_all ${PROJECT_SOURCE_DIR}/core/${header}.hpp)
endforeach()
set(precompiled_for_tests <gmock/gmock.h> <gtest/gtest.h> <rapidcheck/gtest.h>
  ${PROJECT_SOURCE_DIR}/tests/support/compiled_once.hpp
  ${PROJECT_SOURCE_DIR}/tests/support/enlisted.hpp)

# lockstep_precompiled(<target> FLAGS <name> [HEADERS <headers>...]): targets that give the same name
# are compiled with the same flags, `flags_<name>` among them, and share what the first
# of them has parsed.
function(lockstep_precompiled target)
  cmake_parse_arguments(arg "" "FLAGS" "HEADERS" ${ARGN})
  target_compile_options(${target} PRIVATE ${flags_${arg_FLAGS}})
  if(NOT LOCKSTEP_GROUPED OR LOCKSTEP_GROUPED_ONLY)
    return()
  endif()
  get_property(first GLOBAL PROPERTY lockstep_precompiled_${arg_FLAGS})
  if(first)
    target_precompile_headers(${target} REUSE_FROM ${first})
  else()
    set_property(GLOBAL PROPERTY lockstep_precompiled_${arg_FLAGS} ${target})
    target_precompile_headers(${target} PRIVATE ${precompiled_for_all} ${arg_HEADERS})
    # CMake gives its list of them the date of the first, so a longer list would go unnoticed.
    set_property(SOURCE ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/cmake_pch.hxx.cxx
      APPEND PROPERTY OBJECT_DEPENDS ${CMAKE_CURRENT_FUNCTION_LIST_FILE})
  endif()
  if(LOCKSTEP_CCACHE)  # which then reads what was parsed, too: its manual, "Precompiled headers"
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
  endif()
endfunction()
