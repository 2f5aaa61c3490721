# What each message of a run goes through is optimised fully, whatever LOCKSTEP_OPTIMISED says of the
# rest: a tenth of the sources, and a tenth more runs a second.
set(hot_sources
  "backends/(raft|etcd|zookeeper)/[a-z_]+|backends/queue"
  "backends/(etcd/locks/mutex|zookeeper/locks/sequence)"
  "backends/redis/(client|server|database|dispatch|reply|script[a-z_]*|commands_string|text)"
  "backends/redis/locks/(polling|setpx)|backends/redis/redlock/(instances|redlock)"
  "workloads/(session|resource|turns)|harness/recorder")
list(JOIN hot_sources "|" hot_sources)

# gcc's -Og takes a quarter less time than -O1. Who asks for another level gets it everywhere.
set(optimised_where_cold "")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND LOCKSTEP_OPTIMISED STREQUAL "-O1")
  set(optimised_where_cold -Og)
endif()

# lockstep_grouped_by_heat(<variable> <name>): as lockstep_grouped, with the hot in groups of their own.
function(lockstep_grouped_by_heat variable name)
  set(hot ${${variable}})
  set(cold ${${variable}})
  list(FILTER hot INCLUDE REGEX "/(${hot_sources})\\.cpp$")
  list(FILTER cold EXCLUDE REGEX "/(${hot_sources})\\.cpp$")
  lockstep_grouped(cold ${name})
  if(hot)
    lockstep_grouped(hot ${name}-hot)
    # In a unit as large as a group, gcc would stop inlining half-way.
    set_property(SOURCE ${hot} APPEND PROPERTY COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>
      $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:--param=inline-unit-growth=200>)
    # gcc 12 crashes on headers that were precompiled with another -O.
    set_property(SOURCE ${hot} PROPERTY SKIP_PRECOMPILE_HEADERS ON)
  endif()
  set(${variable} ${cold} ${hot} PARENT_SCOPE)
endfunction()
