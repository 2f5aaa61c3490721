# lockstep_embed(<target> <header> <namespace> <pattern>...): makes text files constants of the
# program. The target's sources include the generated "<header>.hpp" (see tools/build/embed.sh).
function(lockstep_embed target header namespace)
  list(TRANSFORM ARGN PREPEND ${PROJECT_SOURCE_DIR}/ OUTPUT_VARIABLE patterns)
  file(GLOB_RECURSE files CONFIGURE_DEPENDS ${patterns})
  set(script ${PROJECT_SOURCE_DIR}/tools/build/embed.sh)
  set(output ${LOCKSTEP_GENERATED}/${header}.hpp)
  add_custom_command(OUTPUT ${output} COMMAND sh ${script} ${output} ${namespace} ${files}
    DEPENDS ${script} ${files} VERBATIM)
  target_sources(${target} PRIVATE ${output})
  target_include_directories(${target} PRIVATE ${LOCKSTEP_GENERATED})
endfunction()

# lockstep_fingerprint(<template> <output> <file>...): generates a header from a template in cmake/,
# with a hash of the files. Their paths are relative to the project.
function(lockstep_fingerprint template output)
  set(FINGERPRINT "@FINGERPRINT@")  # The script fills it in.
  configure_file(${PROJECT_SOURCE_DIR}/cmake/${template} ${PROJECT_BINARY_DIR}/${template} @ONLY)
  set(script ${PROJECT_SOURCE_DIR}/tools/build/fingerprint.sh)
  list(TRANSFORM ARGN PREPEND ${PROJECT_SOURCE_DIR}/ OUTPUT_VARIABLE files)
  add_custom_command(OUTPUT ${output}
    COMMAND sh ${script} ${PROJECT_BINARY_DIR}/${template} ${output} ${ARGN}
    DEPENDS ${script} ${PROJECT_BINARY_DIR}/${template} ${files}
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} VERBATIM)
endfunction()

set(LOCKSTEP_GENERATED ${PROJECT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${LOCKSTEP_GENERATED}/lockstep)
