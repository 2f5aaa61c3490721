// The drafts of `lockstep init`.
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class InitDraft : public ScratchFolder {
 protected:
  std::string draft() const {
    const Ran ran = lockstep_with({"init", "--ci", "none", path("")});
    EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
    std::string text = content(path("lockstep.toml"));
    const auto loaded = deployment::load_deployment({text, path("")});
    EXPECT_TRUE(loaded) << loaded.error().text << "\n" << text;
    return text;
  }
};

TEST_F(InitDraft, AComposeFileIsReferredToAndNoValueOfItIsCopied) {
  std::filesystem::create_directories(path("api"));
  file("api/Dockerfile", "FROM python:3\nEXPOSE 8000\nCMD [\"gunicorn\", \"shop:app\"]\n");
  file("Procfile", "release: ./migrate\n");
  file(".env", "TOKEN=TOKEN-4711\n");
  file("compose.yaml", R"(
services:
  api: {build: ./api, environment: ["TOKEN=${TOKEN:?}", "URL=postgres://db/shop"], restart: always}
  db: {image: "postgres:15"}
  proxy: {image: nginx, command: [nginx]}
)");
  EXPECT_THAT(draft(),
              AllOf(HasSubstr(R"(compose = { files = "compose.yaml", without = "proxy" })"),
                    HasSubstr("db = \"postgres\"  # GUESS"),
                    HasSubstr("[nodes.api]\nimage = false  # GUESS"),
                    HasSubstr("docker compose -f compose.yaml build api"),
                    HasSubstr("command = \"gunicorn shop:app\""), HasSubstr("port = 8000"),
                    HasSubstr("prepare = \"./migrate\""), HasSubstr("api are ignored: restart."),
                    testing::Not(HasSubstr("TOKEN-4711"))));
}

TEST_F(InitDraft, NamesTheOtherComposeFilesAndTakesOneOfThem) {
  file("compose.yaml", "services: {web: {build: ., command: one}}");
  file("compose.test.yaml", "services: {api: {build: ., command: two}}");
  EXPECT_THAT(draft(), HasSubstr("pass it to `lockstep init`: compose.test.yaml."));
  std::filesystem::remove(path("lockstep.toml"));
  lockstep_with({"init", "--ci", "none", path("compose.test.yaml")});
  EXPECT_THAT(content(path("lockstep.toml")), HasSubstr("[nodes.api]"));
}

TEST_F(InitDraft, AProcfileAndItsVariablesAreEnough) {
  file("Procfile", "release: ./migrate\r\nweb: node server.js\r\n");
  file(".env", "REDIS_URL=redis://localhost\n");
  EXPECT_THAT(draft(),
              AllOf(HasSubstr("redis = \"redis\"  # GUESS: REDIS_URL"),
                    HasSubstr("prepare = \"./migrate\""), HasSubstr("port = 8000 }  # GUESS")));
}

TEST_F(InitDraft, TheSourceCodeRevealsServicesAndTheirVariables) {
  file("shop.py", R"(import psycopg2
# import pymongo
cache = connect(os.environ["REDIS_URL"])
db = connect(os.environ.get('DATABASE_URL'), os.getenv("PAYMENT_URL")))");
  EXPECT_THAT(draft(), AllOf(HasSubstr("postgres = \"postgres\"  # GUESS"),
                             HasSubstr("redis = \"redis\"  # GUESS: the code reads REDIS_URL"),
                             HasSubstr("env.DATABASE_URL = \"postgresql://"),
                             HasSubstr("env.REDIS_URL = \"redis://"),
                             testing::Not(HasSubstr("mongo")), testing::Not(HasSubstr("PAYMENT"))));
}

TEST_F(InitDraft, TheSourceCodeOverridesNoSettingAndInstalledPackagesAreNoPartOfIt) {
  std::filesystem::create_directories(path("node_modules/orm"));
  file("node_modules/orm/index.js", "require('mongodb')");
  file("package.json", R"({"dependencies": {"mysql2": "3", "ioredis": "5"}})");
  file("server.js", "connect(process.env.DATABASE_URL)");
  file(".env", "DATABASE_URL=postgres://localhost/shop\n");
  EXPECT_THAT(draft(),
              AllOf(HasSubstr("redis = \"redis\""), testing::Not(HasSubstr("mongo")),
                    testing::Not(HasSubstr("mysql")), testing::Not(HasSubstr("env.DATABASE_URL"))));
}

TEST_F(InitDraft, NeverReplacesAFileAndNamesTheLineOfBadYaml) {
  file("compose.yml", "services:\n  web: [\n");
  EXPECT_THAT(lockstep_with({"init", "--ci", "none", path("")}).err, HasSubstr("compose.yml:3"));
  file("lockstep.toml", "mine");
  EXPECT_EQ(lockstep_with({"init", "--ci", "none", path("")}).code, ExitCode::bad_file);
  EXPECT_EQ(content(path("lockstep.toml")), "mine");
}

}  // namespace
}  // namespace lockstep
