# Builds and runs users' projects against the Lockstep that is installed in PREFIX, without access to
# the source tree: cmake -DPREFIX= -DWORK= -DCOMPILER= -DLAUNCHER= -DFLAGS= -DPROJECTS= -P this.
# A project is a directory, or "new:<arguments of lockstep new>". Identical projects are built once,
# because most projects of earlier releases have not changed.
cmake_minimum_required(VERSION 3.25)

function(must)
  execute_process(COMMAND ${ARGN} RESULT_VARIABLE code OUTPUT_VARIABLE said ERROR_VARIABLE said
    WORKING_DIRECTORY ${WORK})
  if(NOT code EQUAL 0)
    string(REPLACE ";" " " line "${ARGN}")
    message(FATAL_ERROR "${line}\n${said}")
  endif()
endfunction()

# Identifies a project by its content, independently of its name.
function(content_of source out)
  set(content "")
  file(GLOB files ${source}/*.cpp ${source}/*.hpp ${source}/CMakeLists.txt)
  foreach(file IN LISTS files)
    file(SHA256 ${file} hash)
    get_filename_component(name ${file} NAME)
    string(APPEND content "${name} ${hash} ")
  endforeach()
  set(${out} "${content}" PARENT_SCOPE)
endfunction()

# Runs a project's checks with the plugin from a build tree.
function(check source tree)
  if(EXISTS ${source}/lockstep.json)
    file(GLOB plugin ${tree}/*.so)
    must(${PREFIX}/bin/lockstep ci --plugin ${plugin} ${source}/lockstep.json)
  endif()
endfunction()

file(REMOVE_RECURSE ${WORK})
file(MAKE_DIRECTORY ${WORK})
set(built "")
foreach(project IN LISTS PROJECTS)
  if(project MATCHES "^new:(.*)$")
    string(REPLACE " " ";" words "${CMAKE_MATCH_1}")
    list(GET words 1 name)
    set(source ${WORK}/${name})
    must(${PREFIX}/bin/lockstep new ${words} -o ${source})
  else()
    string(REGEX MATCH "[^/]*/[^/]*/[^/]*$" name ${project})
    set(source ${WORK}/${name})
    file(COPY ${project}/ DESTINATION ${source})  # away from our sources
  endif()
  content_of(${source} content)
  list(FIND built "${content}" twin)
  if(NOT twin EQUAL -1)
    list(GET trees ${twin} tree)
    check(${source} ${tree})
    message(STATUS "${name}: built as one before")
    continue()
  endif()
  list(APPEND built ${content})
  list(APPEND trees ${source}/build)
  # A project header with the same name as a Lockstep header must not shadow it.
  file(WRITE ${source}/core/time.hpp "#error \"this is not Lockstep's\"\n")
  must(${CMAKE_COMMAND} -S ${source} -B ${source}/build -G Ninja -DCMAKE_PREFIX_PATH=${PREFIX}
    -DCMAKE_CXX_COMPILER=${COMPILER} -DCMAKE_CXX_COMPILER_LAUNCHER=${LAUNCHER}
    "-DCMAKE_CXX_FLAGS=${FLAGS} -Wall -Wextra -Werror -I${source}"
    -DCMAKE_CXX_FLAGS_RELEASE=-Og)  # the quickest to compile; tests/docs builds as a reader does
  must(${CMAKE_COMMAND} --build ${source}/build)
  must(${CMAKE_CTEST_COMMAND} --test-dir ${source}/build --output-on-failure)
  check(${source} ${source}/build)
  message(STATUS "${name}: built and tested")
endforeach()
