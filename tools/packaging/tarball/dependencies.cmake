# Defines targets for the libraries that the tarball bundles in lib/lockstep/. lockstep-config.cmake
# includes this file if it exists, and otherwise finds the system's libraries.
include(${CMAKE_CURRENT_LIST_DIR}/lockstep-made-by.cmake)
string(REGEX MATCH "^[0-9]+" lockstep_compiler "${CMAKE_CXX_COMPILER_VERSION}")
set(lockstep_compiler "${CMAKE_CXX_COMPILER_ID} ${lockstep_compiler}")
if(CMAKE_CXX_COMPILER_ID AND NOT lockstep_compiler STREQUAL lockstep_made_by)
  message(WARNING "Lockstep was built with ${lockstep_made_by} and cannot load plugins built with "
    "${lockstep_compiler}. Configure a new build directory with that compiler, such as CXX=g++-12.")
endif()

get_filename_component(lockstep_own ${CMAKE_CURRENT_LIST_DIR}/../../lockstep ABSOLUTE)
if(NOT TARGET lockstep::dependencies)
  # The public headers need `dependencies`. Linking the static libraries also needs `libraries`.
  add_library(lockstep::dependencies INTERFACE IMPORTED)
  file(GLOB lockstep_fmt ${lockstep_own}/libfmt.so*)
  set_target_properties(lockstep::dependencies PROPERTIES
    INTERFACE_INCLUDE_DIRECTORIES ${lockstep_own}/include INTERFACE_LINK_LIBRARIES ${lockstep_fmt})
  add_library(lockstep::libraries INTERFACE IMPORTED)
  file(GLOB lockstep_libraries
    ${lockstep_own}/libprotobuf-lite.so* ${lockstep_own}/liblua*.so* ${lockstep_own}/libz.so*
    ${lockstep_own}/libpugixml.so* ${lockstep_own}/libsimdjson.so* ${lockstep_own}/libuchardet.so*
    ${lockstep_own}/libutf8proc.so* ${lockstep_own}/libpg_query.so*
    ${lockstep_own}/libnghttp2.so* ${lockstep_own}/libbson-1.0.so*
    ${lockstep_own}/libboost_iostreams.so* ${lockstep_own}/libcctz.so*)
  set_target_properties(lockstep::libraries PROPERTIES
    INTERFACE_LINK_LIBRARIES "${lockstep_libraries};m")
endif()

# The system's GoogleTest is preferred to the bundled one.
find_package(GTest QUIET)
if(NOT GTest_FOUND AND NOT TARGET GTest::gtest_main)
  find_package(Threads REQUIRED)
  foreach(library gtest gtest_main)
    add_library(GTest::${library} STATIC IMPORTED)
    set_target_properties(GTest::${library} PROPERTIES
      IMPORTED_LOCATION ${lockstep_own}/gtest/lib/lib${library}.a
      INTERFACE_INCLUDE_DIRECTORIES ${lockstep_own}/gtest/include
      INTERFACE_LINK_LIBRARIES Threads::Threads)
  endforeach()
  target_link_libraries(GTest::gtest_main INTERFACE GTest::gtest)
endif()
