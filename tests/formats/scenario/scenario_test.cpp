#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "formats/scenario/toml.hpp"
#include "tests/formats/golden_messages.hpp"
#include "tests/formats/random_data.hpp"

namespace lockstep {
namespace {

std::string told(const FileError& error) {
  return to_text(error.at) + " " + error.text + (error.advice.empty() ? "" : "; " + error.advice);
}

std::string error_of(std::string_view text) {
  const FileResult<ScenarioFile> file = read_scenario(text);
  return file ? "" : told(file.error());
}

/// The error of a scenario that is right up to its last lines.
std::string error_after_lock(const std::string& more) {
  return error_of("lock = \"redis-setpx\"\n" + more);
}

std::string setting_error(const std::string& line) {
  const auto file = read_scenario("lock = \"a\"\n[lock_settings]\n" + line);
  if (!file) return told(file.error());
  const auto settings = resolve_settings(file->lock_settings, known_parameters(), "the lock a");
  return settings ? "" : told(settings.error());
}

RC_GTEST_PROP(ScenarioToml, WhatIsWrittenIsReadBack, ()) {
  const Scenario scenario = any_scenario();
  const FileResult<ScenarioFile> file = read_scenario(write_scenario(scenario));
  if (!file) RC_FAIL(told(file.error()));
  Scenario read = file->scenario;
  read.lock_settings = resolve_settings(file->lock_settings, known_parameters(), "lock").value();
  read.workload_settings =
      resolve_settings(file->workload_settings, known_parameters(), "workload").value();
  RC_ASSERT(read == scenario);
  RC_ASSERT(write_scenario(read) == write_scenario(scenario));
}

TEST(ScenarioToml, WhatIsLeftOutStaysAsAScenarioHasIt) {
  const auto file = read_scenario("lock = \"redis-setpx\"");
  ASSERT_TRUE(file);
  EXPECT_EQ(file->scenario, Scenario{});
}

TEST(ScenarioToml, PlacesOfValuesAreKept) {
  const auto file = read_scenario(
      "lock = \"a\"\n[[faults]]\nkind = \"pause\"\nat = \"1s\"\ntargets = [\"client-1\"]\n");
  ASSERT_TRUE(file);
  EXPECT_EQ(to_text(file->place_of("lock")), "1:8");
  EXPECT_EQ(to_text(file->place_of("faults[0].kind")), "3:8");
  EXPECT_EQ(to_text(file->place_of("faults[0].targets[0]")), "5:12");
  EXPECT_EQ(to_text(file->place_of("faults[0].lasts")), "2:1");
  EXPECT_EQ(to_text(file->place_of("workload")), "1:1");
}

TEST(ScenarioToml, ErrorsNameThePlace) {
  GoldenMessages messages;
  messages.expect_error_at("1:1", error_of("clients = 3"));
  messages.expect_error_at("2:1", error_after_lock("cleints = 3"));
  messages.expect_error_at("2:11", error_after_lock("clients = \"3\""));
  messages.expect_error_at("2:11", error_after_lock("clients = 0"));
  messages.expect_error_at("2:12", error_after_lock("duration = 60"));
  messages.expect_error_at("2:12", error_after_lock("duration = \"-60s\""));
  messages.expect_error_at("2:12", error_after_lock("resource = \"RP9\""));
  messages.expect_error_at("2:8", error_after_lock("seed = -1"));
  messages.expect_error_at("2:18", error_after_lock("schema_version = 3"));
  messages.expect_error_at("3:15", error_after_lock("[network]\nlatency_min = \"2s\""));
}

TEST(ScenarioToml, WhatIsNotTomlIsPlaced) {
  GoldenMessages messages;
  const std::string error = error_after_lock("clients = \n");
  EXPECT_EQ(error.substr(0, error.find(':')), "2");
  // The rest of the message comes from toml++, and depends on its version.
  const std::string message = error.substr(error.find(' ') + 1);
  messages.add(message.substr(0, message.find(':')));
}

TEST(ScenarioToml, FaultsAreChecked) {
  GoldenMessages messages;
  messages.expect_error_at("2:1", error_after_lock("[[faults]]\nat = \"1s\""));
  messages.expect_error_at(
      "4:6", error_after_lock("[[faults]]\nkind = \"x\"\nat = \"1s\"\nstep = \"granted\""));
  messages.expect_error_at("4:9", error_after_lock("[[faults]]\nkind = \"x\"\nafter = \"1s\""));
  messages.expect_error_at("2:11", error_after_lock("faults = [\"pause\"]"));
}

TEST(ScenarioToml, SettingsAreCheckedAgainstTheParametersOfTheirOwner) {
  GoldenMessages messages;
  EXPECT_EQ(setting_error("lease = \"10s\""), "");
  messages.expect_error_at("3:9", setting_error("lease = \"-10s\""));
  messages.expect_error_at("3:1", setting_error("leese = \"10s\""));
  messages.expect_error_at("3:9", setting_error("lease = 10"));
  messages.expect_error_at("3:9", setting_error("retry = \"true\""));
  messages.expect_error_at("3:9", setting_error("tries = -3"));
  messages.expect_error_at("3:9", setting_error("tries = 1.5"));
}

TEST(ScenarioSchema, TheFileInDocsIsTheOneThatTheTableGives) {
  const std::string path = LOCKSTEP_SOURCE_DIR "/docs/scenario.schema.json";
  if (std::getenv("LOCKSTEP_UPDATE") != nullptr) std::ofstream(path) << scenario_schema();
  std::stringstream content;
  content << std::ifstream(path).rdbuf();
  EXPECT_EQ(content.str(), scenario_schema())
      << "to regenerate it: LOCKSTEP_UPDATE=1 formats_tests --gtest_filter=ScenarioSchema.*";
}

void expect_described_fields(const nlohmann::json& schema, const std::string& path) {
  for (const char* group : {"properties", "$defs"}) {
    if (!schema.contains(group)) continue;
    for (const auto& field : schema.at(group).items()) {
      const std::string name = path + "." + field.key();
      EXPECT_NE(field.value().value("description", ""), "") << name;
      expect_described_fields(field.value(), name);
    }
  }
  if (schema.contains("items")) expect_described_fields(schema.at("items"), path);
}

// The reference of file formats is generated from these descriptions.
TEST(InputSchemas, EveryFieldHasADescription) {
  for (const std::string name : {"scenario", "deployment"}) {
    std::ifstream file(LOCKSTEP_SOURCE_DIR "/docs/" + name + ".schema.json");
    expect_described_fields(nlohmann::json::parse(file), name);
  }
}

}  // namespace
}  // namespace lockstep
