find_package(benchmark REQUIRED)
find_path(SIMGRID_INCLUDE simgrid/s4u.hpp)
find_library(SIMGRID_LIBRARY simgrid)

add_executable(lockstep_bench main.cpp bare_loop.cpp ping_pong.cpp scenario.cpp locks.cpp)
target_link_libraries(lockstep_bench PRIVATE lockstep::harness lockstep_compiler
  benchmark::benchmark)
lockstep_fast_allocator(lockstep_bench)
if(SIMGRID_INCLUDE AND SIMGRID_LIBRARY)
  # A library of its own: SimGrid's headers are not held to our warnings.
  add_library(bench_simgrid OBJECT simgrid.cpp)
  target_include_directories(bench_simgrid SYSTEM PRIVATE ${SIMGRID_INCLUDE})
  target_link_libraries(bench_simgrid PRIVATE benchmark::benchmark)
  target_link_libraries(lockstep_bench PRIVATE bench_simgrid ${SIMGRID_LIBRARY})
else()
  message(NOTICE "No SimGrid (libsimgrid-dev): lockstep_bench runs without the comparison.")
endif()

add_executable(lockstep_checker_bench checker.cpp recorded.cpp)
target_link_libraries(lockstep_checker_bench PRIVATE lockstep::checker lockstep::formats
  lockstep_compiler)

if(NOT TARGET lockstep_scoreboard)  # The tests define it too.
  lockstep_library(bench/scoreboard DEPENDS lockstep::harness)
endif()
add_executable(scoreboard scoreboard/main.cpp)
target_link_libraries(scoreboard PRIVATE lockstep::scoreboard lockstep::engine lockstep_compiler)
lockstep_uses_headers(scoreboard CLI11::CLI11)
lockstep_fast_allocator(scoreboard)
