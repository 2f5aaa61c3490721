// The forms in which an application says where its servers are, and the files that fill them.
#include <fmt/core.h>

#include "formats/text/gzip.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

deployment::Access access_with(const std::string& variables, const std::string& service = "db") {
  const std::string text =
      "services = { db = \"postgres\", cache = \"redis\" }\n[app]\ncommand = \"true\"\nenv = { " +
      variables + " }";
  return deployment::load_deployment({text, "/"}).value()->find(service)->access;
}

TEST(ConnectionSettings, EachFormGivesTheHostUserAndDatabase) {
  const char* const spring =
      R"(SPRING_DATASOURCE_URL = "jdbc:postgresql://pg.internal:5433/shop", )"
      R"(SPRING_DATASOURCE_USERNAME = "ann")";
  for (const char* variables :
       {R"(U = "jdbc:postgresql://pg.internal:5433/shop?user=ann&password=x")",
        R"(DSN = "host=pg.internal port=5433 dbname=shop user='ann'")",
        R"(C = "Host=pg.internal;Port=5433;Database=shop;Username=ann")",
        R"(DB_DSN = "pgsql:host=pg.internal;port=5433;dbname=shop", DB_USER = "ann")",
        R"(PGHOST = "pg.internal", PGPORT = 5433, PGUSER = "ann", PGDATABASE = "shop")",
        R"(DB_HOST = "pg.internal", DB_PORT = 5433, DB_USERNAME = "ann", DB_NAME = "shop")",
        R"(A__db__HOST = "pg.internal:5433", A__db__USER = "ann", A__db__NAME = "shop")", spring}) {
    const deployment::Access access = access_with(variables);
    EXPECT_EQ(std::tie(access.user, access.database, access.port), std::tuple("ann", "shop", 5433))
        << variables;
    EXPECT_THAT(access.aliases, testing::ElementsAre("pg.internal")) << variables;
  }
}

TEST(ConnectionSettings, TheVariablesOfOtherServersChangeNothing) {
  const std::string others =
      R"(SMTP_HOST = "mail", SMTP_USER = "bob", SMTP_PORT = 25, APP_NAME = "x", )"
      R"(REDIS_SENTINEL_PORT = 26379, OPTIONS = "a=1 user=2")";
  const deployment::Access db = access_with(others);
  EXPECT_EQ(std::tie(db.user, db.database, db.port), std::tuple("postgres", "postgres", 5432));
  EXPECT_THAT(db.aliases, testing::IsEmpty());
  EXPECT_EQ(access_with(others, "cache").port, 6379);
}

class Connections : public Deployments {
 protected:
  ExitCode result_with(const std::string& init, const std::string& settings) const {
    const std::string app =
        deploy(fmt::format(R"(db = {{ kind = "postgres", init = {} }})", init), R"py(
import os, psycopg2
psycopg2.connect(os.environ.get("ANALYTICS_URL", os.environ["DATABASE_URL"])).close()
with psycopg2.connect(os.environ["DATABASE_URL"]) as db:
    db.cursor().execute("INSERT INTO visits VALUES (1)")
)py",
               settings + "\n[[invariant]]\nsql = \"SELECT count(*) FROM visits\"\nequals = 2\n");
    const Ran ran = lockstep_with({"run", app, "-d", "2s"});
    EXPECT_EQ(ran.code, ExitCode::met) << ran.out << ran.err;
    return ran.code;
  }
};

TEST_F(Connections, SLOW_AUnixSocketASecondDatabaseAndAnInitScriptWork) {
  file("app/init.sh", "psql -c 'CREATE TABLE visits (n int)'");
  EXPECT_EQ(result_with("\"init.sh\"",
                        "env.DATABASE_URL = \"postgresql:///shop?user=ann\"\nenv.ANALYTICS_URL = "
                        "\"postgresql://bob@db/analytics\""),
            ExitCode::met);
}

TEST_F(Connections, SLOW_ACompressedDumpGetsItsOwnersAndMayCreateItsDatabase) {
  file("app/dump.sql.gz",
       gzipped("CREATE DATABASE shop;\n\\connect shop\nCREATE TABLE public.visits (n integer);\n"
               "ALTER TABLE public.visits OWNER TO postgres;\nGRANT SELECT ON TABLE public.visits "
               "TO \"Read Only\";\n"));
  EXPECT_EQ(result_with("\"dump.sql.gz\"", "env.DATABASE_URL = \"postgresql://shop@db/shop\""),
            ExitCode::met);
}

}  // namespace
}  // namespace lockstep
