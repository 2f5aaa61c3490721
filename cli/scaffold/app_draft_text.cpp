// Writes the draft of a lockstep.toml.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "cli/scaffold/app_draft.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

/// A JSON string is a TOML string.
std::string toml_string(const std::string& text) {
  JsonWriter json;
  json.value(text);
  return json.text();
}

std::string toml_key(const std::string& name) {
  const bool is_bare = !name.empty() && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-';
  });
  return is_bare ? name : toml_string(name);
}

std::string toml_strings(std::vector<std::string> texts) {
  for (std::string& text : texts) text = toml_string(text);
  return texts.size() == 1 ? texts.front() : fmt::format("[{}]", fmt::join(texts, ", "));
}

std::string toml_line(const std::string& key, const std::string& value,
                      const std::string& guess = {}) {
  const std::string comment =
      guess.empty() ? "" : fmt::format("  {} {}", guess_mark, printable(guess));
  return fmt::format("{} = {}{}\n", toml_key(key), value, comment);
}

std::string compose_line(const AppDraft& draft) {
  const std::string file = toml_string(draft.compose_file);
  if (draft.left_out.empty()) return toml_line("compose", file);
  return toml_line(
      "compose", fmt::format("{{ files = {}, without = {} }}", file, toml_strings(draft.left_out)),
      "the application does not use what is left out");
}

std::string program_table(const DraftProgram& program, const std::string& table) {
  std::string text = fmt::format(
      "\n[{}]{}\n", table, program.runs_once ? "  # This job runs once, before the programs." : "");
  if (!program.once_guess.empty()) text += toml_line("once", "true", program.once_guess);
  if (!program.host_guess.empty()) text += toml_line("image", "false", program.host_guess);
  if (!program.command.empty())
    text += toml_line("command", toml_string(program.command), program.command_guess);
  if (!program.directory.empty()) text += toml_line("directory", toml_string(program.directory));
  if (program.replicas < 2 && !program.runs_once)
    text += toml_line("replicas", "2", "races need at least two");
  if (program.port != 0)
    text += toml_line("ready", fmt::format("{{ port = {} }}", program.port), program.port_guess);
  if (!program.env_files.empty())
    text += toml_line("env_file", toml_strings(program.env_files),
                      program.env_files.front() == ".env"
                          ? "if git ignores this file, CI needs env.NAME lines instead"
                          : "there is no .env");
  for (const auto& [name, value, guess] : program.guessed_variables)
    text += "env." + toml_line(name, toml_string(value), guess);
  if (!program.prepare.empty())
    text += toml_line("prepare", toml_strings(program.prepare), program.prepare_guess);
  return text;
}

std::string service_line(const DraftService& service) {
  std::string keys;
  for (const auto& [key, value] : service.settings) {
    const bool is_number = key == "port" && deployment::number_in<std::uint16_t>(value);
    keys += fmt::format(", {} = {}", key, is_number ? value : toml_string(value));
  }
  if (!service.init.empty()) keys += ", init = " + toml_strings(service.init);
  const std::string kind = toml_string(service.kind);
  if (keys.empty()) return toml_line(service.name, kind, service.guess);
  return toml_line(service.name, fmt::format("{{ kind = {}{} }}", kind, keys),
                   service.init.empty()       ? "the code has these settings"
                   : service.init.size() == 1 ? "this file creates the tables"
                                              : "these files create the tables");
}

/// With a prefix of "# ", the table is a comment.
std::string load_table(const DraftLoad& load, const std::string& prefix) {
  std::string text = fmt::format("\n{0}[[load]]\n{0}{1}", prefix,
                                 toml_line(load.key, toml_string(load.value), load.guess));
  for (const auto& [name, value] : load.variables)
    text += prefix + "env." + toml_line(name, toml_string(value));
  for (const std::string& name : load.unset_variables)
    text += "# env." + toml_line(name, "\"\"", "the tests read this variable");
  return text;
}

bool has_recorded_load(const AppDraft& draft) {
  return !draft.loads.empty() && draft.loads.front().can_run;
}

std::string load_tables(const AppDraft& draft) {
  const bool is_recorded = has_recorded_load(draft);
  std::string text;
  if (!is_recorded) {
    text =
        "\n# To test a whole visit, use your application in a browser with the developer tools "
        "open.\n"
        "# Export the Network tab as a HAR file with sensitive data, so that it has the cookies.\n"
        "# Then replace the request below with: har = \"visit.har\"\n[[load]]\n" +
        toml_line("get", "\"/\"", "name a request that changes data, such as post = \"/orders\"") +
        toml_line("accept", "[301, 302, 401, 403, 404]",
                  "/ may have no page. Remove this line when you name a request") +
        "# body = '{\"item\": {n}}'  # {n} is the number of the request\n";
  }
  for (const DraftLoad& load : draft.loads)
    text += load_table(load, is_recorded && &load == &draft.loads.front() ? "" : "# ");
  text +=
      "\n[test]\nserializable = true  # compares overlapping requests with their serial orders\n";
  if (is_recorded) text += "faults = \"none\"  # remove this line when you add an invariant\n";
  return text;
}

std::string example_invariant(const AppDraft& draft) {
  const auto has = [&](const char* protocol) {
    return std::ranges::count(draft.protocols, protocol) > 0;
  };
  const std::string count = has("postgres") || has("mysql")
                                ? R"(sql = "SELECT count(*) FROM orders")"
                            : has("redis") ? R"(redis = "LLEN orders")"
                                           : "";
  return fmt::format(
      "\n{} to test crashes and other faults, add an invariant like this:\n# [[invariant]]\n"
      "# name = \"no order is lost\"\n# {}\n",
      guess_mark,
      count.empty() ? R"(command = "./check-orders.sh"  # passes if it exits with 0)"
                    : count + "\n# at_least = \"{succeeded}\"");
}

}  // namespace

std::string text_of_target(const ScenarioRequest& target,
                           const std::vector<std::string>& accepted) {
  std::string text = "[test]\n" + toml_line("target", toml_string(target.lock));
  for (const auto& [key, words] :
       {std::pair("service", &target.services), std::pair("plugin", &target.plugins),
        std::pair("faults", &target.faults)}) {
    if (!words->empty()) text += toml_line(key, toml_strings(*words));
  }
  for (const auto& [key, word] :
       {std::pair("workload", &target.workload), std::pair("resource", &target.resource),
        std::pair("clients", &target.clients), std::pair("duration", &target.duration),
        std::pair("seed", &target.seed)}) {
    if (*word) text += toml_line(key, toml_string(**word));
  }
  for (const std::string& setting : target.settings) {
    const std::size_t equals = setting.find('=');
    text += "set." + toml_line(setting.substr(0, equals), toml_string(setting.substr(equals + 1)));
  }
  text += "\n# A risk that is listed here does not fail the test. Each needs a reason.\n[accept]\n";
  for (const std::string& risk : accepted) {
    const std::size_t equals = risk.find('=');
    std::string value = toml_string("accepted without a reason");
    if (equals != std::string::npos) {
      value = fmt::format("{{ reason = {}, margin = {} }}", value,
                          toml_string(risk.substr(equals + 1)));
    }
    text += toml_line(risk.substr(0, equals), value, "write your reason");
  }
  return accepted.empty() ? text + "# pause = \"the job may run twice\"\n" : text;
}

std::string text_of_draft(const AppDraft& draft) {
  std::string text = draft.sources.empty()
                         ? ""
                         : fmt::format("# Drafted from {}.\n", printable(listed(draft.sources)));
  for (const std::string& omission : draft.omissions)
    text += fmt::format("# {}\n", printable(omission));
  const bool has_compose = !draft.compose_file.empty();
  if (has_compose) text += compose_line(draft);
  if (!draft.openapi.empty())
    text +=
        toml_line("openapi", toml_string(draft.openapi), "it lists the application's endpoints");
  text += has_compose || !draft.openapi.empty() ? "\n[services]\n" : "[services]\n";
  for (const DraftService& service : draft.services) text += service_line(service);
  if (draft.services.empty() && !has_compose)
    text += fmt::format("{} no service was detected. Add one like this: db = \"postgres\"\n",
                        guess_mark);
  for (const DraftProgram& program : draft.programs) {
    text += program_table(program, draft.programs.size() == 1 && !has_compose
                                       ? "app"
                                       : "nodes." + toml_key(program.name));
  }
  if (draft.target_of_load() != nullptr) text += load_tables(draft);
  return text + example_invariant(draft);
}

}  // namespace lockstep
