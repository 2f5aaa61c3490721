# One libFuzzer program for each <target>.cpp: lockstep_fuzz_<target> (clang, LOCKSTEP_FUZZ).
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
foreach(source IN LISTS sources)
  get_filename_component(target ${source} NAME_WE)
  set(entry ${CMAKE_BINARY_DIR}/generated/fuzz_${target}.cpp)
  file(CONFIGURE OUTPUT ${entry} @ONLY CONTENT [[
#include <cstddef>
#include <cstdint>

#include "tests/fuzz/targets.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  lockstep::fuzz::@target@({reinterpret_cast<const char*>(data), size});
  return 0;
}
]])
  add_executable(lockstep_fuzz_${target} EXCLUDE_FROM_ALL ${target}.cpp ${entry})
  set(library formats)
  if(target STREQUAL "checker")
    set(library checker)
  elseif(target STREQUAL "http_stores")
    set(library events)
  elseif(target MATCHES "^(compose|har|stack_settings)$")
    set(library deployment)
  endif()
  target_link_libraries(lockstep_fuzz_${target} PRIVATE lockstep::${library} lockstep_compiler
    -fsanitize=fuzzer)
  # After each execution all counters are looked at, also those of code that this target can't reach.
  target_link_options(lockstep_fuzz_${target} PRIVATE LINKER:--gc-sections LINKER:-z,start-stop-gc)
endforeach()
