# Whose repository a pipeline takes Lockstep from: `lockstep new` writes it into the project's CI file.
set(LOCKSTEP_REPOSITORY "" CACHE STRING "owner/name on GitHub, for a release")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/repository.hpp @ONLY CONTENT
  "#pragma once\n#define LOCKSTEP_REPOSITORY \"@LOCKSTEP_REPOSITORY@\"\n")

# cpack -G DEB: lockstep (the command) and lockstep-dev (headers, libraries, CMake files).
if(NOT PROJECT_IS_TOP_LEVEL)
  return()  # the packages are those of the project that fetched us
endif()
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME lockstep)
set(CPACK_PACKAGE_VERSION ${PROJECT_VERSION})
# Built on Debian 12, a package is older than the one built on Debian 13, and an upgrade takes that.
block(PROPAGATE system_ID system_VERSION_ID)
  set(CMAKE_SYSROOT "")  # A cross build's sysroot is of the same release, but has no os-release.
  cmake_host_system_information(RESULT system QUERY DISTRIB_INFO)
endblock()
set(of_version ${PROJECT_VERSION})
if(system_ID)
  string(REPLACE debian deb CPACK_DEBIAN_PACKAGE_RELEASE "${system_ID}${system_VERSION_ID}")
  string(APPEND of_version -${CPACK_DEBIAN_PACKAGE_RELEASE})
endif()
set(CPACK_PACKAGE_CONTACT "The Lockstep authors <lockstep@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Test distributed locks with deterministic simulation")
set(CPACK_DEBIAN_RUNTIME_DESCRIPTION
  "Lockstep runs a lock or an application in a simulation, injects faults, and
checks for mutual exclusion and lost updates. This package has the command.")
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION
  "This package has the headers, static libraries and CMake files for writing
Lockstep plugins and tests in C++.")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL runtime development)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_ENABLE_COMPONENT_DEPENDS OFF)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_RUNTIME_PACKAGE_NAME lockstep)
set(CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS tzdata)
if(CMAKE_CROSSCOMPILING)
  string(REPLACE aarch64 arm64 CPACK_DEBIAN_PACKAGE_ARCHITECTURE ${CMAKE_SYSTEM_PROCESSOR})
  set(CPACK_LOCKSTEP_PROGRAM ${PROJECT_BINARY_DIR}/lockstep)
  set(CPACK_PROJECT_CONFIG_FILE ${PROJECT_SOURCE_DIR}/tools/packaging/cross_dependencies.cmake)
else()
  set(CPACK_DEBIAN_RUNTIME_PACKAGE_SHLIBDEPS ON)
endif()
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME lockstep-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS
  "lockstep (= ${of_version}), libexpected-dev, libfmt-dev, libcereal-dev, libprotobuf-dev, protobuf-compiler, zlib1g-dev, liblua5.1-0-dev, libpugixml-dev, libsimdjson-dev, libuchardet-dev, libutf8proc-dev, libpg-query-dev, libnghttp2-dev, libbson-dev, libboost-iostreams-dev, libcctz-dev")
set(CPACK_DEBIAN_RUNTIME_PACKAGE_SUGGESTS "skopeo, umoci")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_RECOMMENDS "g++, cmake, ninja-build, libgtest-dev")
include(CPack)
