// Reading lockstep.toml, .env files and connection URLs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "programs/deployment/config/connection_settings.hpp"
#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/services/service_kinds.hpp"

namespace lockstep::deployment {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;

FileResult<std::shared_ptr<const Deployment>> load_text(const std::string& text) {
  return load_deployment({text, LOCKSTEP_SOURCE_DIR});
}

const std::string app = "[app]\ncommand = \"true\"\n";

TEST(DeploymentFile, AMistakeGetsItsLineAndASuggestion) {
  const std::vector<std::tuple<std::string, std::size_t, std::string>> mistakes{
      {app + "replica = 3\n", 3, "\"replicas\""},
      {app + "[services]\ndb = \"postgress\"\n", 4, "\"postgres\""},
      {app + "[[load]]\npost = \"/\"\n", 4, "ready = { port"},
      {app + "ready = { port = 80 }\n[[load]]\npost = \"/\"\nbody = { item = 1 }\n", 6,
       "JSON in single quotes"},
      {app + "[[invariant]]\nsql = \"SELECT 1\"\n", 4, "[services]"},
      {app + "[[invariant]]\ncommand = \"ls\"\neach = \"at most onec\"\n", 5, "\"at most once\""},
      {"duration = 5\n" + app, 1, "with a unit"},
      {app + "env_file = \"absent.env\"\n", 3, "relative to"},
      {app + "[nodes.worker]\ncommand = \"true\"\ndepends_on = \"ap\"\n", 3, "app"}};
  for (const auto& [text, line, advice] : mistakes) {
    const auto loaded = load_text(text);
    ASSERT_FALSE(loaded) << text;
    EXPECT_EQ(loaded.error().at.line, line) << text;
    EXPECT_THAT(loaded.error().advice, HasSubstr(advice)) << text;
  }
}

TEST(DeploymentFile, AServiceIsSetUpForTheUrlOfTheApplication) {
  const auto loaded = load_text(
      app + "env.URL = \"redis://ann:p%40ss@cache.internal:7000/2\"\n[services]\nr = \"redis\"\n");
  ASSERT_TRUE(loaded) << loaded.error().text;
  const Access& access = (*loaded)->services.at(0).access;
  EXPECT_EQ(std::tie(access.user, access.password, access.database),
            std::tuple("ann", "p@ss", "2"));
  EXPECT_EQ(access.port, 7000);
  EXPECT_THAT(access.aliases, ElementsAre("cache.internal"));
}

TEST(DeploymentFile, AUrlMayNameItsDriver) {
  for (const char* url :
       {"postgresql+psycopg2://db/x", "jdbc:postgresql://db/x", "--db=postgres://db/x"}) {
    EXPECT_EQ(parse_connection_string(url).value_or(ConnectionSettings()).kind,
              find_service_kind("postgres"))
        << url;
  }
  EXPECT_FALSE(parse_connection_string("https://example.com"));
}

TEST(DeploymentFile, TheSchemaHasTheKeysThatTheReaderAccepts) {
  const auto schema =
      nlohmann::json::parse(std::ifstream(LOCKSTEP_SOURCE_DIR "/docs/deployment.schema.json"));
  const std::vector<std::pair<std::string, std::string>> tables{
      {"", "zzzzzzzz = 1\n"},
      {"/$defs/program", app + "zzzzzzzz = 1\n"},
      {"/$defs/own_service", "[services.s]\ncommand = \"true\"\nzzzzzzzz = 1\n"},
      {"/$defs/load", app + "[[load]]\nzzzzzzzz = 1\n"},
      {"/$defs/invariant", app + "[[invariant]]\nzzzzzzzz = 1\n"}};
  for (const auto& [pointer, text] : tables) {
    const std::string known = load_text(text).error().advice + ",";
    const nlohmann::json& keys = schema.at(nlohmann::json::json_pointer(pointer + "/properties"));
    EXPECT_EQ(std::ranges::count(known, ','), keys.size()) << known;
    for (const auto& key : keys.items()) EXPECT_THAT(known, HasSubstr(" " + key.key() + ","));
  }
  for (const ServiceKind& kind : service_kinds()) {
    EXPECT_THAT(schema.at("$defs").at("kind").at("enum").get<Words>(),
                testing::IsSupersetOf(kind.names));
  }
}

TEST(DeploymentFile, TheSchemaKeepsEveryReleasedKey) {
  const auto keys_in = [](const char* file) {
    const nlohmann::json leaves = nlohmann::json::parse(std::ifstream(file)).flatten();
    Words keys;
    for (const auto& leaf : leaves.items()) {
      if (leaf.key().ends_with("/description")) keys.push_back(leaf.key());  // Every key has one.
    }
    return keys;
  };
  for (const char* schema :
       {LOCKSTEP_SOURCE_DIR "/tests/released/0cb506f/deployment.schema.json",
        LOCKSTEP_SOURCE_DIR "/tests/released/55b773c3/deployment.schema.json",
        LOCKSTEP_SOURCE_DIR "/tests/released/65fb39e8/deployment.schema.json"}) {
    const Words released = keys_in(schema);
    ASSERT_GT(released.size(), 100U);
    EXPECT_THAT(keys_in(LOCKSTEP_SOURCE_DIR "/docs/deployment.schema.json"),
                testing::IsSupersetOf(released));
  }
}

TEST(DeploymentFile, IsReadAgainOnlyIfAFileThatItNamesHasChanged) {
  const std::string variables = testing::TempDir() + "changing.env";
  const std::string text = app + "env_file = '" + variables + "'\n";
  std::ofstream(variables) << "A=1\n";
  const auto first = load_text(text).value();
  EXPECT_EQ(load_text(text).value(), first);
  std::ofstream(variables) << "A=2\n";
  EXPECT_THAT(load_text(text).value()->programs.at(0).environment, ElementsAre(Pair("A", "2")));
  std::filesystem::remove(variables);
  EXPECT_FALSE(load_text(text));
}

FileResult<std::shared_ptr<const Deployment>> load_worker(const std::string& service) {
  Scenario scenario;
  scenario.lock = worker_lock;
  scenario.programs = {.command = "./worker.py", .services = {service}};
  return deployment_of(scenario);
}

TEST(WorkerDeployment, HasOneProgramAndAtMostOneService) {
  const auto simulated = load_worker("redis:3").value();
  EXPECT_EQ(simulated->programs.at(0).command, "./worker.py");
  EXPECT_THAT(node_names_of(simulated->services), ElementsAre("redis-1", "redis-2", "redis-3"));
  EXPECT_TRUE(simulated->services.at(0).is_simulated);
  EXPECT_THAT(load_worker("none").value()->services, testing::IsEmpty());
  const auto real = load_worker("/usr/bin/redis-server --port 6379").value();
  EXPECT_EQ(real->services.at(0).command, "/usr/bin/redis-server --port 6379");
  EXPECT_THAT(node_names_of(real->services), ElementsAre("redis-1"));
  EXPECT_EQ(load_worker("postgres").value()->services.at(0).kind, find_service_kind("postgres"));
  for (const char* wrong : {"", "redis:0", "redis:x", "redis:100"}) {
    EXPECT_FALSE(load_worker(wrong)) << wrong;
  }
}

TEST(WorkerDeployment, AServerScriptOfAReleasedLibraryTestStartsTheSameProduct) {
  const auto server = [](const std::string& product) {
    return load_worker("/old/data/libraries/services/" + product + ".sh").value()->services.at(0);
  };
  EXPECT_THAT(server("redis").command, testing::StartsWith("redis-server --port 6379"));
  EXPECT_THAT(server("consul").command, testing::StartsWith("/old/build/libraries/conda/bin/"));
  EXPECT_EQ(server("postgres").kind, find_service_kind("postgres"));
  EXPECT_EQ(server("mine").command, "/old/data/libraries/services/mine.sh");
}

TEST(EnvFile, HasQuotesCommentsAndReferences) {
  EXPECT_THAT(
      parse_env_file("# top\r\nexport A=1 # one\r\nB = \"x\\n${A}\"\nC='${A}\n#'\nD=${E:-d}#d")
          .value(),
      ElementsAre(Pair("A", "1"), Pair("B", "x\n1"), Pair("C", "${A}\n#"), Pair("D", "d#d")));
  EXPECT_EQ(parse_env_file("A=1\nB=\"open\n").error().at.line, 2);
}

}  // namespace
}  // namespace lockstep::deployment
