#include "formats/scenario/program_options.hpp"

#include "formats/scenario/program_fields.hpp"
#include "formats/scenario/set_value.hpp"

namespace lockstep {

std::vector<std::string> program_options_of(const Scenario& scenario) {
  if (!names_real_programs(scenario.lock)) return {};
  std::vector<std::string> names{"command", "directory",      "start_date", "all_waiters",
                                 "turns",   "rival_interval", "period",     "previous"};
  if (runs_deployment(scenario)) {
    names.insert(names.end(),
                 {"env", "read_tls", "bytecode", "quick_jit", "traffic", "active_loads",
                  "only_loads", "warm_up", "ensure_rivals", "preemption", "plain_keys"});
  }
  return names;
}

Result<void> set_program_option(ProgramRun& programs, std::string_view name,
                                const std::string& text) {
  return scenario_file::set_value(programs, name, text).value();
}

void copy_program_option(std::string_view name, const ProgramRun& from, ProgramRun& to) {
  scenario_file::for_each_key<ProgramRun>([&](const auto& key) {
    if (key.name == name) to.*key.member = from.*key.member;
  });
}

}  // namespace lockstep
