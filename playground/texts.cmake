# lockstep_embed_playground(): what the playground carries with it, for lockstep_playground, whatever
# machine that is compiled for.
function(lockstep_embed_playground)
  file(GLOB scenarios RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS
    ${PROJECT_SOURCE_DIR}/data/scenarios/*.toml)
  file(GLOB challenges RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS
    ${PROJECT_SOURCE_DIR}/playground/challenges/*.toml)
  lockstep_embed(playground lockstep::scenario_files HEADER playground_scenarios ${scenarios})
  lockstep_embed(playground lockstep::challenge_files HEADER playground_challenges ${challenges})
endfunction()
