#include "programs/deployment/config/test_settings.hpp"

#include <fmt/core.h>

#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

std::optional<std::string> option_in(const Fields& test, std::string_view key) {
  if (!test.has(key)) return std::nullopt;
  std::optional<std::string> text = scalar_text(*test.find(key));
  if (!text) refuse(test.place(key), fmt::format("{} must be a string or a number", key));
  return text;
}

void read_test_table(const toml::table& file, const toml::node& node, TestSettings& settings) {
  const Fields test(node, "[test]",
                    {"target", "service", "plugin", "faults", "set", "workload", "resource",
                     "clients", "duration", "seed", "budget", "runs", "findings", "serializable"});
  settings = {.target = test.text("target"),
              .services = test.texts("service"),
              .plugins = test.texts("plugin"),
              .faults = test.texts("faults"),
              .workload = option_in(test, "workload"),
              .resource = option_in(test, "resource"),
              .clients = option_in(test, "clients"),
              .duration = option_in(test, "duration"),
              .seed = option_in(test, "seed"),
              .budget = option_in(test, "budget"),
              .findings = option_in(test, "findings")};
  settings.serializable = test.flag("serializable", false);
  if (test.has("runs")) settings.runs = test.number("runs", 1, 1'000'000'000'000, 1);
  for (const auto& [name, value] : test.variables("set"))
    settings.settings.push_back(fmt::format("{}={}", name, value));
  for (const auto& [key, value] : file) {
    if (settings.target.empty() || key == "test" || key == "accept" || key == "schema_version")
      continue;
    refuse(place_in_file(value),
           fmt::format("a file with a target cannot also have \"{}\"", key.str()),
           "set the target's options in [test], or remove the target and describe it in [app]");
  }
}

void read_accepted_risks(const toml::node& node, TestSettings& settings) {
  const char* const example = R"(write [accept], and then pause = "a job may run twice")";
  if (!node.is_table()) refuse(place_in_file(node), "accept must be a table", example);
  for (const auto& [risk, value] : *node.as_table()) {
    std::string reason = value.is_string() ? value.as_string()->get() : "";
    if (value.is_table()) {
      const Fields entry(value, "an accepted risk", {"reason", "margin"});
      reason = entry.text("reason");
      if (const auto margin = option_in(entry, "margin"))
        settings.margins.emplace(risk.str(), *margin);
    }
    if (stripped(reason).empty())
      refuse(place_in_file(value), "an accepted risk needs a reason", example);
    settings.accepted.emplace(risk.str(), reason);
  }
}

}  // namespace

FileResult<TestSettings> read_test_settings(std::string_view text) {
  const FileResult<toml::table> file = parse_table(text);
  if (!file) return misread(file.error());
  TestSettings settings;
  try {
    if (const toml::node* test = file->get("test")) read_test_table(*file, *test, settings);
    if (const toml::node* accept = file->get("accept")) read_accepted_risks(*accept, settings);
  } catch (const BadValue& bad) {
    return misread(bad.error);
  }
  return settings;
}

}  // namespace lockstep::deployment
