# gcc follows pointers through a gigabyte, and in a virtual machine each miss of the TLB is dear: with
# huge pages a group takes 5 to 9 % less time. Where the kernel gives them only to who asks
# (https://docs.kernel.org/admin-guide/mm/transhuge.html), huge_pages.cpp asks in gcc's name.
# What gcc makes is the same.
option(LOCKSTEP_HUGE_PAGES "Let the compiler ask for huge pages" ${PROJECT_IS_TOP_LEVEL})

block()
  set(policy "")
  if(EXISTS /sys/kernel/mm/transparent_hugepage/enabled)
    file(READ /sys/kernel/mm/transparent_hugepage/enabled policy)
  endif()
  set(asker ${PROJECT_BINARY_DIR}/huge_pages.so)
  # LD_PRELOAD has no way to quote a path.
  if(LOCKSTEP_HUGE_PAGES AND policy MATCHES "\\[madvise\\]" AND asker MATCHES "^[-A-Za-z0-9_./]+$"
      AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
    if(NOT EXISTS ${asker})
      execute_process(ERROR_QUIET
        COMMAND ${CMAKE_CXX_COMPILER} -shared -fPIC ${CMAKE_CURRENT_LIST_DIR}/huge_pages.cpp -o ${asker})
    endif()
    if(EXISTS ${asker})  # the tunable does the same for what comes from malloc
      set_property(DIRECTORY PROPERTY RULE_LAUNCH_COMPILE
        "env LD_PRELOAD=${asker} GLIBC_TUNABLES=glibc.malloc.hugetlb=1")
    endif()
  endif()
endblock()
