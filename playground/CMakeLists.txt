# playground.html: the heart of Lockstep and the story of a run as WebAssembly, in one page. Made by
# `./dev playground` in a build folder of its own, build/playground.
include(${CMAKE_CURRENT_SOURCE_DIR}/texts.cmake)
include(${CMAKE_CURRENT_SOURCE_DIR}/wasm/headers.cmake)
lockstep_wasm_headers(${PROJECT_BINARY_DIR}/headers)
set(LOCKSTEP_LUA "" CACHE PATH "The sources of Lua 5.1, for scripts of the simulated Redis")

# All of the heart's folders; of the others what the playground includes, and what that includes: a
# source belongs to the header of its own folder that it includes first.
file(GLOB own CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp ${CMAKE_CURRENT_SOURCE_DIR}/wasm/*.cpp)
# The parser of TOML has no header of ours, and asks for more of its own than others in its group would.
set(toml_parser ${PROJECT_SOURCE_DIR}/formats/syntax/toml_parser.cpp)
set_source_files_properties(${toml_parser} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set(sources ${own} ${toml_parser})
foreach(folder core sim backends workloads checker nemesis)
  file(GLOB_RECURSE found CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  list(APPEND sources ${found})
endforeach()
file(GLOB_RECURSE others CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/harness/*.cpp
  ${PROJECT_SOURCE_DIR}/formats/*.cpp ${PROJECT_SOURCE_DIR}/reports/*.cpp)
foreach(source IN LISTS others)
  file(STRINGS ${source} first REGEX "^#include \"" LIMIT_COUNT 1)
  string(REGEX REPLACE "^#include \"([^\"]*)\".*" "\\1" first "${first}")
  string(REGEX REPLACE "/.*" "" folder "${first}")
  if(source MATCHES "/${folder}/")
    list(APPEND written_for_${first} ${source})
  endif()
endforeach()
set(headers "")
set(unread ${own})
while(unread)
  list(POP_FRONT unread file)
  file(STRINGS ${file} lines REGEX "^#include \"[a-z_]+/")
  foreach(line IN LISTS lines)
    string(REGEX REPLACE "^#include \"([^\"]*)\".*" "\\1" header "${line}")
    if(NOT header IN_LIST headers)
      list(APPEND headers ${header})
      list(APPEND sources ${written_for_${header}})
      list(APPEND unread ${PROJECT_SOURCE_DIR}/${header} ${written_for_${header}})
    endif()
  endforeach()
endwhile()
set(compiled "")
foreach(folder core sim backends workloads checker nemesis harness formats reports playground)
  set(of_folder ${sources})
  list(FILTER of_folder INCLUDE REGEX "^${PROJECT_SOURCE_DIR}/${folder}/")
  lockstep_grouped(of_folder ${folder})
  list(APPEND compiled ${of_folder})
endforeach()

# Errors of scripts are exceptions when Lua is compiled as C++, which it is made for.
file(GLOB lua_sources ${LOCKSTEP_LUA}/src/l*.c)
list(FILTER lua_sources EXCLUDE REGEX "/(lua|luac|liolib|loslib|loadlib|linit)\\.c$")
if(NOT lua_sources)
  message(FATAL_ERROR "LOCKSTEP_LUA has no sources of Lua: ./dev playground fetches them")
endif()
set_source_files_properties(${lua_sources} PROPERTIES LANGUAGE CXX COMPILE_OPTIONS "-w")
add_library(playground_lua OBJECT ${lua_sources})

add_executable(lockstep_playground ${compiled})
lockstep_embed(playground lockstep::reports::embedded HEADER reports_embedded ${report_files})
lockstep_embed_playground()
lockstep_precompiled(lockstep_playground FLAGS playground)
# Sizes have 32 bits here, and what is counted fits; all else is warned of where it is built otherwise.
target_compile_options(lockstep_playground PRIVATE -w -Wno-c++11-narrowing)
target_link_libraries(lockstep_playground PRIVATE playground_lua)
set_target_properties(lockstep_playground PROPERTIES OUTPUT_NAME playground SUFFIX .wasm)
foreach(target playground_lua lockstep_playground)
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
  target_include_directories(${target} SYSTEM PRIVATE
    ${PROJECT_BINARY_DIR}/headers ${CMAKE_CURRENT_SOURCE_DIR}/wasm/include
    ${LOCKSTEP_LUA}/src ${LOCKSTEP_LUA}/etc)
  target_compile_definitions(${target} PRIVATE FMT_HEADER_ONLY BOOST_NO_CXX98_FUNCTION_BASE)
  # A chain of awaits that never suspends would overflow the stack without tail calls.
  # And no others: clang 19 passes structures on the stack of the caller, which is gone by then.
  target_compile_options(${target} PRIVATE -fwasm-exceptions -mtail-call -fno-optimize-sibling-calls)
endforeach()
target_link_options(lockstep_playground PRIVATE -mexec-model=reactor -Wl,--strip-all
  -Wl,--stack-first -Wl,-z,stack-size=4194304)

file(GLOB page_files CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/page/*)
set(page ${PROJECT_BINARY_DIR}/playground.html)
add_custom_command(OUTPUT ${page}
  COMMAND ${CMAKE_COMMAND} -DWASM=$<TARGET_FILE:lockstep_playground> -DOUTPUT=${page}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/assemble.cmake
  DEPENDS lockstep_playground ${CMAKE_CURRENT_SOURCE_DIR}/assemble.cmake ${page_files}
    ${PROJECT_SOURCE_DIR}/reports/html/page.css ${PROJECT_SOURCE_DIR}/reports/html/picture/picture.css
    ${PROJECT_SOURCE_DIR}/reports/html/run_summary/tale.css
  VERBATIM)
add_custom_target(playground_page ALL DEPENDS ${page})
