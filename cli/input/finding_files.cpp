#include "cli/input/finding_files.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "cli/input/deployment_source.hpp"
#include "core/finding.hpp"
#include "formats/history/detect.hpp"
#include "formats/syntax/json_writer.hpp"
#include "programs/deployment/deployment_lock.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view finding_prefix = "finding.";

/// In the order of assess::Stress.
constexpr auto stress_names =
    std::to_array<std::string_view>({"none", "delay", "packet-loss", "failed-call", "reset",
                                     "restart", "state-loss", "failover", "clock", "timeout"});
static_assert(stress_names.size() == static_cast<std::size_t>(assess::Stress::timeout) + 1);

/// Returns an empty path for a finding that -o wrote, and for anything else.
fs::path notes_file_of(const fs::path& finding) {
  const bool is_scenario = finding.filename() == "scenario.toml";
  const fs::path file = (is_scenario ? finding.parent_path() : finding) / finding_file_name;
  std::error_code absent;
  return !finding.empty() && fs::is_regular_file(file, absent) ? file : fs::path();
}

assess::Condition condition_in(const nlohmann::json& json) {
  const std::string id = json.at("risk");
  const std::string stress = json.at("stress");
  const auto* const risk = std::ranges::find(risk_types, id, &RiskType::id);
  const auto* const name = std::ranges::find(stress_names, stress);
  if (risk == risk_types.end() || name == stress_names.end())
    throw std::invalid_argument("it has an unknown condition");
  return {.id = risk->id,
          .summary = risk->id,
          .stress = static_cast<assess::Stress>(name - stress_names.begin()),
          .breaks_assumption = json.at("assumed_away")};
}

FindingNotes notes_in(const nlohmann::json& json) {
  if (json.at("schema_version") != 1) throw std::invalid_argument("a later version wrote it");
  FindingNotes notes{.id = json.at("id"),
                     .is_bug = json.at("kind") == "bug",
                     .summary = json.at("summary"),
                     .project = json.at("project"),
                     .target = json.at("target"),
                     .versions = json.at("versions")};
  for (const nlohmann::json& one : json.at("conditions"))
    notes.conditions.push_back(condition_in(one));
  return notes;
}

}  // namespace

std::string finding_json(const FindingNotes& notes) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("id", notes.id);
  json.field("kind", notes.is_bug ? "bug" : "risk").field("summary", notes.summary);
  json.field("project", notes.project).field("target", notes.target).key("conditions").array();
  for (const assess::Condition& one : notes.conditions) {
    json.object().field("risk", one.id);
    json.field("stress", stress_names.at(static_cast<std::size_t>(one.stress)));
    json.field("assumed_away", one.breaks_assumption).end();
  }
  json.end().key("versions").object();
  for (const auto& [name, version] : notes.versions) json.field(name, version);
  json.end().end();
  return json.text() + "\n";
}

Checked<FindingNotes> read_finding_notes(const std::string& finding) {
  const fs::path file = notes_file_of(finding);
  if (file.empty()) {
    const std::string id = fs::path(finding).stem().string().substr(finding_prefix.size());
    return FindingNotes{id, std::ranges::count(risk_types, id, &RiskType::id) == 0};
  }
  const FileResult<std::string> text = read_deployment_text(file);
  if (!text) return bad_file(file, {}, text.error());
  try {
    return notes_in(nlohmann::json::parse(*text));
  } catch (const std::exception& error) {
    return complain({ExitCode::bad_file,
                     fmt::format("this finding is unreadable: {}", error.what()),
                     file,
                     {},
                     "restore the file, or delete its directory"});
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

std::vector<std::string> expand_targets(const std::vector<std::string>& targets) {
  if (targets.empty()) return {deployment::default_deployment_file};
  std::vector<std::string> all;
  for (const std::string& target : targets) {
    std::vector<std::string> findings;
    if (!names_deployment(target)) findings = findings_in(target);
    if (findings.empty()) findings = {target};
    all.insert(all.end(), findings.begin(), findings.end());
  }
  return all;
}

}  // namespace lockstep
