# Parsing these headers is two thirds of the cost of a small file. Each file still includes what it
# uses, which `./dev includes` checks by parsing it without precompiled headers.
set(lockstep_precompiled_headers
  <algorithm> <array> <charconv> <chrono> <coroutine> <cstdint> <deque> <filesystem> <fstream>
  <functional> <map> <memory> <optional> <set> <span> <string> <string_view> <utility> <variant>
  <vector> <tl/expected.hpp> <fmt/format.h> ${PROJECT_SOURCE_DIR}/core/outcome.hpp
  ${PROJECT_SOURCE_DIR}/core/result.hpp ${PROJECT_SOURCE_DIR}/core/scenario.hpp)

# lockstep_precompiled(<target> <set> [<header>...]): all targets that name the same set share the
# precompiled header of the first one, so they must have the same compiler flags.
function(lockstep_precompiled target set)
  get_property(first GLOBAL PROPERTY lockstep_precompiled_${set})
  if(first)
    target_precompile_headers(${target} REUSE_FROM ${first})
  else()
    set_property(GLOBAL PROPERTY lockstep_precompiled_${set} ${target})
    target_precompile_headers(${target} PRIVATE ${lockstep_precompiled_headers} ${ARGN})
  endif()
  if(LOCKSTEP_CCACHE)  # See "Precompiled headers" in the manual of ccache.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
  endif()
endfunction()
