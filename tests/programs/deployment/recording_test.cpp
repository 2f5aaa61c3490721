// HAR files, the links between recorded requests, and their secrets. No test runs a program.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "formats/text/base64.hpp"
#include "formats/text/gzip.hpp"
#include "programs/deployment/config/openapi.hpp"
#include "programs/deployment/recorded/har_file.hpp"
#include "programs/deployment/recorded/hidden_values.hpp"
#include "programs/deployment/recorded/linking.hpp"
#include "programs/deployment/recorded/shared_objects.hpp"
#include "programs/deployment/recorded/suite_watch.hpp"
#include "programs/deployment/text.hpp"
#include "tests/programs/deployment/har_entries.hpp"
#include "tests/programs/deployment/saved_requests.hpp"

namespace lockstep::deployment {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const Variables form_type{{"content-type", "application/x-www-form-urlencoded"}};
const Variables page_type{{"content-type", "text/html"}};

/// `line` is "POST /orders BODY".
Exchange exchange(const std::string& line, const std::string& response = "",
                  const Variables& sent = {}, const Variables& received = {}) {
  const auto [method, rest] = split_once(line, ' ');
  const auto [target, body] = split_once(rest, ' ');
  return {"app",
          {method, target, 0, sent, body},
          {.status = 200, .headers = received, .body = response}};
}

/// The link's value in the response of another run.
std::string value_of(const ResponseLink& link, const std::string& body,
                     const Variables& headers = {}) {
  return HttpSelector::parse(link.selector)
      ->find_in({.status = 200, .headers = headers, .body = body})
      .value_or("none");
}

TEST(Linking, AShortIdIsLinkedToTheThingThatItsNameMeans) {
  const RecordedRequests requests = linked_requests(
      {exchange("POST /categories {}", R"({"id": 5})"),
       exchange("POST /feeds {}", R"({"feed_id": 5})"), exchange("POST /users {}", R"({"id": 5})"),
       exchange(R"(PUT /feeds/5 {"category": {"id": 5}, "count": 5, "userIds": [5]})")});
  EXPECT_EQ(requests[3].target, "/feeds/{link.1}");
  EXPECT_EQ(requests[3].body,
            R"({"category": {"id": {link.2}}, "count": 5, "userIds": [{link.3}]})");
  EXPECT_THAT(requests[3].links,
              ElementsAre(ResponseLink{2, "json:feed_id", "5"}, ResponseLink{1, "json:id", "5"},
                          ResponseLink{3, "json:id", "5"}));
}

TEST(Linking, AnIdOfThePreparedDataIsNotLinkedToAnEqualNumber) {
  EXPECT_THAT(
      linked_requests({exchange("POST /users {}", R"({"id": 1})"),
                       exchange("POST /concerts/1/tickets", R"({"seat": 1, "concert_id": 1})"),
                       exchange("POST /concerts/1/tickets")})[2]
          .links,
      IsEmpty());
}

TEST(Linking, TheResultOfAProcedureIsAnIdButThePartOfAVersionIsNone) {
  const RecordedRequests requests = linked_requests(
      {exchange(R"(POST /rpc {"rpc": "2.0", "method": "createTask"})", R"({"id": 2, "result": 2})"),
       exchange(R"(POST /rpc {"rpc": "2.0", "params": {"task_id": 2, "url": "/tasks/2"}})")});
  EXPECT_EQ(requests[1].body,
            R"({"rpc": "2.0", "params": {"task_id": {link.1}, "url": "/tasks/{link.1}"}})");
  EXPECT_EQ(requests[1].links.at(0).selector, "json:result");
}

TEST(Linking, AfterAResetAnIdBelongsToTheLatestObject) {
  const Exchange creation = exchange("POST /notes {}", R"({"data": {"id": 1}})");
  const RecordedRequests requests = linked_requests(
      {creation, creation, exchange("GET /notes", R"([{"id": 1}])"), exchange("DELETE /notes/1")});
  EXPECT_THAT(requests[3].links, ElementsAre(ResponseLink{2, "json:data.id", "1"}));
}

TEST(Linking, AValueThatTheClientChoseStaysAsItIs) {
  const RecordedRequests requests = linked_requests(
      {exchange(R"(POST /users {"name": "user_83749"})"),
       exchange("GET /users", R"(["user_83749"])"), exchange("DELETE /users/user_83749")});
  EXPECT_EQ(requests[2].target, "/users/user_83749");
}

TEST(Linking, ATokenIsFoundAgainInAFormAScriptAHeaderAndARedirect) {
  const auto page = [](const std::string& form, const std::string& script) {
    return fmt::format("<input value='{}' name='csrf'><script>init(\"{}\")</script>", form, script);
  };
  const RecordedRequests requests = linked_requests(
      {exchange("GET /", page("a1&#43;b2/c3d4==", "Script1234"), {}, {{"etag", "\"3\""}}),
       exchange("GET /go", "", {}, {{"location", "https://client.example/back?code=Code-5678"}}),
       exchange("PUT /x csrf=a1%2Bb2%2Fc3d4%3D%3D&code=Code-5678", "",
                {form_type[0], {"authorization", "Bearer Script1234"}, {"if-match", "\"3\""}})});
  const std::vector<ResponseLink>& links = requests[2].links;
  ASSERT_EQ(links.size(), 4U);
  EXPECT_EQ(requests[2].body, "csrf={link.3}&code={link.4}");
  EXPECT_EQ(value_of(links[0], page("longer than before", "new")), "new");
  EXPECT_EQ(value_of(links[1], "", {{"etag", "\"4\""}}), "\"4\"");
  EXPECT_EQ(value_of(links[2], page("x&#x2B;y", "")), "x+y");
  EXPECT_EQ(value_of(links[3], "", {{"location", "/back?state=1&code=a%20b"}}), "a b");
}

TEST(Linking, AnIdInAPagesLinkIsFoundAgainInAShorterPage) {
  const RecordedRequests requests = linked_requests(
      {exchange("GET /posts", R"(<a href="/posts/3/edit"><a href="/posts/7/edit">)"),
       exchange("POST /posts/7/delete")});
  EXPECT_EQ(value_of(requests[1].links.at(0), R"(<a href="/posts/12/edit">)"), "12");
}

TEST(Linking, RequestsWithTheSameCookiesBelongToOneVisitor) {
  const RecordedRequests requests = linked_requests(
      {exchange("POST /login", "", {}, {{"set-cookie", "s=ann%3D12345; Path=/"}}),
       exchange("POST /login", "", {}, {{"set-cookie", "s=bob"}}),
       exchange("POST /a", "",
                {{"cookie", "s=ann%3D12345; theme=dark"}, {"x-xsrf", "ann=12345"}})});
  EXPECT_EQ(requests[2].visitor, requests[0].visitor);
  EXPECT_NE(requests[2].visitor, requests[1].visitor);
  EXPECT_EQ(requests[2].headers, (Variables{{"x-xsrf", "{link.1}"}, {"cookie", "theme=dark"}}));
  EXPECT_THAT(requests[2].links, ElementsAre(ResponseLink{0, "s"}));
}

TEST(Linking, AVisitWithoutCookiesAndPagesStillGetsItsFormsToken) {
  const Variables browser{{"user-agent", "Mozilla/5.0"}, form_type[0]};
  const RecordedRequests requests =
      linked_requests({exchange("GET /form", "", browser, page_type),
                       exchange("POST /form _token=abcdefghij0123456789", "", browser)});
  EXPECT_EQ(requests[0].visitor, requests[1].visitor);
  EXPECT_EQ(value_of(requests[1].links.at(0), "<input name=_token value=new>"), "new");
}

TEST(Linking, AnEndpointIsNamedWithoutItsIdsAndWithItsGraphQlField) {
  const RecordedRequests requests = linked_requests(
      {exchange("PUT /v1/a/12/b/0b9f3c1e-aaaa/c/mozilla?x=1"),
       exchange(R"(POST /graphql {"query": "mutation X($a: ID) {\n addItem(a: $a) { id } }"})")});
  EXPECT_EQ(endpoint_of(requests[0], {"mozilla"}), "PUT /v1/a/{id}/b/{id}/c/{id}");
  EXPECT_EQ(endpoint_of(requests[1]), "POST /graphql addItem");
}

TEST(RecordedText, HasNoSecretOfAVisitInAnyEncoding) {
  RecordedRequests requests = linked_requests(
      {exchange("POST /login?api_key=Key4711Key user=ann&password=p%40ss+word", "",
                {form_type[0], {"cookie", "sid=OldSession"}, {"x-auth", "letters"}}),
       exchange(R"(POST /reset/0123456789abcdef0123 {"pin": 9876, "note": "see Key4711Key."})", "",
                {{"authorization", "Basic " + base64("ann:hunter")},
                 {"referer", "http://localhost/reset/0123456789abcdef0123?api_key=Key4711Key"}})});
  const Variables secrets = secrets_of_visit(requests);
  hide_known_secrets(requests, secrets);
  const std::string text = saved_text({requests});
  for (const char* secret :
       {"Key4711", "p%40ss", "OldSession", "letters", "0123456789abcdef", "9876", "hunter"})
    EXPECT_THAT(text, Not(HasSubstr(secret)));
  EXPECT_EQ(requests[0].body, "user=ann&password={hidden:HAR_PASSWORD}");
  EXPECT_EQ(*value_in(secrets, "HAR_PASSWORD"), "p@ss word");
  EXPECT_EQ(hidden_names_in(requests).size(), secrets.size());
}

TEST(SharedObjects, TheRequestOfAnotherTestGetsTheFirstTestsUserAndObject) {
  const auto login = [](const std::string& user) {
    return Variables{{"authorization", "Basic " + base64(user + ":pw")}};
  };
  RecordedRequests requests =
      linked_requests({exchange(R"(POST /users {"name": "ann"})"),
                       exchange("POST /feeds", R"({"id": 1})", login("ann")),
                       exchange("PUT /feeds/1/refresh", "", login("ann")),
                       exchange(R"(POST /users {"name": "bob"})"),
                       exchange("POST /feeds", R"({"id": 2})", login("bob")),
                       exchange(R"(PUT /feeds/2 {"title": "x"})", "", login("bob"))});
  requests[2].needs = {1, 2};
  requests[5].needs = {4, 5};
  SharedObjects shared(requests, {"user", "feed", "refresh", "user", "feed", "edit"});
  const RecordedRequest refresh = shared.at(shared.add_copy(3));
  const RecordedRequest edit = shared.at(shared.add_copy(6));
  EXPECT_EQ(edit.needs, refresh.needs);
  EXPECT_EQ(edit.links.at(0).source, refresh.links.at(0).source);
  EXPECT_EQ(edit.headers, (Variables{{"authorization", "Basic ann:pw"}}));
  EXPECT_EQ(shared.at(shared.add_variants(edit.number).at(0)).body, R"({"title": "xb"})");
}

TEST(SharedObjects, TwoObjectsOfOneKindStayTwo) {
  RecordedRequests requests = linked_requests(
      {exchange("POST /accounts", R"({"id": 1})"), exchange("POST /accounts", R"({"id": 2})"),
       exchange(R"(POST /accounts/1/transfers {"to_account": 2})")});
  requests[2].needs = {1, 2};
  SharedObjects shared(requests, {"account", "account", "transfer"});
  const RecordedRequest transfer = shared.at(shared.add_copy(3));
  EXPECT_NE(transfer.links.at(0).source, transfer.links.at(1).source);
}

TEST(HarFile, ReadsTheFormsThatBrowsersAndProxiesWrite) {
  nlohmann::json late = har_entry("POST", "http://localhost:8000/a");
  late["startedDateTime"] = "2024-05-06T07:08:10Z";
  late["request"]["postData"] = {{"mimeType", "application/x-www-form-urlencoded"},
                                 {"params", {{{"name", "a b"}, {"value", "1&2"}}}}};
  nlohmann::json early = har_entry("GET", "http://localhost:8000");
  early["startedDateTime"] = "2024-05-06T07:08:09Z";
  early["request"]["headers"] = {{{"name", ":authority"}, {"value", "x"}}};
  early["response"]["headers"] = {{{"name", "Set-Cookie"}, {"value", "a=1\nb=2"}}};
  early["response"]["content"] = {{"encoding", "base64"}, {"text", base64("<p>")}};
  const Exchanges exchanges = visit_of({late, early})->exchanges;
  EXPECT_EQ(exchanges.at(0).request.target, "/");
  EXPECT_EQ(exchanges[0].request.headers, (Variables{{"host", "localhost:8000"}}));
  EXPECT_EQ(exchanges[0].response.headers,
            (Variables{{"set-cookie", "a=1"}, {"set-cookie", "b=2"}}));
  EXPECT_EQ(exchanges[0].response.body, "<p>");
  EXPECT_EQ(exchanges.at(1).request.body, "a%20b=1%262");
}

TEST(HarFile, MayBeCompressedOrInUtf16) {
  const std::string text =
      nlohmann::json{{"log", {{"entries", {har_entry("POST", "http://a/b")}}}}}.dump();
  std::string wide = "\xff\xfe";
  for (const char c : text) wide += {c, '\0'};
  for (const std::string& bytes : {gzipped(text), wide, "\xef\xbb\xbf" + text})
    EXPECT_TRUE(visit_in(bytes, "/absent", "", 8000));
}

TEST(HarFile, ThatIsBrokenOrTooLongGetsAnErrorWithoutItsContent) {
  const auto error_of = [](const std::string& bytes) {
    return visit_in(bytes, "/absent", "", 8000).error();
  };
  EXPECT_EQ(error_of("").text, "it is empty");
  EXPECT_EQ(error_of(R"({"log": {"entries": [{"token": "abc)").text, "it ends too early");
  EXPECT_EQ(error_of("{\n  \"log\": secret}").at, (Place{2, 10}));
  EXPECT_EQ(error_of("[]").text, "it has no list log.entries");
  EXPECT_EQ(error_of(R"({"log": {"entries": [7]}})").text, "its entry 1 has no method or no URL");
  EXPECT_EQ(error_of("PK\x03\x04").text, "it is a ZIP archive");
  EXPECT_THAT(visit_of(std::vector(most_recorded_requests + 1, har_entry("POST", "http://a/")))
                  .error()
                  .text,
              HasSubstr("the limit is 5000"));
}

TEST(Selectors, TakeAPartOfAHeaderOrOfARedirect) {
  const Variables headers{{"location", "http://a.example/carts/7?code=x%2By#state=z"}};
  EXPECT_EQ(value_of({1, "query:code"}, "", headers), "x+y");
  EXPECT_EQ(value_of({1, "query:state"}, "", headers), "z");
  EXPECT_EQ(value_of({1, "path:2"}, "", headers), "7");
  EXPECT_EQ(value_of({1, "header:Location://([^/]+)"}, "", headers), "a.example");
  EXPECT_FALSE(HttpSelector::parse("header:Location:no group"));
}

TEST(OpenApi, AnOperationServesItsPathBelowEachServer) {
  const ApiOperation operation{"PUT", "/feeds/{feedId}", {"", "/v1"}};
  EXPECT_TRUE(operation.serves("PUT /v1/feeds/{id}"));
  EXPECT_TRUE(operation.serves("PUT /feeds/7/?x=1"));
  EXPECT_FALSE(operation.serves("GET /feeds/7"));
  EXPECT_FALSE(operation.serves("PUT /feeds/7/refresh"));
}

TEST(SuiteOutput, NamesTheFailedTests) {
  EXPECT_THAT(failures_in({.lines = {"=== RUN TestA", "--- FAIL: TestA (0.1s)", "FAIL"},
                           .errors = {"FAILED test.py::test_b"}}),
              ElementsAre("FAIL: TestA (0.1s)", "FAILED test.py::test_b"));
}

}  // namespace
}  // namespace lockstep::deployment
