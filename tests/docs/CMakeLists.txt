# The README and the manual, followed by somebody who has Lockstep installed and nothing else of it.
file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
lockstep_grouped(sources tests/pages)
add_executable(pages_tests ${sources})
lockstep_compiled_as_tests(pages_tests)
target_link_libraries(pages_tests PRIVATE lockstep_compiler GTest::gmock GTest::gtest_main
  nlohmann_json::nlohmann_json fmt::fmt)
target_include_directories(pages_tests PRIVATE ${CMAKE_SOURCE_DIR})
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
target_compile_definitions(pages_tests PRIVATE
  LOCKSTEP_SOURCE_DIR="${CMAKE_SOURCE_DIR}" LOCKSTEP_PREFIX="${LOCKSTEP_INSTALLED}"
  # What the shell is told before it builds a project. Ninja is what ./dev installs.
  "LOCKSTEP_BUILDS_WITH=\"CMAKE_GENERATOR=Ninja CXX='${CMAKE_CXX_COMPILER}' \
CMAKE_CXX_COMPILER_LAUNCHER='${CMAKE_CXX_COMPILER_LAUNCHER}' \
CXXFLAGS='${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}'\"")
gtest_discover_tests(pages_tests DISCOVERY_TIMEOUT 60 NO_PRETTY_VALUES
  PROPERTIES LABELS pages FIXTURES_REQUIRED installed)
