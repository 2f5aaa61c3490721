// Writes the draft of a lockstep.toml.
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "cli/scaffold/app_draft.hpp"
#include "formats/syntax/json_writer.hpp"
#include "reports/wording/plain.hpp"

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
      guess.empty() ? "" : fmt::format("  {} {}", guess_mark, reports::printable(guess));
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
                      "if git ignores this file, CI needs env.NAME lines instead");
  for (const auto& [name, value] : program.guessed_variables)
    text += "env." + toml_line(name, toml_string(value), "the code reads this variable");
  if (!program.prepare.empty()) text += toml_line("prepare", toml_strings(program.prepare));
  return text;
}

std::string example_invariant(const AppDraft& draft) {
  return fmt::format(
      "\n{} to test crashes and other faults, add an invariant like this:\n# [[invariant]]\n# name "
      "= \"no "
      "order is lost\"\n# {}\n# at_least = \"{{succeeded}}\"\n",
      guess_mark,
      draft.has_sql ? R"(sql = "SELECT count(*) FROM orders")" : R"(redis = "LLEN orders")");
}

}  // namespace

std::string text_of_target(const std::string& target, const std::vector<std::string>& services,
                           const std::vector<std::string>& plugins) {
  std::string text = "[test]\n" + toml_line("target", toml_string(target));
  if (!services.empty()) text += toml_line("service", toml_strings(services));
  if (!plugins.empty()) text += toml_line("plugin", toml_strings(plugins));
  return text +
         "\n# A risk that is listed here does not fail the test. Each needs a reason.\n[accept]\n"
         "# pause = \"the job may run twice\"\n";
}

std::string text_of_draft(const AppDraft& draft) {
  std::string text = draft.sources.empty()
                         ? ""
                         : fmt::format("# Drafted from {}.\n", reports::listed(draft.sources));
  for (const std::string& omission : draft.omissions)
    text += fmt::format("# {}\n", reports::printable(omission));
  const bool has_compose = !draft.compose_file.empty();
  if (has_compose) text += compose_line(draft) + "\n";
  text += "[services]\n";

  for (const DraftService& service : draft.services) {
    const std::string kind = toml_string(service.kind);
    text +=
        service.init.empty()
            ? toml_line(service.name, kind, service.guess)
            : toml_line(service.name,
                        fmt::format("{{ kind = {}, init = {} }}", kind, toml_string(service.init)),
                        "this file creates the tables");
  }
  if (draft.services.empty() && !has_compose)
    text += fmt::format("{} no service was detected. Add one like this: db = \"postgres\"\n",
                        guess_mark);
  for (const DraftProgram& program : draft.programs) {
    text += program_table(program, draft.programs.size() == 1 && !has_compose
                                       ? "app"
                                       : "nodes." + toml_key(program.name));
  }
  if (std::ranges::any_of(draft.programs, [](const DraftProgram& program) {
        return program.port != 0 || program.has_port;
      })) {
    text +=
        "\n[[load]]\n" +
        toml_line("get", "\"/\"", "name a request that changes data, such as post = \"/orders\"") +
        "# body = '{\"item\": {n}}'  # {n} is the number of the request\n"
        "\n[test]\nserializable = true  # compares overlapping requests with their serial orders\n";
  }
  return text + example_invariant(draft);
}

}  // namespace lockstep
