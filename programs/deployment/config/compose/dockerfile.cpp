// https://docs.docker.com/reference/dockerfile/
#include "programs/deployment/config/compose/dockerfile.hpp"

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>

#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

struct BuildStage {
  DockerfileFacts facts;
  std::string entrypoint{};
};

Words instructions_in(const std::string& text) {
  Words instructions;
  bool continues = false;
  for (const std::string& line : split_at(text, '\n')) {
    std::string_view part = stripped(line);
    if (part.empty() || part.starts_with('#')) continue;
    if (!continues) instructions.emplace_back();
    continues = part.ends_with('\\');
    if (continues) part.remove_suffix(1);
    instructions.back().append(stripped(part)).append(" ");
  }
  return instructions;
}

/// The exec form is a JSON list of strings, and anything else is the shell form.
std::string command_in(const std::string& arguments) {
  const nlohmann::json words = nlohmann::json::parse(arguments, nullptr, false);
  if (!words.is_array() || !std::ranges::all_of(words, &nlohmann::json::is_string))
    return std::string(stripped(arguments));
  std::string command;
  for (const std::string word : words) command += (command.empty() ? "" : " ") + shell_word(word);
  return command;
}

}  // namespace

DockerfileFacts parse_dockerfile(const std::string& text, const std::string& target) {
  std::map<std::string, BuildStage> stages;
  std::string name;
  VariableScope scope;
  for (const std::string& instruction : instructions_in(text)) {
    const auto [first, arguments] = split_once(instruction, ' ');
    const std::string keyword = in_upper_case(first);
    if (keyword == "CMD") stages[name].facts.command = command_in(arguments);
    if (keyword == "ENTRYPOINT") stages[name].entrypoint = command_in(arguments);
    if (!is_any_of(keyword, {"ARG", "FROM", "EXPOSE"})) continue;
    Words words = split_command(expand_variables(arguments, scope).value_or(""));
    std::erase_if(words, [](const std::string& word) { return word.starts_with("--"); });
    if (words.empty()) continue;
    if (keyword == "ARG" && words[0].size() < 1000)
      scope.known.push_back(split_once(words[0], '='));
    if (keyword == "EXPOSE")
      stages[name].facts.port =
          number_in<std::uint16_t>(split_once(words[0], '/').first).value_or(0);
    if (keyword != "FROM") continue;
    if (!target.empty() && name == target) break;
    name = words.size() > 2 ? words[2] : "";
    stages[name] = stages.contains(words[0]) ? stages[words[0]] : BuildStage{{.base = words[0]}};
  }
  BuildStage& stage = stages[name];
  stage.facts.command = std::string(stripped(stage.entrypoint + " " + stage.facts.command));
  return stage.facts;
}

DockerfileFacts dockerfile_of(const ComposeService& service) {
  std::error_code absent;
  if (!std::filesystem::is_regular_file(service.dockerfile, absent)) return {};
  const std::string bytes = read_file(service.dockerfile).value_or("");
  return parse_dockerfile(decode_text(bytes).value_or(bytes), service.build_target);
}

const ServiceKind* kind_of(const ComposeService& service) {
  return kind_of_image(service.build_context.empty() ? service.image : dockerfile_of(service).base);
}

}  // namespace lockstep::deployment
