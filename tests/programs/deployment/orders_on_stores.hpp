#pragma once
// Runs serial orders of a small application, and shows the data that they changed.

#include <fmt/core.h>

#include "harness/directed/data_comparison.hpp"
#include "harness/directed/orders.hpp"
#include "tests/programs/deployment/deployments.hpp"
#include "tests/programs/deployment/web_server.hpp"

namespace lockstep {

class OrdersOnStores : public Deployments {
 protected:
  void start(const std::string& services, const std::string& handler, const std::string& url = "") {
    const std::string target = deploy(
        "cache = \"redis\"\n" + services, web_server(handler),
        "env.DATABASE_URL = \"" + url + "\"\nready.port = 8000\n[[load]]\npost = \"/{n}\"\n");
    scenario_ = deployment::scenario_of({content(target), path("app")}, "app");
    fill_defaults(scenario_);
    scenario_.duration = 5min;
  }

  /// `body` handles request `n` with the cursor `sql`.
  void start_with_postgres(const std::string& schema, const std::string& body) {
    file("app/schema.sql", schema);
    start(R"(db = { kind = "postgres", init = "schema.sql" })", R"py(
import psycopg2
db = psycopg2.connect(os.environ['DATABASE_URL']); db.autocommit = True
def handle(n):
  sql = db.cursor())py" + body,
          "postgres://app@db/app");
  }

  void start_with_mariadb(const std::string& schema, const std::string& body) {
    file("app/schema.sql", schema);
    start(R"(db = { kind = "mariadb", init = "schema.sql" })", R"py(
import pymysql
db = pymysql.connect(host='db', user='app', database='app', autocommit=True)
def handle(n):
  sql = db.cursor())py" + body,
          "mysql://app@db/app");
  }

  Scenario with_requests(const std::vector<std::size_t>& requests) const {
    Order order{.late_work = 0s};
    for (const std::size_t request : requests) order.units.push_back({"app-1", request, 1, 1});
    return with_order(scenario_, order);
  }

  /// Each item has a line, such as "seats + id=1".
  static std::string text_of_changes(const Outcome& outcome) {
    EXPECT_EQ(directed::unit_log_of(outcome).data_error, "");
    std::string text;
    for (const DataItem& item :
         directed::DataFilter().changes_in(directed::unit_log_of(outcome).data)) {
      text += "\n" + item.object + (item.count > 0 ? " +" : " -");
      for (const auto& [name, value] : item.fields) text += fmt::format(" {}={}", name, value);
    }
    return text;
  }

 private:
  Scenario scenario_;
};

}  // namespace lockstep
