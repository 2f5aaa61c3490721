# Builds and runs users' projects against the Lockstep that is installed in PREFIX, without access to
# the source tree: cmake -DPREFIX= -DWORK= -DCOMPILER= -DLAUNCHER= -DFLAGS= -DPROJECTS= -P this.
# A project is a directory, or "new:<arguments of lockstep new>".
cmake_minimum_required(VERSION 3.25)

function(must)
  execute_process(COMMAND ${ARGN} RESULT_VARIABLE code OUTPUT_VARIABLE said ERROR_VARIABLE said
    WORKING_DIRECTORY ${WORK})
  if(NOT code EQUAL 0)
    string(REPLACE ";" " " line "${ARGN}")
    message(FATAL_ERROR "${line}\n${said}")
  endif()
endfunction()

file(REMOVE_RECURSE ${WORK})
file(MAKE_DIRECTORY ${WORK})
foreach(project IN LISTS PROJECTS)
  if(project MATCHES "^new:(.*)$")
    string(REPLACE " " ";" words "${CMAKE_MATCH_1}")
    list(GET words 1 name)
    set(source ${WORK}/${name})
    must(${PREFIX}/bin/lockstep new ${words} -o ${source})
  else()
    get_filename_component(name ${project} NAME)
    set(source ${WORK}/${name})
    file(COPY ${project}/ DESTINATION ${source})  # away from our sources
  endif()
  # A project header with the same name as a Lockstep header must not shadow it.
  file(WRITE ${source}/core/time.hpp "#error \"this is not Lockstep's\"\n")
  must(${CMAKE_COMMAND} -S ${source} -B ${source}/build -G Ninja -DCMAKE_PREFIX_PATH=${PREFIX}
    -DCMAKE_CXX_COMPILER=${COMPILER} -DCMAKE_CXX_COMPILER_LAUNCHER=${LAUNCHER}
    "-DCMAKE_CXX_FLAGS=${FLAGS} -Wall -Wextra -Werror -I${source}"
    -DCMAKE_CXX_FLAGS_RELEASE=-Og)  # the quickest to compile; tests/docs builds as a reader does
  must(${CMAKE_COMMAND} --build ${source}/build)
  must(${CMAKE_CTEST_COMMAND} --test-dir ${source}/build --output-on-failure)
  # A new lock has a deliberate bug, which first_lock_test.py expects.
  if(project MATCHES "^new:(workload|fault)")
    file(READ ${source}/.github/workflows/lockstep.yml workflow)
    string(REGEX MATCH "run: (lockstep [^\n]*)" step "${workflow}")
    separate_arguments(step UNIX_COMMAND "${CMAKE_MATCH_1}")
    must(${CMAKE_COMMAND} -E chdir ${source} ${PREFIX}/bin/${step})
  endif()
  message(STATUS "${name}: built and tested")
endforeach()
