// `lockstep new app`.
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class NewApp : public ScratchFolder {
 protected:
  std::string draft() const {
    const Ran ran = lockstep_with({"new", "app", path("")});
    EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
    std::string text = content(path("lockstep.toml"));
    const auto loaded = deployment::load_deployment({text, path("")});
    EXPECT_TRUE(loaded) << loaded.error().text << "\n" << text;
    return text;
  }
};

TEST_F(NewApp, AComposeFileGivesServicesAndPrograms) {
  file("schema.sql", "");
  file(".env", "NAME=shop\n");
  file("compose.yaml", R"(
x-base: &base {build: ., environment: ["TITLE=a \"b\"", "DB=${NAME}"]}
services:
  web: {<<: *base, command: [gunicorn, "a b"], ports: ["80:8000"], deploy: {replicas: 3}}
  worker: {<<: *base, command: celery worker}
  db:
    image: postgres:15
    environment: {POSTGRES_DB: "${NAME}"}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/1.sql"]
  proxy: {image: nginx}
)");
  EXPECT_THAT(
      draft(),
      AllOf(
          HasSubstr(R"(db = { kind = "postgres", database = "shop", init = "schema.sql" })"),
          HasSubstr(
              "[nodes.web]\ncommand = \"gunicorn 'a b'\"\nreplicas = 3\nready = { port = 8000 }\n"),
          HasSubstr(R"(env.TITLE = "a \"b\"")"), HasSubstr("replicas = 2  # GUESS"),
          HasSubstr("# GUESS: proxy is left out")));
}

TEST_F(NewApp, AProcfileAndItsVariablesAreEnough) {
  file("Procfile", "release: ./migrate\r\nweb: node server.js\r\n");
  file(".env", "REDIS_URL=redis://localhost\n");
  EXPECT_THAT(draft(),
              AllOf(HasSubstr("redis = \"redis\"  # GUESS: REDIS_URL"),
                    HasSubstr("prepare = \"./migrate\""), HasSubstr("port = 8000 }  # GUESS")));
}

TEST_F(NewApp, NeverReplacesAFileAndNamesTheLineOfBadYaml) {
  file("compose.yml", "services:\n  web: [\n");
  EXPECT_THAT(lockstep_with({"new", "app", path("")}).err, HasSubstr("compose.yml:3"));
  file("lockstep.toml", "mine");
  EXPECT_EQ(lockstep_with({"new", "app", path("")}).code, ExitCode::bad_file);
  EXPECT_EQ(content(path("lockstep.toml")), "mine");
}

}  // namespace
}  // namespace lockstep
