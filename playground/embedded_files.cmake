# The files that lockstep_playground embeds, in the build for browsers and in the one for tests.
function(lockstep_embed_playground)
  lockstep_embed(lockstep_playground playground_scenarios lockstep::scenario_files
    data/scenarios/*.toml)
  lockstep_embed(lockstep_playground playground_challenges lockstep::challenge_files
    playground/challenges/*.toml)
endfunction()
