cmake_minimum_required(VERSION 3.25)
# The default has no NDEBUG, because the simulator keeps its assertions. A packager's flags win.
if(CMAKE_SOURCE_DIR STREQUAL CMAKE_CURRENT_SOURCE_DIR)
  set(CMAKE_CXX_FLAGS_RELEASE "-O2" CACHE STRING "Compiler flags of a Release build")
endif()
project(lockstep VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

option(LOCKSTEP_WERROR "Treat warnings as errors" ${PROJECT_IS_TOP_LEVEL})
option(LOCKSTEP_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(LOCKSTEP_BENCH "Build the benchmarks" OFF)
option(LOCKSTEP_FUZZ "Build the fuzzers, with all else instrumented for them (clang)" OFF)
set(LOCKSTEP_FUZZ_SANITIZERS "address,undefined" CACHE STRING "What fuzzers look for; may be empty")
option(LOCKSTEP_CHECKER_ALONE "Build and install lockstep::checker and nothing else" OFF)
option(LOCKSTEP_PLAYGROUND "Build the playground for browsers and nothing else (./dev playground)" OFF)

list(APPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)
include(LockstepCompiler)
include(LockstepGenerate)
include(LockstepUnity)
include(LockstepPrecompiled)
include(LockstepLibrary)
include(LockstepAllocator)
include(unity_groups)

set(report_assets reports/*.css reports/*.html reports/*.js)
if(LOCKSTEP_PLAYGROUND)
  add_subdirectory(playground)
  return()
endif()

# Each library links what its directory may include (see "Layers" in docs/architecture.md).
find_package(tl-expected REQUIRED)
find_package(fmt REQUIRED)
find_package(Boost CONFIG REQUIRED)
lockstep_library(core DEPENDS tl::expected fmt::fmt)
lockstep_library(checker DEPENDS lockstep::core)
lockstep_uses_headers(lockstep_checker Boost::headers)
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME development)
include(LockstepInstall)
if(LOCKSTEP_CHECKER_ALONE)
  return()
endif()

include(LockstepProto)
find_package(cereal REQUIRED)
find_package(Lua51 REQUIRED)
find_package(ZLIB REQUIRED)
find_package(SQLite3 REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(tomlplusplus REQUIRED)
find_package(pugixml REQUIRED)
find_package(simdjson REQUIRED)
find_library(UCHARDET_LIBRARY uchardet REQUIRED)
find_library(UTF8PROC_LIBRARY utf8proc REQUIRED)
find_library(BSON_LIBRARY bson-1.0 REQUIRED)
find_path(BSON_INCLUDE_DIR bson/bson.h PATH_SUFFIXES libbson-1.0 REQUIRED)
find_library(PG_QUERY_LIBRARY pg_query REQUIRED)
find_library(NGHTTP2_LIBRARY nghttp2 REQUIRED)
find_library(BROTLI_DECODER_LIBRARY brotlidec REQUIRED)
find_library(BROTLI_ENCODER_LIBRARY brotlienc REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)
find_package(CLI11 REQUIRED)
find_package(yaml-cpp REQUIRED)
find_path(MUSTACHE_INCLUDE_DIR kainjow/mustache.hpp REQUIRED)

lockstep_library(env DEPENDS lockstep::core)
lockstep_library(sim DEPENDS lockstep::env)
lockstep_library(workloads DEPENDS lockstep::env)
lockstep_library(nemesis DEPENDS lockstep::core lockstep::sim)

lockstep_library(backends DEPENDS lockstep::env cereal::cereal)
target_include_directories(lockstep_backends SYSTEM PRIVATE ${LUA_INCLUDE_DIR})
target_link_libraries(lockstep_backends PRIVATE ${LUA_LIBRARIES})

lockstep_library(formats DEPENDS lockstep::core lockstep::proto)
target_link_libraries(lockstep_formats PRIVATE
  ZLIB::ZLIB pugixml::pugixml simdjson::simdjson ${UCHARDET_LIBRARY} ${UTF8PROC_LIBRARY}
  ${PG_QUERY_LIBRARY} ${NGHTTP2_LIBRARY} ${BSON_LIBRARY})
target_include_directories(lockstep_formats SYSTEM PRIVATE ${BSON_INCLUDE_DIR})
lockstep_uses_headers(lockstep_formats Boost::headers nlohmann_json::nlohmann_json
  tomlplusplus::tomlplusplus)
lockstep_embed(lockstep_formats formats_embedded lockstep::lesson_files data/lessons/*.toml)
lockstep_embed(lockstep_formats log_format_files lockstep::log_format_files data/logs/*.toml)

lockstep_library(findings DEPENDS lockstep::checker lockstep::formats)
lockstep_uses_headers(lockstep_findings Boost::headers)

lockstep_library(reports DEPENDS lockstep::findings)
lockstep_uses_headers(lockstep_reports Boost::headers)
target_include_directories(lockstep_reports SYSTEM PRIVATE ${MUSTACHE_INCLUDE_DIR})
lockstep_embed(lockstep_reports reports_embedded lockstep::reports::embedded ${report_assets})

lockstep_library(harness EXCEPT campaign DEPENDS lockstep::core lockstep::sim lockstep::backends
  lockstep::workloads lockstep::checker lockstep::nemesis lockstep::findings)
lockstep_uses_headers(lockstep_harness Boost::headers cereal::cereal tomlplusplus::tomlplusplus)
lockstep_embed(lockstep_harness harness_embedded lockstep::verdicts data/verdicts/*.toml)
lockstep_embed(lockstep_harness node_hook_embedded lockstep::node_hook harness/analysis/*.mjs)
lockstep_embed(lockstep_harness defects_embedded lockstep::catalog data/defects.toml)
lockstep_library(harness/campaign DEPENDS lockstep::core SQLite::SQLite3)

lockstep_library(programs EXCEPT arch deployment events locks workers
  DEPENDS lockstep::core lockstep::sim)
if(EXISTS ${PROJECT_SOURCE_DIR}/programs/arch/${CMAKE_SYSTEM_PROCESSOR}.cpp)
  target_sources(lockstep_programs PRIVATE programs/arch/${CMAKE_SYSTEM_PROCESSOR}.cpp)
  include(LockstepVdso)
else()
  target_sources(lockstep_programs PRIVATE programs/arch/unsupported.cpp)
endif()
target_link_libraries(lockstep_programs PRIVATE OpenSSL::SSL)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  find_library(ZYDIS_LIBRARY Zydis REQUIRED)
  file(GLOB decoder_sources CONFIGURE_DEPENDS programs/arch/x86_64/*.cpp)
  target_sources(lockstep_programs PRIVATE ${decoder_sources})
  target_link_libraries(lockstep_programs PRIVATE ${ZYDIS_LIBRARY})
else()
  target_sources(lockstep_programs PRIVATE programs/arch/no_decoder.cpp)
endif()
lockstep_uses_headers(lockstep_programs nlohmann_json::nlohmann_json)
lockstep_library(programs/events DEPENDS lockstep::programs lockstep::backends lockstep::checker
  lockstep::formats)
lockstep_library(programs/locks DEPENDS lockstep::programs lockstep::checker lockstep::formats)
lockstep_library(programs/workers DEPENDS lockstep::events lockstep::locks lockstep::workloads)
lockstep_uses_headers(lockstep_workers Boost::headers nlohmann_json::nlohmann_json)
lockstep_library(programs/deployment DEPENDS lockstep::workers lockstep::formats)
lockstep_uses_headers(lockstep_deployment Boost::headers tomlplusplus::tomlplusplus
  nlohmann_json::nlohmann_json)
target_link_libraries(lockstep_deployment PRIVATE ${YAML_CPP_LIBRARIES} SQLite::SQLite3 ZLIB::ZLIB
  ${BROTLI_DECODER_LIBRARY} ${BROTLI_ENCODER_LIBRARY} ${ZSTD_LIBRARY})
lockstep_embed(lockstep_deployment service_files lockstep::service_files data/services/*.toml
  data/services/*.py)

lockstep_library(cli DEPENDS lockstep::campaign lockstep::harness lockstep::formats
  lockstep::reports lockstep::deployment)
lockstep_uses_headers(lockstep_cli CLI11::CLI11 nlohmann_json::nlohmann_json)
lockstep_embed(lockstep_cli completion_files lockstep::completion_files cli/help/*sh)
lockstep_embed(lockstep_cli schema_files lockstep::schema_files docs/*.schema.json)
lockstep_embed(lockstep_cli cli_embedded lockstep::scenarios data/scenarios/*.toml)
lockstep_embed(lockstep_cli cli_pages lockstep::page_files cli/*.html cli/*.css)
lockstep_embed(lockstep_cli template_files lockstep::templates sdk/templates/*)
lockstep_embed(lockstep_cli example_files lockstep::example examples/ticket_shop/*.py
  examples/ticket_shop/*.patch examples/ticket_shop/*.sql examples/ticket_shop/*.toml
  examples/ticket_shop/*.har)
lockstep_embed(lockstep_cli server_files lockstep::example_server examples/lock_server/*.py)
lockstep_embed(lockstep_cli worker_files lockstep::example_workers examples/clusters/*.py)
target_compile_definitions(lockstep_cli PRIVATE LOCKSTEP_VERSION="${PROJECT_VERSION}")
include(LockstepPublic)
target_link_libraries(lockstep_cli PRIVATE lockstep_public ${YAML_CPP_LIBRARIES})
add_dependencies(lockstep_cli lockstep_version)

# `lockstep merge` refuses to mix the campaigns of builds that differ in these sources.
set(patterns core env sim backends workloads checker nemesis findings harness programs
  formats/protocols)
list(TRANSFORM patterns APPEND /*.[ch]pp)
file(GLOB_RECURSE deciding_sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${patterns})
list(FILTER deciding_sources EXCLUDE REGEX "^harness/campaign/")
lockstep_fingerprint(sources_digest.hpp.in ${LOCKSTEP_GENERATED}/sources_digest.hpp
  ${deciding_sources})
# `lockstep libraries --resume` keeps a row only if these sources are unchanged too.
file(GLOB_RECURSE testing_sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
  cli/assess/*.[ch]pp cli/libraries/*.[ch]pp data/services/*.toml)
lockstep_fingerprint(testing_digest.hpp.in ${LOCKSTEP_GENERATED}/testing_digest.hpp
  ${testing_sources})
target_sources(lockstep_cli PRIVATE
  ${LOCKSTEP_GENERATED}/sources_digest.hpp ${LOCKSTEP_GENERATED}/testing_digest.hpp)

lockstep_library(sdk/testing DEPENDS lockstep::harness lockstep::formats lockstep::reports)
add_executable(lockstep cli/main.cpp)
target_link_libraries(lockstep PRIVATE lockstep::cli lockstep_compiler)
lockstep_export_functions(lockstep)
lockstep_fast_allocator(lockstep)
target_link_libraries(lockstep_testing PUBLIC lockstep_public)
include(LockstepInstallAll)
include(LockstepPackage)

if(LOCKSTEP_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(LOCKSTEP_BENCH)
  add_subdirectory(bench)
endif()
if(LOCKSTEP_FUZZ)
  add_subdirectory(tests/fuzz)
endif()
