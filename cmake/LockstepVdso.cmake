# Builds the vDSO from which real programs read their clocks (programs/vdso/), and embeds the file
# in lockstep_programs.
set(vdso ${PROJECT_BINARY_DIR}/vdso.so)
set(vdso_exports ${PROJECT_SOURCE_DIR}/programs/vdso/${CMAKE_SYSTEM_PROCESSOR}.map)
add_library(lockstep_vdso MODULE ${PROJECT_SOURCE_DIR}/programs/vdso/main.cpp)
target_include_directories(lockstep_vdso PRIVATE ${PROJECT_SOURCE_DIR})
set_target_properties(lockstep_vdso PROPERTIES PREFIX "" OUTPUT_NAME vdso
  LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}
  LINK_DEPENDS ${vdso_exports})
# Patched code calls the entry point without saving its vector registers.
target_compile_options(lockstep_vdso PRIVATE -O2 -fPIC -fno-stack-protector -fcf-protection=none
  -fno-asynchronous-unwind-tables -fno-sanitize=all -mgeneral-regs-only)
# One loadable segment, with the symbol tables and versions that glibc and Go's runtime look up.
target_link_options(lockstep_vdso PRIVATE -nostdlib -fno-sanitize=all
  -Wl,--version-script=${vdso_exports}
  -Wl,-soname=linux-vdso.so.1,--hash-style=both,--build-id=none,--entry=emulate_hardware
  -Wl,-z,noseparate-code,-z,max-page-size=4096,-z,norelro)
# The linker wraps the file in an object with the symbols _binary_vdso_so_start and _end. LLVM's
# linker, which CMake chooses for clang, has no default target and needs -m.
set(linker_target "")
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  set(linker_target -m elf_x86_64)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
  set(linker_target -m aarch64linux)
endif()
add_custom_command(OUTPUT ${vdso}.o DEPENDS lockstep_vdso WORKING_DIRECTORY ${PROJECT_BINARY_DIR}
  COMMAND ${CMAKE_LINKER} ${linker_target} -r -z noexecstack -b binary -o vdso.so.o vdso.so
  VERBATIM)
set_source_files_properties(${vdso}.o PROPERTIES EXTERNAL_OBJECT ON GENERATED ON)
target_sources(lockstep_programs PRIVATE ${vdso}.o ${PROJECT_SOURCE_DIR}/programs/arch/vdso_file.cpp)
