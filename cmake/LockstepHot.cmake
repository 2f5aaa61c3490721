# What each message of a run goes through is optimised fully, whatever LOCKSTEP_OPTIMISED says of the
# rest: a tenth of the sources, and a tenth more runs a second.
set(hot_sources
  "backends/(raft|etcd|zookeeper)/[a-z_]+|backends/queue"
  "backends/(etcd/locks/mutex|zookeeper/locks/sequence)"
  "backends/redis/(client|server|database|dispatch|reply|script[a-z_]*|text)"
  "backends/redis/commands(_string|_key|_script)?"
  "backends/redis/locks/(polling|setpx)|backends/redis/redlock/(instances|redlock)"
  "workloads/(session|resource|turns)|harness/recorder")
list(JOIN hot_sources "|" hot_sources)

# The rest is compiled as cheaply as its use allows, unless somebody asks for another level. These
# passes of gcc's -O1 take a seventh of its time and give little; -Og, which hardly
# inlines, takes a quarter less (gcc's manual, "Options That Control Optimization").
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL "Release"
    AND LOCKSTEP_OPTIMISED STREQUAL "-O1")
  set(costly_passes ipa-modref tree-pta tree-dominator-opts thread-jumps tree-sink tree-reassoc
    tree-bit-ccp tree-slsr tree-loop-optimize dse forward-propagate cprop-registers shrink-wrap
    if-conversion if-conversion2 compare-elim)
  list(TRANSFORM costly_passes PREPEND -fno- OUTPUT_VARIABLE flags_usual)
  list(TRANSFORM costly_passes PREPEND -f OUTPUT_VARIABLE flags_hot)
  set(flags_cold -Og)
  # A test's own code runs once: without these passes of -Og it compiles in a twentieth less.
  set(costly_passes tree-ccp tree-forwprop tree-fre tree-copy-prop tree-dominator-opts
    forward-propagate cprop-registers guess-branch-probability ipa-pure-const ipa-reference
    ipa-profile tree-coalesce-vars tree-ter combine-stack-adjustments compare-elim shrink-wrap
    split-wide-types tree-sink tree-slsr reorder-blocks lifetime-dse dce dse)
  list(TRANSFORM costly_passes PREPEND -fno- OUTPUT_VARIABLE flags_tests)
  # And these of -O2 take a fifth of its time, for less than a hundredth of a run's instructions.
  set(costly_passes schedule-insns2 tree-vectorize gcse tree-pre code-hoisting tree-vrp ipa-icf
    expensive-optimizations tree-tail-merge crossjumping rerun-cse-after-loop cse-follow-jumps ipa-vrp
    ipa-bit-cp optimize-strlen store-merging isolate-erroneous-paths-dereference lra-remat)
  list(TRANSFORM costly_passes PREPEND -fno- OUTPUT_VARIABLE flags_of_o2)
endif()

# lockstep_grouped_by_heat(<variable> <name>): as lockstep_grouped, with the hot in groups of their own.
function(lockstep_grouped_by_heat variable name)
  set(hot ${${variable}})
  set(cold ${${variable}})
  list(FILTER hot INCLUDE REGEX "/(${hot_sources})\\.cpp$")
  list(FILTER cold EXCLUDE REGEX "/(${hot_sources})\\.cpp$")
  lockstep_grouped(cold ${name})
  if(hot)
    set(groups_first_bytes 160000)  # what gcc inlines depends on the size of a unit
    lockstep_grouped(hot ${name}-hot)
    # In a unit as large as a group, gcc would stop inlining half-way.
    set_property(SOURCE ${hot} APPEND PROPERTY COMPILE_OPTIONS $<$<CONFIG:Release>:-O2> ${flags_hot}
      ${flags_of_o2} $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:--param=inline-unit-growth=200>)
    # gcc 12 crashes on headers that were precompiled with another -O.
    set_property(SOURCE ${hot} PROPERTY SKIP_PRECOMPILE_HEADERS ON)
  endif()
  # Of an inline function the linker keeps the first copy.
  set(${variable} ${hot} ${cold} PARENT_SCOPE)
endfunction()
