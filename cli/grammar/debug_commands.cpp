// The commands that examine a saved run: shrink, replay, odds and open.
#include "cli/grammar/shared_options.hpp"

namespace lockstep::grammar {
namespace {

OptionGroup saved_run_argument(std::string& run) {
  return {"Arguments",
          {Option{"", "RUN", &run,
                  "A saved finding, a directory that -o wrote, a scenario file, or a built-in "
                  "scenario"}
               .required()
               .path()
               .listed_in({"scenarios"})}};
}

OptionGroup failing_run_argument(std::string& run) {
  return {
      "Arguments",
      {Option{"", "RUN", &run, "A directory that -o wrote, a scenario file, or a built-in scenario"}
           .required()
           .path()
           .listed_in({"scenarios"})}};
}

Option violated_property_option(std::string& property, std::string help) {
  return Option{"-p,--property", "NAME", &property, std::move(help)}
      .by_default("the first one violated")
      .listed_in({"properties"});
}

OptionGroups bind_shrink(Request& request) {
  auto& shrink = request.verb.emplace<ShrinkRequest>();
  return {
      failing_run_argument(shrink.run),
      {"Search", {violated_property_option(shrink.property, "The property that must still fail")}},
      {"Output", {output_option(shrink.output, "the minimal case")}},
  };
}

OptionGroups bind_replay(Request& request) {
  auto& replay = request.verb.emplace<ReplayRequest>();
  return {saved_run_argument(replay.run),
          {"Output",
           {Option{"-o,--output", "DIR", &replay.output,
                   "Directory for the run and its HTML timeline. With --until, a new or empty "
                   "directory for each node's log and files"}
                .output_path(),
            export_option(replay.exports)}},
          {"Freeze real programs",
           {
               Option{"--until", "WHEN", &replay.until,
                      "Freeze at a time such as 1.5s, at step:N of the evidence, or at the end"}
                   .suggest({"end", "step:1"}),
               Option{"--query", "QUERY", &replay.queries,
                      "Run a query there. With several services, begin it with NAME: and a space"},
               Option{"--exec", "COMMAND", &replay.commands,
                      "Run a shell command there, in the simulated network"},
               Option{"--wait", "", &replay.wait,
                      "Keep the processes for a debugger until a line is read from standard input"},
           }}};
}

OptionGroups bind_odds(Request& request) {
  auto& odds = request.verb.emplace<OddsRequest>();
  return {
      failing_run_argument(odds.run),
      {"Search",
       {
           violated_property_option(odds.property, "The property to examine"),
           Option{"--futures", "N", &odds.futures, "Alternative continuations per point in time"}
               .range(1, 1'000'000),
           workers_option(&odds.workers),
       }},
      {"Output", {output_option(odds.output, "the chart, JSON, scenario and timeline")}},
  };
}

OptionGroups bind_open(Request& request) {
  auto& open = request.verb.emplace<OpenRequest>();
  return {
      {"Arguments",
       {Option{"", "DIR", &open.folder, "A directory that -o wrote"}.required().path()}},
      {"Server",
       {browser_option(open.browser), Option{"--port", "PORT", &open.port, "Port to listen on"}
                                          .by_default("any free port")
                                          .range(1, 65'535)}},
  };
}

}  // namespace

CommandGroup debug_commands() {
  return {
      "Debug a failure",
      {
          {"shrink",
           "Reduce a failing run to a minimal case",
           "Removes faults and clients, and simplifies settings, as long as the run still fails.",
           {{"Shrink the run in out/, and save the result", "lockstep shrink out -o small"},
            {"Keep the lost update",
             "lockstep shrink write-after-pause --property no-lost-update"}},
           bind_shrink},
          {"replay",
           "Show a finding or a saved run step by step, or freeze it",
           "Add -v for the result of each property. A run that `lockstep run -o` saved is also "
           "compared with its saved result, and the exit code is 3 if they differ. With --until, "
           "it stops real programs at that moment and lists their processes.",
           {{"Show the run in out/", "lockstep replay out"},
            {"Show a known bug, and save its timeline",
             "lockstep replay write-after-pause -o timeline"},
            {"Export a trace for Perfetto", "lockstep replay out --export perfetto=trace.json"}},
           bind_replay},
          {"odds",
           "Find the event that made a failure inevitable",
           "Continues the run from several points in time with other random choices, and counts "
           "how often it still fails.",
           {{"Examine the run in out/, and save a chart", "lockstep odds out -o odds"},
            {"Get a quick estimate for a known bug",
             "lockstep odds write-after-pause --futures 20"}},
           bind_odds},
          {"open",
           "Open saved results in a browser",
           "Serves the directory on 127.0.0.1 until you press Ctrl-C.",
           {{"Open the results in out/", "lockstep open out"},
            {"Only print the address, for example over SSH", "lockstep open out --no-browser"}},
           bind_open},
      }};
}

}  // namespace lockstep::grammar
