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
cmake_host_system_information(RESULT system QUERY DISTRIB_INFO)
set(of_version ${PROJECT_VERSION})
if(system_ID)
  string(REPLACE debian deb CPACK_DEBIAN_PACKAGE_RELEASE "${system_ID}${system_VERSION_ID}")
  string(APPEND of_version -${CPACK_DEBIAN_PACKAGE_RELEASE})
endif()
set(CPACK_PACKAGE_CONTACT "The Lockstep authors <lockstep@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Tells whether a distributed lock really excludes")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL runtime development)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_ENABLE_COMPONENT_DEPENDS OFF)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_RUNTIME_PACKAGE_NAME lockstep)
set(CPACK_DEBIAN_RUNTIME_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME lockstep-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS
  "lockstep (= ${of_version}), libexpected-dev, libfmt-dev, libcereal-dev, libprotobuf-dev, protobuf-compiler, zlib1g-dev, liblua5.1-0-dev, libpugixml-dev, libsimdjson-dev, libuchardet-dev, libutf8proc-dev")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_RECOMMENDS "g++, cmake, ninja-build, libgtest-dev")
include(CPack)
