// Reading Compose files, and turning their services into groups.
#include <fmt/core.h>

#include "programs/deployment/config/compose/compose_project.hpp"
#include "programs/deployment/config/compose/dockerfile.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/text.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep::deployment {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Pair;
using testing::UnorderedElementsAre;

class Compose : public ScratchFolder {
 protected:
  FileResult<ComposeProject> read(const std::string& yaml) const {
    return read_compose_project({file("compose.yaml", yaml)});
  }
  ComposeService only_service(const std::string& yaml) const {
    const auto project = read(yaml);
    EXPECT_TRUE(project) << project.error().text;
    return project.value().services.back();
  }
};

TEST_F(Compose, VariablesExpandAsTheSpecificationSays) {
  file(".env", "SET=a\nEMPTY=\nLATER=$SET-b\n");
  const Variables expected{{"$SET.x", "a.x"},
                           {"${LATER}", "a-b"},
                           {"$$SET", "$SET"},
                           {"$ 1", "$ 1"},
                           {"${EMPTY-d}", ""},
                           {"${EMPTY:-d}", "d"},
                           {"${UNSET-d}", "d"},
                           {"${SET:+p}", "p"},
                           {"${EMPTY:+p}", ""},
                           {"${EMPTY+p}", "p"},
                           {"${SET:?no}", "a"},
                           {"${EMPTY?no}", ""},
                           {"${UNSET:-${NONE:-${SET}}}", "a"},
                           {"$UNSET", ""}};
  for (const auto& [text, value] : expected) {
    EXPECT_THAT(
        only_service(fmt::format("services: {{a: {{image: i, environment: {{V: '{}'}}}}}}", text))
            .environment,
        ElementsAre(Pair("V", value)))
        << text;
  }
  EXPECT_EQ(read("services:\n  a:\n    image: ${EMPTY:?set it}").error().text,
            "compose.yaml:3: the variable EMPTY needs a value: set it");
}

TEST_F(Compose, MergeKeysExtendsIncludesAndTheOverrideFileAreApplied) {
  std::filesystem::create_directory(path("base"));
  file("base/common.yaml",
       "services: {base: {image: i, env_file: vars, ports: ['1:81'], user: ann}}");
  file("base/vars", "FROM_FILE=1\nA=lost\n");
  file("base/db.yaml", "services: {db: {image: postgres, volumes: ['./init:/init']}}");
  file("compose.override.yaml",
       "services: {web: {command: two, ports: ['2:82'], user: !reset null, environment: [C=3]}}");
  const ComposeProject project = read(R"(
include: [base/db.yaml]
x-one: &one {A: one}
x-two: &two {A: two, B: two}
services:
  web:
    extends: {file: base/common.yaml, service: base}
    command: [one]
    environment: {<<: [*one, *two]}
    restart: always
    deploy: {replicas: 3, resources: {}}
  tools: {image: i, profiles: [debug]}
)")
                                     .value();
  ASSERT_EQ(project.services.size(), 2);
  EXPECT_EQ(project.services[0].mounts.at(0).source, path("base/init"));
  const ComposeService& web = project.services[1];
  EXPECT_THAT(web.environment, UnorderedElementsAre(Pair("FROM_FILE", "1"), Pair("A", "one"),
                                                    Pair("B", "two"), Pair("C", "3")));
  EXPECT_THAT(web.command, ElementsAre("two"));
  EXPECT_THAT(web.ports, ElementsAre(81, 82));
  EXPECT_EQ(std::tie(web.user, web.replicas), std::tuple("", 3));
  EXPECT_THAT(web.ignored_keys, ElementsAre("deploy.resources", "restart"));
  EXPECT_THAT(project.omissions, ElementsAre(HasSubstr("tools is left out")));
}

TEST_F(Compose, EndlessAndMalformedFilesAreRefused) {
  std::string aliases = "x0: &x0 [a, a]\n";
  for (int i = 1; i < 38; ++i) aliases += fmt::format("x{0}: &x{0} [*x{1}, *x{1}]\n", i, i - 1);
  const Variables mistakes{{aliases, "too large"},
                           {"a: &a [*a]", "too deep"},
                           {"include: [compose.yaml]", "cycle"},
                           {"services: {a: {extends: a}}", "extends"},
                           {"services: {a: {image: [i]}}", "wrong form"},
                           {"services: {a: {}}", "no image"},
                           {"services: {a: {image: i, env_file: absent}}", "does not exist"},
                           {"just text", "no services"}};
  for (const auto& [yaml, error] : mistakes) EXPECT_THAT(read(yaml).error().text, HasSubstr(error));
}

TEST_F(Compose, ServicesBecomeServersJobsAndProgramsInTheOrderOfTheirDependencies) {
  file("1.sql", "");
  file("compose.yaml", R"(
services:
  api: {build: ., command: serve, ports: ["80:8000"], environment: {DB_HOST: data, DB_USER: ann},
        depends_on: {migrate: {condition: service_completed_successfully},
                     worker: {condition: service_started}}}
  worker: {build: ., command: work}
  migrate: {build: ., command: migrate}
  proxy: {image: nginx}
  cache: {image: "redis:7", command: redis-server --appendonly yes --requirepass word}
  db: {image: "postgres:16", container_name: data, environment: {POSTGRES_DB: shop},
       volumes: ["./1.sql:/docker-entrypoint-initdb.d/1.sql"]}
)");
  const auto loaded = load_deployment({R"(compose = { files = "compose.yaml", without = "proxy" }
services = { db = "postgres", cache = "redis" }
nodes = { api = { image = false, replicas = 2 }, worker.image = false, migrate.image = false }
load.get = "/")",
                                       path("")});
  ASSERT_TRUE(loaded) << loaded.error().text;
  const Deployment& groups = **loaded;
  EXPECT_THAT(node_names_of(groups.programs), ElementsAre("worker-1", "api-1", "api-2"));
  EXPECT_THAT(node_names_of(groups.jobs), ElementsAre("migrate-1"));
  EXPECT_EQ(groups.loads.at(0).group, "api");
  const NodeGroup& db = *groups.find("db");
  EXPECT_EQ(std::tie(db.access.user, db.access.database), std::tuple("ann", "shop"));
  EXPECT_THAT(db.init_files, ElementsAre(path("1.sql")));
  EXPECT_THAT(groups.find("cache")->arguments, Contains("--appendonly"));
  EXPECT_EQ(groups.find("cache")->access.password, "word");
  EXPECT_THAT(groups.omissions,
              Contains("The installed postgres stands in for the image postgres:16."));
}

TEST(Dockerfile, TheLastStageOrTheTargetGivesTheBaseAndTheCommand) {
  const std::string text =
      "ARG V=15\nFROM --platform=x postgres:$V AS base\nEXPOSE 80/tcp\nCMD [\"a b\", \\\n "
      "\"c\"]\nFROM base\nENTRYPOINT run\n";
  const DockerfileFacts last = parse_dockerfile(text);
  EXPECT_EQ(std::tie(last.base, last.command, last.port),
            std::tuple("postgres:15", "run 'a b' c", 80));
  EXPECT_EQ(parse_dockerfile(text, "base").command, "'a b' c");
}

/// What `docker compose config` has for a service, as far as Lockstep reads it.
void expect_same_service(const ComposeService& own, nlohmann::json theirs) {
  const auto unescaped = [](std::string text) {
    for (std::size_t at = text.find("$$"); at != std::string::npos; at = text.find("$$", at + 1))
      text.erase(at, 1);
    return text;
  };
  const auto words = [&](const nlohmann::json& list) {
    Words all;
    for (const std::string word : list) all.push_back(unescaped(word));
    return all;
  };
  Variables environment;
  for (const auto& one : theirs["environment"].items()) {
    if (!one.value().is_null()) environment.emplace_back(one.key(), unescaped(one.value()));
  }
  EXPECT_THAT(own.environment, testing::UnorderedElementsAreArray(environment));
  EXPECT_EQ(own.command, words(theirs["command"]));
  EXPECT_EQ(own.entrypoint.value_or(Words()), words(theirs["entrypoint"]));
  EXPECT_EQ(own.image, theirs.value("image", own.image));
  EXPECT_EQ(own.build_context, theirs.value("/build/context"_json_pointer, ""));
  EXPECT_EQ(own.user, theirs.value("user", ""));
  EXPECT_EQ(own.working_directory, theirs.value("working_dir", ""));
  EXPECT_EQ(own.replicas, theirs.value("/deploy/replicas"_json_pointer, theirs.value("scale", 1)));
  Variables needs;
  for (const auto& one : theirs["depends_on"].items())
    needs.emplace_back(one.key(), one.value().at("condition"));
  EXPECT_THAT(own.depends_on, testing::UnorderedElementsAreArray(needs));
  for (const nlohmann::json& port : theirs["ports"]) {
    const bool is_read = std::ranges::count(own.ports, port.at("target").get<int>()) > 0;
    EXPECT_TRUE(is_read || port.at("protocol") == "udp" ||
                own.ports.size() < theirs["ports"].size())
        << port;
  }
  for (const nlohmann::json& volume : theirs["volumes"]) {
    std::string source = volume.value("source", "");
    if (source.size() > 1 && source.ends_with('/')) source.pop_back();
    using Kind = programs::Mount::Kind;
    const Kind other = volume.at("type") == "tmpfs" ? Kind::memory : Kind::volume;
    const programs::Mount mount{volume.at("type") == "bind" ? Kind::bind : other, source,
                                volume.at("target"), volume.value("read_only", false)};
    EXPECT_THAT(own.mounts, Contains(mount)) << volume;
  }
  const Words check =
      words(theirs.value("/healthcheck/test"_json_pointer, nlohmann::json::array()));
  if (check.size() == 2 && check[0] == "CMD-SHELL") {
    EXPECT_EQ(own.health_check, check[1]);
  }
  const Words read{"build",       "command",    "configs",     "container_name", "depends_on",
                   "deploy",      "entrypoint", "environment", "expose",         "healthcheck",
                   "hostname",    "image",      "links",       "networks",       "ports",
                   "profiles",    "scale",      "secrets",     "user",           "volumes",
                   "working_dir", "init",       "tmpfs"};
  for (const auto& key : theirs.items()) {
    if (std::ranges::count(read, key.key()) > 0 || key.key().starts_with("x-")) continue;
    EXPECT_THAT(own.ignored_keys, Contains(key.key()));
  }
}

/// LOCKSTEP_COMPOSE_FILES lists the paths of Compose files. Beside each is PATH.json, with the
/// output of `docker compose config --format json`.
TEST(ComposeFilesOfOtherProjects, AreReadAsDockerComposeReadsThem) {
  const char* const paths = std::getenv("LOCKSTEP_COMPOSE_FILES");
  if (paths == nullptr) GTEST_SKIP() << "absent: LOCKSTEP_COMPOSE_FILES";
  for (const std::string& path : split_at(paths, ':')) {
    SCOPED_TRACE(path);
    const nlohmann::json theirs =
        nlohmann::json::parse(std::ifstream(path + ".json")).at("services");
    const auto project = read_compose_project({path});
    EXPECT_TRUE(project) << project.error().text;
    if (!project) continue;
    EXPECT_EQ(project->services.size(), theirs.size());
    for (const ComposeService& service : project->services) {
      SCOPED_TRACE(service.name);
      expect_same_service(service, theirs.at(service.name));
    }
  }
}

}  // namespace
}  // namespace lockstep::deployment
