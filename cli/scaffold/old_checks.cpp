#include "cli/scaffold/old_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "backends/backend.hpp"
#include "cli/input/deployment_source.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/scaffold/app_draft.hpp"
#include "engine/resolved_scenario.hpp"
#include "formats/scenario/old_names.hpp"
#include "formats/syntax/placed_json.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// A field's value as options take it: one word, or one for each element of a list or an object.
std::vector<std::string> words_of_field(const PlacedJson& value) {
  if (value.kind == PlacedJson::Kind::null) return {};
  if (value.kind != PlacedJson::Kind::list && value.kind != PlacedJson::Kind::table)
    return {value.text};
  std::vector<std::string> words;
  for (const PlacedJson& item : value.items) words.push_back(item.text);
  for (const auto& [name, item] : value.fields) words.push_back(name + '=' + item.text);
  return words;
}

constexpr std::pair<std::string_view, std::string_view> options_of_fields[] = {
    {"workload", "--workload"}, {"resource", "--resource"}, {"service", "--service"},
    {"clients", "--clients"},   {"duration", "--duration"}, {"settings", "--set"},
    {"faults", "--faults"},     {"seed", "--seed"},         {"fault_every", "--fault-every"},
    {"strategy", "--strategy"}, {"runs", "--runs"},         {"budget", "--budget"},
    {"expect", "--expect"},     {"accept", "--accept"},     {"properties", "--require"}};

/// One element of `checks`, with today's names.
class OldCheck {
 public:
  explicit OldCheck(const PlacedJson& table) {
    for (const auto& [field, value] : table.fields) fields_[field] = words_of_field(value);
    for (const char* field : {"faults", "resource", "accept"}) {
      for (std::string& word : fields_[field]) word = std::string(current_name(word));
    }
    for (std::string& setting : fields_["settings"])
      setting = current_setting(setting, one("lock").value_or(""));
    std::vector<std::string>& faults = fields_["faults"];
    if (std::erase(faults, "crash") > 0)
      faults.insert(faults.end(), {"client-crash", "server-restart"});
    if (std::erase(faults, "clock-jump") > 0)
      faults.insert(faults.end(), {"client-clock-jump", "server-clock-jump"});
    // A sweep has default faults, but a check had none.
    if (!is_test() && faults.empty()) faults = {"none"};
  }

  std::string name() const { return one("name").value_or("unnamed"); }
  bool is_test() const { return one("mode") == "test"; }

  std::vector<std::string> all(const std::string& field) const {
    return fields_.contains(field) ? fields_.at(field) : std::vector<std::string>();
  }
  std::optional<std::string> one(const std::string& field) const {
    return all(field).empty() ? std::nullopt : std::optional(all(field).front());
  }

  void limit_time(Duration budget) {
    fields_["budget"] = {
        fmt::format("{}s", std::chrono::ceil<std::chrono::seconds>(budget).count())};
  }

  std::vector<std::string> unknown_fields() const {
    std::vector<std::string> unknown;
    for (const auto& [field, words] : fields_) {
      const auto has_it = [&name = field](const auto& row) { return row.first == name; };
      if (field != "name" && field != "lock" && field != "mode" &&
          std::ranges::none_of(options_of_fields, has_it))
        unknown.push_back(field);
    }
    return unknown;
  }

  /// The options for these fields, or for all fields.
  std::string options(const std::vector<std::string_view>& only = {}) const {
    std::string text;
    for (const auto& [field, option] : options_of_fields) {
      if (!only.empty() && std::ranges::count(only, field) == 0) continue;
      for (const std::string& word : all(std::string(field)))
        text += fmt::format(" {} {}", option, shell_word(word));
    }
    return text;
  }

  ScenarioRequest request() const {
    return {.lock = one("lock").value_or(""),
            .workload = one("workload"),
            .resource = one("resource"),
            .services = all("service"),
            .faults = all("faults"),
            .clients = one("clients"),
            .duration = one("duration"),
            .seed = one("seed"),
            .settings = all("settings"),
            .fault_every = one("fault_every")};
  }

 private:
  std::map<std::string, std::vector<std::string>> fields_;
};

/// The failures that earlier runs of a check have saved, which must not occur again.
std::vector<std::string> corpus_commands(const OldCheck& check, const fs::path& directory,
                                         const fs::path& corpus) {
  std::vector<std::string> commands;
  if (check.one("expect") != "safe") return commands;
  std::error_code absent;
  for (const auto& entry : fs::directory_iterator(directory / corpus / check.name(), absent)) {
    if (entry.path().extension() != ".toml") continue;
    commands.push_back("run " + shell_path(corpus / check.name() / entry.path().filename()) +
                       check.options({"resource", "settings", "properties"}));
  }
  std::ranges::sort(commands);
  return commands;
}

void add_notes(const OldCheck& check, const fs::path& directory, std::vector<std::string>& notes) {
  const auto note = [&](const std::string& text) {
    notes.push_back(fmt::format("check \"{}\" {}", check.name(), text));
  };
  for (const std::string& field : check.unknown_fields())
    note(fmt::format("has the unknown field \"{}\", which is left out", field));
  ScenarioRequest request = check.request();
  request.directory = directory;
  if (find_backend(request.lock) == nullptr && names_deployment(directory / request.lock))
    request.lock = directory / request.lock;
  if (check.is_test()) request.faults.clear();  // A test knows more faults than a run.
  if (const Checked<DrawOptions> known = drawing(request); !known) {
    note(fmt::format("cannot run yet: {}. Edit it, or add --plugin FILE if it needs a plugin",
                     known.error().what));
  }
  if (check.one("expect") == "safe" && !check.one("properties"))
    note("also fails if data is damaged, even if the lock does not guarantee against that");
}

/// A check with a number of runs makes all of them. The others share the time.
Checked<void> share_budget(const PlacedJson& root, std::vector<OldCheck>& checks,
                           std::vector<std::string>& notes) {
  const PlacedJson* const given = root.find("budget");
  const Checked<Duration> budget = length_of_time("budget", given != nullptr ? given->text : "60s");
  if (!budget) return complain(budget.error());
  const auto open = std::ranges::count_if(checks, [](auto& check) { return !check.one("runs"); });
  for (OldCheck& check : checks) {
    if (!check.one("runs") && (given != nullptr || !check.is_test()))
      check.limit_time(*budget / open);
  }
  if (given != nullptr && open < std::ssize(checks))
    notes.emplace_back("the budget does not limit the checks that have a number of runs");
  return {};
}

/// `lockstep test` chooses its own faults, so only a check that was a test keeps them.
std::string project_for(const std::vector<OldCheck>& checks, std::vector<std::string> plugins) {
  const auto test = std::ranges::find_if(checks, &OldCheck::is_test);
  const OldCheck& check = test == checks.end() ? checks.front() : *test;
  ScenarioRequest request = check.request();
  request.plugins = std::move(plugins);
  if (!check.is_test()) request.faults.clear();
  return text_of_target(request, check.all("accept"));
}

Checked<PlacedJson> read_checks(const fs::path& file) {
  const FileResult<std::string> text = read_deployment_text(file);
  if (!text) return bad_file(file, {}, text.error());
  FileResult<PlacedJson> root = read_placed_json(*text);
  if (!root) return bad_file(file, *text, root.error());
  const PlacedJson* const checks = root->find("checks");
  if (checks == nullptr || checks->items.empty())
    return bad_file(file, *text,
                    FileError{root->at, "checks must be a list of at least one check"});
  for (const PlacedJson& check : checks->items) {
    if (!OldCheck(check).one("lock"))
      return bad_file(file, *text, FileError{check.at, "this check has no lock"});
  }
  return std::move(*root);
}

}  // namespace

Checked<ConvertedChecks> convert_checks(const fs::path& file,
                                        const std::vector<std::string>& plugins) {
  const Checked<PlacedJson> root = read_checks(file);
  if (!root) return complain(root.error());
  const fs::path directory = file.has_parent_path() ? file.parent_path() : ".";
  const std::vector<PlacedJson>& tables = root->find("checks")->items;
  std::vector<OldCheck> checks(tables.begin(), tables.end());
  ConvertedChecks converted;
  for (const auto& [field, value] : root->fields) {
    constexpr std::string_view known[] = {"$schema", "schema_version", "budget", "corpus",
                                          "checks"};
    if (std::ranges::count(known, field) == 0)
      converted.notes.push_back(fmt::format("the unknown field \"{}\" is left out", field));
  }
  if (const Checked<void> ok = share_budget(*root, checks, converted.notes); !ok)
    return complain(ok.error());
  std::vector<std::string> near_plugins = plugins;
  for (std::string& plugin : near_plugins) plugin = fs::proximate(plugin, directory);
  const PlacedJson* const corpus = root->find("corpus");
  converted.script =
      "#!/usr/bin/env bash\n"
      "# Run this script in its directory. It passes its arguments on to each command.\n"
      "status=0\n";
  for (const OldCheck& check : checks) {
    add_notes(check, directory, converted.notes);
    std::vector<std::string> commands =
        corpus_commands(check, directory, corpus != nullptr ? corpus->text : "corpus");
    commands.push_back((check.is_test() ? "test " : "sweep ") + shell_path(*check.one("lock")) +
                       check.options());
    converted.script += fmt::format("\n# {}\n", printable(check.name()));
    for (const std::string& command : commands) {
      converted.script +=
          fmt::format("lockstep {}{} \"$@\" || status=$?\n", command, plug_in_flags(near_plugins));
    }
  }
  converted.script += "\nexit $status\n";
  converted.project = project_for(checks, near_plugins);
  if (!std::ranges::all_of(checks, &OldCheck::is_test))
    converted.notes.emplace_back(
        "a sweep adds no failures to the corpus; `lockstep test` saves its findings");
  return converted;
}

}  // namespace lockstep
