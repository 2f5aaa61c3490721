# playground.html: the simulator and the explanation of a run, as WebAssembly in one page.
# `./dev playground` builds it in build/playground.
include(embedded_files.cmake)
include(unity_groups)  # The properties of source files do not carry over into a subdirectory.
set(LOCKSTEP_LUA "" CACHE PATH "The sources of Lua 5.1, for scripts of the simulated Redis")

# The browser has no processes and no compiled libraries, so only these parts are built for it.
set(sources "")
foreach(directory playground core env sim backends workloads checker nemesis formats/scenario
    formats/wording findings/diagnosis reports/html/picture)
  lockstep_sources(found ${directory})
  list(APPEND sources ${found})
endforeach()
foreach(pattern playground/wasm/main harness/contention harness/message_watch
    harness/directed_faults harness/distrust
    harness/problems harness/quorum harness/recorder* harness/run formats/syntax/json_objects
    formats/syntax/json_writer formats/syntax/toml_* formats/text/blank_lines formats/text/utf8
    formats/text/suggest formats/text/base64 formats/text/split_command
    formats/syntax/json_depth formats/protocols/secret_fields formats/protocols/values
    reports/html/html reports/text/summary* reports/text/violation_words)
  file(GLOB found CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${pattern}.cpp)
  if(NOT found)
    message(FATAL_ERROR "No source matches ${pattern}.cpp. If it was renamed, update this list.")
  endif()
  list(APPEND sources ${found})
endforeach()

# Compiled as C++, Lua raises the errors of scripts as exceptions and does not need longjmp.
file(GLOB lua_sources ${LOCKSTEP_LUA}/src/l*.c)
list(FILTER lua_sources EXCLUDE REGEX "/(lua|luac|liolib|loslib|loadlib|linit)\\.c$")
if(NOT lua_sources)
  message(FATAL_ERROR "LOCKSTEP_LUA does not contain the Lua sources. Run ./dev playground to download them.")
endif()
set_source_files_properties(${lua_sources} PROPERTIES LANGUAGE CXX COMPILE_OPTIONS "-w")
add_library(playground_lua OBJECT ${lua_sources})

add_executable(lockstep_playground ${sources})
lockstep_use_unity_groups(lockstep_playground)
lockstep_precompiled(lockstep_playground playground)
lockstep_embed(lockstep_playground reports_embedded lockstep::reports::embedded ${report_assets})
lockstep_embed(lockstep_playground formats_embedded lockstep::lesson_files data/lessons/*.toml)
lockstep_embed_playground()
# size_t has 32 bits here, and all counts fit. The native build reports every other warning.
target_compile_options(lockstep_playground PRIVATE -w -Wno-c++11-narrowing)
target_link_libraries(lockstep_playground PRIVATE playground_lua)
set_target_properties(lockstep_playground PROPERTIES OUTPUT_NAME playground SUFFIX .wasm)
foreach(target playground_lua lockstep_playground)
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
  target_include_directories(${target} SYSTEM PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/wasm/include
    ${LOCKSTEP_LUA}/src ${LOCKSTEP_LUA}/etc)
  target_compile_definitions(${target} PRIVATE FMT_HEADER_ONLY BOOST_NO_CXX98_FUNCTION_BASE)
  # A chain of awaits that never suspends would overflow the stack without tail calls. Ordinary
  # functions must not use them: clang 19 passes structures in the caller's frame, which is gone.
  target_compile_options(${target} PRIVATE -fwasm-exceptions -mtail-call -fno-optimize-sibling-calls)
endforeach()
target_link_options(lockstep_playground PRIVATE -mexec-model=reactor -Wl,--strip-all
  -Wl,--stack-first -Wl,-z,stack-size=4194304)

file(GLOB_RECURSE page_files CONFIGURE_DEPENDS page/* ${PROJECT_SOURCE_DIR}/reports/*.css)
set(page ${PROJECT_BINARY_DIR}/playground.html)
add_custom_command(OUTPUT ${page}
  COMMAND ${CMAKE_COMMAND} -DWASM=$<TARGET_FILE:lockstep_playground> -DOUTPUT=${page}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/assemble.cmake
  DEPENDS lockstep_playground ${CMAKE_CURRENT_SOURCE_DIR}/assemble.cmake ${page_files} VERBATIM)
add_custom_target(playground_page ALL DEPENDS ${page})
