// The services "pgbouncer", "dynamodb" and "s3", and the errors of a service that does not start.
#include <gmock/gmock.h>

#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class NamedServices : public Deployments {
 protected:
  void SetUp() override {
    Deployments::SetUp();
    if (IsSkipped()) return;
    LOCKSTEP_NEEDS_A_DISK();
  }

  /// A deployment whose program holds a lock only if the script succeeds. `more` continues [app].
  std::string checking(const std::string& services, const std::string& script,
                       const std::string& more = {}) const {
    file("app/check.sh", "set -e\n" + script + R"(
echo '{"holds": "job"}'; sleep 0.1; echo '{"releases": "job"}'; sleep 999)");
    return file("app/lockstep.toml", "duration = \"3s\"\n[services]\n" + services +
                                         "\n[app]\ncommand = \"sh check.sh\"\n" + more);
  }
};

TEST_F(NamedServices, AUrlForLocalhostLeadsThroughPgbouncerToItsDatabase) {
  if (!deployment::is_installed("pgbouncer")) GTEST_SKIP() << "--real installs pgbouncer";
  file("app/schema.sql", "CREATE TABLE jobs (id int)");
  const std::string deployment =
      checking(R"(db = { kind = "pgbouncer", init = ["schema.sql"] })",
               R"sh(
backend() { psql "$DATABASE_URL" -Atc 'SELECT pg_backend_pid(), count(*) FROM jobs'; }
first=$(backend)
[ "$first" = "$(backend)" ])sh",
               R"(env.DATABASE_URL = "postgres://ann:x@localhost/shop")");
  EXPECT_THAT(said_by({"run", deployment}), StartsWith("PASS"));
}

TEST_F(NamedServices, SLOW_AnSdkFindsPreparedDataInDynamodbAndS3) {
  if (!deployment::is_installed("moto_server")) GTEST_SKIP() << "needs moto";
  file("app/sdk.py", R"(import boto3, sys
s3, tables = boto3.client("s3"), boto3.client("dynamodb")
if sys.argv[1:]:
    s3.put_object(Bucket="state", Key="a", Body=b"1", IfNoneMatch="*")
    tables.create_table(TableName="locks", BillingMode="PAY_PER_REQUEST",
                        KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
                        AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "S"}])
assert s3.get_object(Bucket="state", Key="a")["Body"].read() == b"1"
assert tables.list_tables()["TableNames"] == ["locks"]
)");
  const std::string run = "$(dirname $(command -v moto_server))/python3 sdk.py";
  const std::string deployment =
      checking("db = \"dynamodb\"\nfiles = { kind = \"s3\", args = [\"state\"] }", run,
               "prepare = \"" + run + " create\"");
  EXPECT_THAT(said_by({"run", deployment}), StartsWith("PASS"));
}

TEST_F(NamedServices, ASingleServerHasNoSize) {
  EXPECT_THAT(said_by({"run", checking("db = \"dynamodb:3\"", "")}),
              HasSubstr("dynamodb is a single server"));
}

TEST_F(NamedServices, AnUnprivilegedOneStartsInTheDirectoryThatItNames) {
  const std::string service = R"(own = { command = "pwd; sleep 999", unprivileged = true, )"
                              R"(directory = "/usr/share", ready.says = "/usr/share" })";
  EXPECT_THAT(said_by({"run", checking(service, "")}), StartsWith("PASS"));
}

TEST_F(NamedServices, AFailedPreparationQuotesTheCauseAndSavesTheLogs) {
  const std::string deployment =
      checking(R"(own = { command = "echo hi; echo ERROR no file; echo FATAL stop; exit 1", )"
               R"(prepare = "true", ready.port = 1 })",
               "");
  EXPECT_THAT(said_by({"test", deployment, "--dry-run", "-o", path("out")}),
              HasSubstr("ERROR no file | FATAL stop"));
  EXPECT_THAT(content(path("out/node.own-1.log")), HasSubstr("hi\n"));
}

}  // namespace
}  // namespace lockstep
