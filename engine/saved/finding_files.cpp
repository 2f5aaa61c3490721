#include "engine/saved/finding_files.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/fault_table.hpp"
#include "findings/tolerance.hpp"
#include "formats/history/detect.hpp"
#include "formats/scenario/old_names.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/text/decoding.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view finding_prefix = "finding.";

assess::Condition condition_in(const nlohmann::json& json) {
  const std::string id = json.at("risk");
  const std::string stress = json.at("stress");
  const FaultType* const fault = find_fault_type(id);
  const auto* const tolerance = std::ranges::find(tolerances, stress, &Tolerance::name);
  if (fault == nullptr || tolerance == tolerances.end())
    throw std::invalid_argument("it has an unknown condition");
  return {.id = fault->id,
          .summary = fault->name,
          .stress = tolerance->stress,
          .breaks_assumption = json.at("assumed_away")};
}

}  // namespace

fs::path notes_file_of(const fs::path& finding) {
  const bool is_scenario = finding.filename() == "scenario.toml";
  const fs::path file = (is_scenario ? finding.parent_path() : finding) / finding_file_name;
  std::error_code absent;
  return !finding.empty() && fs::is_regular_file(file, absent) ? file : fs::path();
}

FindingNotes finding_notes_in(const std::string& text) {
  const nlohmann::json json = nlohmann::json::parse(text);
  if (json.at("schema_version") != 1) throw std::invalid_argument("a later version wrote it");
  FindingNotes notes{.id = std::string(current_name(json.at("id").get<std::string>())),
                     .is_bug = json.at("kind") == "bug",
                     .summary = json.at("summary"),
                     .project = json.at("project"),
                     .target = json.at("target"),
                     .versions = json.at("versions"),
                     .race = json.value("race", "")};
  for (const nlohmann::json& one : json.at("conditions"))
    notes.conditions.push_back(condition_in(one));
  if (json.contains("files")) json.at("files").get_to(notes.files);
  return notes;
}

std::string finding_json(const FindingNotes& notes) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("id", notes.id);
  json.field("kind", notes.is_bug ? "bug" : "risk").field("summary", notes.summary);
  json.field("project", notes.project).field("target", notes.target).key("conditions").array();
  for (const assess::Condition& one : notes.conditions) {
    json.object().field("risk", name_of(one.id));
    json.field("stress", tolerance_of(one.stress).name);
    json.field("assumed_away", one.breaks_assumption).end();
  }
  json.end().key("versions").object();
  for (const auto& [name, version] : notes.versions) json.field(name, version);
  json.end();
  if (!notes.race.empty()) json.field("race", notes.race);
  json.key("files").object();
  for (const auto& [name, checksum] : notes.files) json.field(name, checksum);
  json.end().end();
  return json.text() + "\n";
}

FileResult<FindingNotes> read_finding_notes(const std::string& finding) {
  const fs::path file = notes_file_of(finding);
  if (file.empty()) {
    std::string id = fs::path(finding).stem().string().substr(finding_prefix.size());
    id.erase(id.find_last_not_of("-0123456789") + 1);  // Several races have one identifier.
    return FindingNotes{std::string(current_name(id)), find_fault_type(id) == nullptr};
  }
  const FileResult<std::string> bytes = read_file(file);
  if (!bytes) return misread(bytes.error());
  try {
    return finding_notes_in(decode_text(*bytes).value_or(*bytes));
  } catch (const std::exception& error) {
    return misread(whole_file, fmt::format("this finding is unreadable: {}", error.what()),
                   "restore the file, or delete its directory");
  }
}

bool is_finding(const std::string& path) {
  const fs::path file = path;
  std::error_code absent;
  return !notes_file_of(file).empty() ||
         (file.stem().string().starts_with(finding_prefix) && file.extension() == ".toml" &&
          fs::is_regular_file(file, absent));
}

std::vector<std::string> findings_in(const std::string& directory) {
  std::vector<std::string> findings;
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, absent)) {
    const bool is_scenario = entry.path().filename() == "scenario.toml";
    if (!is_scenario && is_finding(entry.path())) findings.push_back(entry.path());
  }
  std::ranges::sort(findings);
  return findings;
}

std::vector<std::string> findings_and_remains_in(const std::string& directory) {
  std::vector<std::string> all = findings_in(directory);
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, absent)) {
    std::error_code problem;
    const bool may_have_scenario = fs::exists(entry.path() / "scenario.toml", problem) || problem;
    const bool is_hidden = entry.path().filename().string().starts_with('.');
    if (may_have_scenario && !is_hidden && !is_finding(entry.path())) all.push_back(entry.path());
  }
  std::ranges::sort(all);
  return all;
}

std::string main_finding_in(const std::string& directory) {
  const std::vector<std::string> findings = findings_in(directory);
  const std::string text = read_file(fs::path(directory) / "test.json").value_or("");
  const nlohmann::json result = nlohmann::json::parse(text, nullptr, false);
  const nlohmann::json::json_pointer first("/findings/0/id");
  if (result.is_object() && result.contains(first) && result.at(first).is_string()) {
    const std::string file =
        fs::path(directory) / fmt::format("finding.{}.toml", result.at(first).get<std::string>());
    if (std::ranges::count(findings, file) > 0) return file;
  }
  return findings.empty() ? "" : findings.front();
}

std::string project_of_finding(const std::string& path) {
  const fs::path notes_file = notes_file_of(path);
  if (notes_file.empty()) return "";
  const FindingNotes notes = read_finding_notes(path).value_or(FindingNotes());
  const std::string file = (notes_file.parent_path() / notes.project).lexically_normal();
  std::error_code absent;
  return !notes.project.empty() && fs::is_regular_file(file, absent) ? file : "";
}

}  // namespace lockstep
