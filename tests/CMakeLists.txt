find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
include(GoogleTest)

# lockstep_compiled_as_tests(<target>): a test's own code runs once, and its time goes to the
# libraries. So it gets the level that compiles fastest, which with gcc is not -O0.
function(lockstep_compiled_as_tests target)
  target_compile_options(${target} PRIVATE $<IF:$<CXX_COMPILER_ID:GNU>,$<$<CONFIG:Release>:-Og>,-O0>)
  lockstep_precompiled(${target} FLAGS tests HEADERS ${precompiled_for_tests})
  if(NOT target STREQUAL lockstep_generators)
    target_link_libraries(${target} PRIVATE lockstep_generators)
  endif()
endfunction()

add_library(lockstep_generators STATIC generators/compiled_once.cpp generators/enlisted.cpp)
target_link_libraries(lockstep_generators PRIVATE lockstep::core lockstep_compiler GTest::gmock
  rapidcheck rapidcheck_gtest)
lockstep_compiled_as_tests(lockstep_generators)

# lockstep_test(<folder> DEPENDS <targets>...): one test program per folder of tests/.
function(lockstep_test folder)
  cmake_parse_arguments(arg "" "" "DEPENDS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
  if(NOT sources)
    return()
  endif()
  lockstep_grouped(sources tests/${folder})
  add_executable(${folder}_tests ${sources})
  target_link_libraries(${folder}_tests PRIVATE ${arg_DEPENDS} lockstep_compiler GTest::gmock
    GTest::gtest_main rapidcheck rapidcheck_gtest)
  lockstep_fast_allocator(${folder}_tests)
  lockstep_compiled_as_tests(${folder}_tests)
  # A fixed seed: a test run is a function of the sources. configure with RC_PARAMS=seed=N to try others.
  if(DEFINED ENV{RC_PARAMS})
    set(rapidcheck "$ENV{RC_PARAMS}")
  else()
    set(rapidcheck "seed=1")
  endif()
  gtest_discover_tests(${folder}_tests DISCOVERY_TIMEOUT 60
    NO_PRETTY_VALUES PROPERTIES LABELS ${folder} ENVIRONMENT "RC_PARAMS=${rapidcheck}")
endfunction()

lockstep_test(core DEPENDS lockstep::core)
lockstep_test(sim DEPENDS lockstep::sim)
lockstep_test(nemesis DEPENDS lockstep::nemesis)
# Real programs as nodes; the witness is one.
add_executable(lockstep_witness ${CMAKE_CURRENT_SOURCE_DIR}/witness/witness.cpp)
target_link_libraries(lockstep_witness PRIVATE lockstep_compiler)
# An ordinary program: what sanitizers do in a process is theirs, not its own.
target_compile_options(lockstep_witness PRIVATE -fno-sanitize=all)
target_link_options(lockstep_witness PRIVATE -fno-sanitize=all)
lockstep_test(programs DEPENDS lockstep::programs lockstep::backends)
target_compile_definitions(programs_tests PRIVATE LOCKSTEP_WITNESS="$<TARGET_FILE:lockstep_witness>"
  LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
add_dependencies(programs_tests lockstep_witness)
lockstep_test(workloads DEPENDS lockstep::workloads lockstep::sim)
lockstep_test(backends DEPENDS lockstep::backends lockstep::sim)
lockstep_test(real DEPENDS lockstep::backends lockstep::sim)
find_package(CURL REQUIRED)
target_link_libraries(real_tests PRIVATE CURL::libcurl)
add_library(lockstep_clock_shim MODULE ${CMAKE_CURRENT_SOURCE_DIR}/clock_shim/clock_shim.cpp)
target_include_directories(lockstep_clock_shim PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(lockstep_clock_shim PRIVATE lockstep_compiler)
add_dependencies(real_tests lockstep_clock_shim)
target_compile_definitions(real_tests PRIVATE
  LOCKSTEP_CLOCK_SHIM="$<TARGET_FILE:lockstep_clock_shim>"
  LOCKSTEP_PROGRAM="$<TARGET_FILE:lockstep>")
add_dependencies(real_tests lockstep)
# Unlike tests/conformance/servers/, this comparison needs only redis-server, so it runs by default.
lockstep_test(redis_conformance DEPENDS lockstep::backends lockstep::sim)
target_sources(redis_conformance_tests PRIVATE real/process.cpp real/redis_process.cpp
  real/shifted_clock.cpp)
target_compile_definitions(redis_conformance_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  LOCKSTEP_CLOCK_SHIM="$<TARGET_FILE:lockstep_clock_shim>")
lockstep_test(harness DEPENDS lockstep::harness)
target_compile_definitions(harness_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
lockstep_test(workers DEPENDS lockstep::workers lockstep::harness)
target_compile_definitions(workers_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  LOCKSTEP_WITNESS="$<TARGET_FILE:lockstep_witness>")
add_dependencies(workers_tests lockstep_witness)
lockstep_test(formats DEPENDS lockstep::formats)
target_link_libraries(formats_tests PRIVATE ZLIB::ZLIB)
target_compile_definitions(formats_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  LOCKSTEP_SHARED_DIR="${CMAKE_SOURCE_DIR}/../shared")
lockstep_test(campaign DEPENDS lockstep::campaign)
lockstep_test(cli DEPENDS lockstep::cli)
target_compile_definitions(cli_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  LOCKSTEP_SHARED_DIR="${CMAKE_SOURCE_DIR}/../shared")
lockstep_test(libraries DEPENDS lockstep::cli)
target_compile_definitions(libraries_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  LOCKSTEP_PROGRAM="$<TARGET_FILE:lockstep>")
add_dependencies(libraries_tests lockstep)
lockstep_test(checker DEPENDS lockstep::checker)
target_compile_definitions(checker_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
# What fuzzers found, and what they began with (tests/fuzz/CMakeLists.txt builds the fuzzers).
lockstep_test(fuzz DEPENDS lockstep::checker lockstep::formats)
target_compile_definitions(fuzz_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
lockstep_test(reports DEPENDS lockstep::reports)
target_compile_definitions(reports_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

# The playground's own part, built for this machine; and whether the browser's build tells the same.
include(${PROJECT_SOURCE_DIR}/playground/texts.cmake)
file(GLOB playground_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/playground/*.cpp)
lockstep_grouped(playground_sources playground)
add_library(lockstep_playground STATIC ${playground_sources})
lockstep_precompiled(lockstep_playground FLAGS usual)
lockstep_embed_playground()
lockstep_uses_headers(playground tomlplusplus::tomlplusplus)
target_link_libraries(lockstep_playground PUBLIC lockstep::harness lockstep::formats lockstep::reports
  PRIVATE lockstep_compiler)
lockstep_test(playground DEPENDS lockstep_playground)
add_executable(lockstep_told ${CMAKE_CURRENT_SOURCE_DIR}/digests/told.cpp)
target_link_libraries(lockstep_told PRIVATE lockstep_playground lockstep_compiler)
add_test(NAME Playground.TellsInTheBrowserWhatItTellsHere
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/playground/same.sh $<TARGET_FILE:lockstep_told>
    ${PROJECT_SOURCE_DIR}/build/playground/playground.wasm 200)
add_test(NAME Playground.ExceptionsFlyAsTheyDoHere
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/wasm/exceptions.sh ${PROJECT_SOURCE_DIR} ${CMAKE_BINARY_DIR}/wasm)
set_tests_properties(Playground.TellsInTheBrowserWhatItTellsHere
  Playground.ExceptionsFlyAsTheyDoHere PROPERTIES LABELS playground SKIP_RETURN_CODE 77 TIMEOUT 600)

# The timeline in a browser: ./dev test --browser.
add_executable(lockstep_browser_pages ${CMAKE_CURRENT_SOURCE_DIR}/browser/pages.cpp)
target_link_libraries(lockstep_browser_pages PRIVATE lockstep::reports lockstep_compiler)
add_test(NAME browser COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/browser/run.sh
  $<TARGET_FILE:lockstep> $<TARGET_FILE:lockstep_browser_pages> ${CMAKE_BINARY_DIR}/browser)
set_tests_properties(browser PROPERTIES LABELS browser SKIP_RETURN_CODE 77 TIMEOUT 3000)

# What other tools are given, given to such tools: ./dev test --browser.
add_test(NAME consumers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/consumers/run.sh
  $<TARGET_FILE:lockstep> ${CMAKE_SOURCE_DIR}/docs ${CMAKE_BINARY_DIR}/consumers)
set_tests_properties(consumers PROPERTIES LABELS browser SKIP_RETURN_CODE 77 TIMEOUT 600)

# Each linter of ./dev lint --new finds the fault that it is there for.
add_test(NAME lint COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint/run.sh
  ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR}/lint)
set_tests_properties(lint PROPERTIES LABELS house SKIP_RETURN_CODE 77 TIMEOUT 600)

add_test(NAME Groups.EachSourceMeansWhatItMeansAlone COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/groups/run.sh
  ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR}/groups_test ${CMAKE_CXX_COMPILER})
set_tests_properties(Groups.EachSourceMeansWhatItMeansAlone PROPERTIES LABELS house)

# A campaign of random runs of Raft, each checked after every step.
file(GLOB raft_safety CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/backends/raft/safety_*.cpp)
list(FILTER raft_safety EXCLUDE REGEX "_test\\.cpp$")
lockstep_grouped(raft_safety tests/raft_safety)
add_executable(lockstep_raft_safety ${CMAKE_CURRENT_SOURCE_DIR}/raft_safety/main.cpp ${raft_safety})
lockstep_precompiled(lockstep_raft_safety FLAGS usual)
target_link_libraries(lockstep_raft_safety PRIVATE lockstep::backends lockstep::sim lockstep_compiler)

# The rules of the house are checked on the sources themselves.
lockstep_test(house DEPENDS lockstep_compiler fmt::fmt)
target_include_directories(house_tests PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_definitions(house_tests PRIVATE LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}")

# What `./dev digests` compares across compilers, and what `./dev costs` writes down.
if(TARGET lockstep_harness)
  add_executable(lockstep_costs ${CMAKE_SOURCE_DIR}/bench/costs.cpp)
  target_link_libraries(lockstep_costs PRIVATE lockstep::harness lockstep_compiler)
  add_executable(lockstep_shrinking ${CMAKE_SOURCE_DIR}/bench/shrinking.cpp)
  target_link_libraries(lockstep_shrinking PRIVATE lockstep::harness lockstep_compiler)
  add_executable(lockstep_strokes ${CMAKE_SOURCE_DIR}/bench/strokes.cpp)
  target_link_libraries(lockstep_strokes PRIVATE lockstep::harness lockstep_compiler)
  add_executable(lockstep_digests ${CMAKE_CURRENT_SOURCE_DIR}/digests/main.cpp)
  target_link_libraries(lockstep_digests PRIVATE lockstep::harness lockstep_compiler)
  foreach(tool costs shrinking strokes digests told browser_pages)
    lockstep_precompiled(lockstep_${tool} FLAGS usual)
  endforeach()
endif()

# The checker is of use to those who want nothing else of Lockstep.
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
add_test(NAME CheckerAlone.IsInstalledAndUsedWithoutTheRest
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DWORK=${CMAKE_BINARY_DIR}/checker_alone
    "-DARCHIVES=$<TARGET_FILE:lockstep_core>;$<TARGET_FILE:lockstep_checker>"
    -DCOMPILER=${CMAKE_CXX_COMPILER} "-DFLAGS=${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}"
    -P ${CMAKE_CURRENT_SOURCE_DIR}/checker_alone/install_and_use.cmake)
set_tests_properties(CheckerAlone.IsInstalledAndUsedWithoutTheRest PROPERTIES LABELS checker)

# Locks of other people: plug-ins, and test programs that judge them.
if(TARGET lockstep_testing)
  set(LOCKSTEP_INSTALLED ${CMAKE_BINARY_DIR}/installed/prefix)
  add_subdirectory(library)
  add_subdirectory(pages)
endif()
