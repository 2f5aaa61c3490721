// Loads with steps, IDs and retries, the stubs of third parties, the dry run, and secrets.
#include <fmt/core.h>

#include "programs/deployment/config/secrets.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class Traffic : public Deployments {
 protected:
  /// Each request calls `handle(request, body)`, which returns a status, a body and headers.
  std::string serve(const std::string& services, const std::string& handler,
                    const std::string& more) const {
    return deploy(services, R"py(
import http.client, http.server, json, os, urllib.parse
def charge(order, headers={}):
    api = http.client.HTTPConnection("payments", timeout=5)
    api.request("POST", "/charges", json.dumps({"order": order}), headers)
    response = api.getresponse()
    return response.status, response.read().decode(), {}
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        status, text, headers = handle(self, body)
        self.send_response(status)
        for name, value in headers.items(): self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text.encode())
    do_GET = do_POST
)py" + handler + "\nhttp.server.HTTPServer((\"\", 8000), Handler).serve_forever()\n",
                  "ready = { port = 8000 }\n" + more);
  }
};

const std::string payments =
    R"(payments = { kind = "http", idempotency_header = "Idempotency-Key" })";
const std::string charged_once =
    "[[invariant]]\nname = \"once\"\ncalls = \"POST /charges\"\nitem = \"json:order\"\neach = "
    "\"exactly once\"\n";

TEST_F(Traffic, ASenderLogsInKeepsItsCookieAndUsesWhatItHasCaptured) {
  const std::string app = serve(payments, R"py(
def handle(request, body):
    if request.path == "/form": return 200, "x" * 9000 + '<input name="csrf" value="a+b &c">', {}
    if request.path == "/login":
        if urllib.parse.parse_qs(body).get("csrf") != ["a+b &c"]: return 403, "", {}
        return 302, "", {"Set-Cookie": "session=1; Path=/", "Location": "/home"}
    if request.headers["Cookie"] != "session=1": return 401, "", {}
    if request.path == "/home": return 200, json.dumps({"user": {"tokens": ['say "hi"']}}), {}
    if request.headers["X-Token"] != 'say "hi"': return 403, "", {}
    if request.path == "/carts":
        return 201, "", {"Location": f"http://shop/carts/{json.loads(body)['n']}"}
    return charge(request.path.split("/")[2]) if json.loads(body) == ['say "hi"'] else (400, "", {})
)py",
                                R"toml([[load]]
headers = { X-Token = "{token}" }
setup = [{ get = "/form", capture.csrf = 'regex:name="csrf" value="([^"]+)"' },
         { post = "/login", body = "csrf={csrf}", capture.token = "json:user.tokens.0" }]
steps = [{ post = "/carts", body = '{"n": {n}}', capture.cart = "header:Location" },
         { post = "{cart}/pay", body = '["{token}"]' }]
)toml" + charged_once);
  EXPECT_THAT(
      said_by({"test", app, "--dry-run"}),
      AllOf(StartsWith("Dry run: the programs ran"), HasSubstr("succeeded, 0 failed, 0 unknown"),
            HasSubstr("3 x POST /login -> 302"), HasSubstr("payments-1: POST /charges -> 200"),
            HasSubstr("\"once\" holds"), HasSubstr("Full test at least")));
}

TEST_F(Traffic, SLOW_ADryRunWithoutAnInvariantAnnouncesTheComparisonWithSerialOrders) {
  const std::string app = serve(payments, "def handle(request, body): return charge('one')",
                                "[[load]]\npost = \"/\"\n");
  EXPECT_THAT(said_by({"test", app, "--dry-run"}),
              AllOf(StartsWith("Dry run: the programs ran"),
                    HasSubstr("are compared with their serial orders")));
}

TEST_F(Traffic, SLOW_ASetupThatNeverSucceedsIsUnknownAndPointsToTheDryRun) {
  const std::string app = serve(
      payments, "def handle(request, body): return 200, '{}', {}",
      "[[load]]\npost = \"/\"\nsetup = { post = \"/login\", capture.token = \"json:token\" }\n" +
          charged_once);
  EXPECT_THAT(tested(app), AllOf(StartsWith("UNKNOWN"),
                                 HasSubstr("POST /login got \"200 OK, without json:token\""),
                                 HasSubstr("add --dry-run")));
  EXPECT_EQ(run_json({"test", app, "--dry-run"}).at("status"), "unknown");
}

TEST_F(Traffic, SLOW_ADryRunShowsWhyAProgramExitedOnceAndNamesTheMissingVariable) {
  const std::string app = serve(payments, "import os\nos.getenv('URL')\nos.environ['API_URL']",
                                "[[load]]\npost = \"/\"\n" + charged_once);
  const nlohmann::json result = run_json({"test", app, "--dry-run"});
  EXPECT_THAT(result.at("errors").get<std::vector<std::string>>(),
              testing::Contains(HasSubstr("KeyError: 'API_URL'")).Times(1));
  EXPECT_THAT(result.at("warnings").get<std::vector<std::string>>(),
              testing::ElementsAre(HasSubstr("Add env.API_URL = ")));
}

TEST_F(Traffic, SLOW_IdsFromASmallPoolMakeRequestsCollide) {
  const auto result_with = [&](const std::string& keys) {
    return said_by(
        {"run", serve(payments, "def handle(request, body): return charge(request.path[1:])",
                      "[[load]]\n" + keys + charged_once)});
  };
  EXPECT_THAT(result_with("post = \"/{n}\"\n"), StartsWith("PASS"));
  EXPECT_THAT(result_with("post = \"/{id}\"\nids = [\"ann\", \"bob\"]\n"),
              testing::ContainsRegex("^(BUG|RISK).*(ann|bob) occurs"));
}

TEST_F(Traffic, SLOW_ARetriedRequestChargesTwiceUnlessItsKeyReachesTheProvider) {
  const auto result_with = [&](const std::string& headers) {
    return run_json(
        {"test",
         serve(payments,
               "def handle(request, body): return charge(request.path[1:], " + headers + ")",
               "[[load]]\npost = \"/{n}\"\nheaders.Idempotency-Key = \"{uuid}\"\nretries = 3\n" +
                   charged_once),
         "--runs", "1"});
  };
  const nlohmann::json finding = result_with("{}").at("findings").at(0);
  EXPECT_EQ(finding.at("anomaly"), "repeated-side-effect");
  EXPECT_THAT(finding.at("fix").dump(), HasSubstr("idempotency key"));
  EXPECT_EQ(result_with("{'Idempotency-Key': request.headers['Idempotency-Key']}").at("status"),
            "pass");
}

TEST_F(Traffic, SLOW_AStubAnswersAsConfiguredAndCountsOnlyCallsThatSucceeded) {
  const auto result_with = [&](const std::string& route, const std::string& count) {
    return said_by({"run", serve("payments = { kind = \"http\", routes = [" + route + "] }",
                                 "def handle(request, body): return (200 if charge(1)[:2] in "
                                 "[(402, '{}'), (201, 'ch_1')] else 400), '', {}",
                                 "[[load]]\npost = \"/\"\nrequests = 1\n[[invariant]]\ncalls = "
                                 "\"POST /ch*\"\nequals = " +
                                     count)});
  };
  EXPECT_THAT(result_with(R"({ post = "/charges", status = 201, body = "ch_{n}" })", "1"),
              StartsWith("PASS"));
  EXPECT_THAT(result_with(R"({ post = "/*", status = 402 })", "0"), StartsWith("PASS"));
  EXPECT_THAT(result_with(R"({ post = "/*", status = 402 })", "1"),
              testing::ContainsRegex("^(BUG|RISK) "));
}

TEST_F(Traffic, SLOW_NoFileOrOutputHasASecretAndTheSavedRunStillRepeats) {
  file("app/.env", "FILE_KEY=HUSH-file\n");
  const std::string app = serve("cache = \"redis\"\n" + payments, R"py(
import redis
def handle(request, body):
    print(dict(os.environ), request.headers["Authorization"], body)
    redis.Redis.from_url(os.environ["REDIS_URL"]).set("last", os.environ["MAIL_TOKEN"])
    if request.headers["Authorization"] != "Bearer HUSH-header": return 401, "", {}
    return charge(os.environ["FILE_KEY"])
)py",
                                R"toml(env_file = ".env"
env = { "é" = "é", MAIL_TOKEN = 'HUSH-mail', REDIS_URL = "redis://:HUSH%2Durl@cache" }
[[load]]
post = "/?api_key=HUSH-query"
interval = "1s"
headers.Authorization = "Bearer HUSH-header"
body = '{"password": "HUSH-body", "key": "#1"}'  # env.OLD_TOKEN = "HUSH-comment"
[[invariant]]
command = "true --token HUSH-check"
)toml" + charged_once);
  const std::string printed =
      said_by({"test", app, "--runs", "1", "--set", "env=EXTRA_SECRET=HUSH-set", "-o", path("out"),
               "--export", "markdown", "--export", "sarif"});
  EXPECT_THAT(printed, AllOf(StartsWith("BUG"), Not(HasSubstr("HUSH"))));
  const std::string saved = path("out/finding.data-damage.toml");
  EXPECT_THAT(said_by({"run", saved, "-v", "-o", path("out/run")}), Not(HasSubstr("HUSH")));
  for (const auto& entry : std::filesystem::recursive_directory_iterator(path("out"))) {
    EXPECT_TRUE(entry.is_directory() || content(entry.path()).find("HUSH") == std::string::npos)
        << entry.path();
  }
  // Another process has to take the secrets from the file, and from its environment.
  const std::string command = fmt::format("EXTRA_SECRET=HUSH-set '{}' replay '{}' >'{}'",
                                          LOCKSTEP_PROGRAM, path("out/run"), path("replay"));
  EXPECT_NE(std::system(command.c_str()), -1);
  EXPECT_THAT(content(path("replay")), StartsWith("reproduced"));
}

TEST(Secrets, OnlyValuesThatMayBeSecretAreHiddenInACommand) {
  const deployment::Variables commands{
      {"run --password abc --port 1", "run --password {hidden:password} --port 1"},
      {"A=1 API_KEY='a b' run", "A=1 API_KEY='{hidden:API_KEY}' run"},
      {"curl -H 'X-Api-Key: abc' http://a:b@c/",
       "curl -H 'X-Api-Key: {hidden:X-Api-Key}' http://a:{hidden:URL_PASSWORD}@c/"},
      {"mysql -u root -pabc", "mysql -u root -p{hidden:CLIENT_PASSWORD}"},
      {"run amqp://a:b?c@d", "run amqp://a:{hidden:URL_PASSWORD}@d"},
      {"user[password]=abc", "user[password]={hidden:password}"},
      {"password = abc", "password = {hidden:password}"},
      {"run ann:pw@tcp(db)/shop", "run ann:{hidden:URL_PASSWORD}@tcp(db)/shop"}};
  for (const auto& [command, hidden] : commands) {
    EXPECT_EQ(deployment::without_secrets(command), hidden);
    EXPECT_EQ(deployment::without_secrets(hidden), hidden);
  }
  for (const char* command : {"run --token $TOKEN", "AUTH=true KEY_TTL=30 run",
                              "curl http://a:80/b@c?key={n}", "psql postgres://ann@db"})
    EXPECT_EQ(deployment::without_secrets(std::string(command)), command);
}

}  // namespace
}  // namespace lockstep
