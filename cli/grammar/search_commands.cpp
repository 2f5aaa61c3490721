// The commands for large searches: exhaust, campaign and merge.
#include "cli/grammar/shared_options.hpp"

namespace lockstep::grammar {
namespace {

OptionGroups bind_exhaust(Request& request) {
  auto& exhaust = request.verb.emplace<ExhaustRequest>();
  return {
      {"Arguments",
       {Option{"", "LOCK", &exhaust.scenario.lock,
               "A built-in lock or scenario, or a scenario file"}
            .required()
            .listed_in({"locks", "scenarios"})
            .path()}},
      basic_scenario_options(exhaust.scenario, "2", ""),
      {"Search",
       {
           Option{"-f,--faults", "FAULTS", &exhaust.kinds,
                  "Faults to inject, such as pause, client-crash or late-reply"}
               .comma_separated()
               .by_default("all")
               .suggest({"pause", "client-crash", "server-restart", "partition", "late-reply"}),
           Option{"--max-faults", "N", &exhaust.faults, "Maximum faults per run"}.range(
               1, max_injected_faults),
           workers_option(&exhaust.workers),
       }},
      {"Exit code",
       {
           Option{"--property", "PROPERTIES", &exhaust.properties,
                  "Properties that every run must pass"}
               .comma_separated()
               .by_default("those about data and progress")
               .listed_in({"properties"}),
           expect_option(exhaust.expect),
       }},
      {"Output", {output_option(exhaust.output, "the result and the failing run")}},
  };
}

OptionGroups bind_campaign(Request& request) {
  auto& campaign = request.verb.emplace<CampaignRequest>();
  return {
      {"Arguments", {Option{"", "FILE", &campaign.file, "A campaign file"}.required().path()}},
      {"Output",
       {
           Option{"--shrink", "", &campaign.shrink,
                  "First reduce each failure to a minimal case, and store that in FILE"},
           output_option(campaign.output, "the HTML report and each failure's smallest run"),
       }},
  };
}

OptionGroups bind_merge(Request& request) {
  auto& merge = request.verb.emplace<MergeRequest>();
  return {{"Arguments",
           {
               Option{"", "OUT", &merge.out,
                      "The campaign file to create or add to, or a test's directory"}
                   .required()
                   .output_path(),
               Option{"", "FILE", &merge.files,
                      "The campaign files, or the output directories of `test`"}
                   .required()
                   .variadic()
                   .path(),
           }}};
}

}  // namespace

CommandGroup search_commands() {
  return {
      "Large searches",
      {
          {"exhaust",
           "Try every combination of a few faults in a small scenario",
           "Injects faults at every injection point of one seed's schedule. The number of runs "
           "grows quickly with --max-faults.",
           {{"Try every single fault", "lockstep exhaust redis-fence-atomic --resource fence-all"},
            {"Try up to two pauses or crashes per run",
             "lockstep exhaust redis-setpx --faults pause,client-crash --max-faults 2"}},
           bind_exhaust},
          {"campaign",
           "Show the runs and failures in a campaign file",
           "A campaign is a sweep that records its runs in an SQLite file. Start one with "
           "`lockstep sweep LOCK --campaign FILE`. The exit code is that of the whole sweep, and a "
           "campaign with missing runs cannot pass.",
           {{"Show the counts and each distinct failure", "lockstep campaign night.sqlite"},
            {"Save a minimal case of each failure",
             "lockstep campaign night.sqlite --shrink -o failures"}},
           bind_campaign},
          {"merge",
           "Combine the shards of a campaign or a test",
           "The shards must come from the same sweep or test, and the same version of Lockstep. "
           "The exit code is that of the whole sweep or test.",
           {{"Merge two shards", "lockstep merge all.sqlite shard-1.sqlite shard-2.sqlite"},
            {"Add another shard later", "lockstep merge all.sqlite shard-3.sqlite"}},
           bind_merge},
      },
      true};
}

}  // namespace lockstep::grammar
