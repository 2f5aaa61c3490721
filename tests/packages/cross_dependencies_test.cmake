# The native executable needs every library that a cross build needs, so it can stand in for one.
cmake_minimum_required(VERSION 3.25)
if(NOT EXISTS /var/lib/dpkg/info)
  message("skipped: needs dpkg")
  return()
endif()

# This fails if a library has no package.
include(${CMAKE_CURRENT_LIST_DIR}/../../tools/packaging/cross_dependencies.cmake)

if(NOT CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS MATCHES "(^|, )libc6 \\(")
  message(FATAL_ERROR "The dependencies lack a plain libc6: ${CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS}")
endif()
