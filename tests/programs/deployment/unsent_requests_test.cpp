// Each recorded request is sent with its own bytes, or else leaves a trace. No test runs a program.
#include "programs/deployment/recorded/unsent_requests.hpp"

#include <gmock/gmock.h>

#include "engine/recorded/recording_gaps.hpp"
#include "findings/ledger_gaps.hpp"
#include "formats/text/gzip.hpp"
#include "formats/text/unicode.hpp"
#include "formats/wording/plain.hpp"
#include "programs/deployment/load/content_coding.hpp"
#include "programs/deployment/load/cookie_jar.hpp"
#include "programs/deployment/text.hpp"
#include "tests/programs/deployment/har_entries.hpp"

namespace lockstep::deployment {
namespace {

using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using UnsentReason = UnsentRequest::Reason;

Words targets_in(const Visit& visit) {
  Words targets;
  for (const Exchange& one : visit.exchanges) targets.push_back(one.request.target);
  return targets;
}

auto is_unsent_for(UnsentReason reason) {
  return testing::Field(&UnsentRequest::reason, reason);
}

std::string read_as_latin_1(const std::string& bytes) {
  std::string text;
  for (const char byte : bytes) append_code_point(text, static_cast<unsigned char>(byte));
  return text;
}

Visit visit_with_body(const std::string& type, const std::string& text, std::size_t size) {
  return *visit_of({har_post("/a", type, text, {{"Content-Length", std::to_string(size)}})});
}

TEST(HarRequests, StaticFilesAndUnansweredRequestsAreSentAndOtherOriginsAreNoted) {
  const std::vector entries{har_entry("GET", "https://www.shop.example/"),
                            har_entry("GET", "https://api.shop.example/logo", "image/png"),
                            har_entry("GET", "https://api.shop.example/app.js?v=1", ""),
                            har_entry("POST", "https://api.shop.example/orders#top"),
                            har_entry("POST", "https://api.shop.example/aborted", "", -1),
                            har_entry("POST", "https://tracker.test/a?user=ann"),
                            har_entry("POST", "https://tracker.test/b"),
                            har_entry("GET", "data:text/plain,x")};
  const Visit visit = *visit_of(entries);
  EXPECT_THAT(targets_in(visit), ElementsAre("/logo", "/app.js?v=1", "/orders", "/aborted"));
  EXPECT_EQ(*value_in(visit.exchanges.at(0).request.headers, "host"), "localhost");
  EXPECT_EQ(visit.exchanges.at(3).response.status, 0);
  ASSERT_EQ(visit.unsent.size(), 3U);
  EXPECT_EQ(visit.unsent[1],
            (UnsentRequest{6, UnsentReason::other_origin, "POST https://tracker.test",
                           "https://tracker.test", "/a"}));
  EXPECT_EQ(visit_of(entries, "https://tracker.test/")->exchanges.size(), 2U);
  EXPECT_THAT(visit_of(entries, "http://x").error().advice, HasSubstr("https://api.shop.example"));
}

TEST(HarRequests, ATrackerUnderTheSamePublicSuffixIsAnotherSite) {
  const Visit visit = *visit_of({har_entry("GET", "https://www.shop.co.uk/"),
                                 har_entry("POST", "https://api.shop.co.uk/orders"),
                                 har_entry("POST", "https://tracker.co.uk/a"),
                                 har_entry("POST", "https://tracker.co.uk/b")});
  EXPECT_EQ(visit.origin, "https://api.shop.co.uk");
}

TEST(HarRequests, AStaticFileIsSentOnceUnlessItsAnswerChanges) {
  const auto get = [](const char* path, int status) {
    return har_entry("GET", std::string("http://a") + path, "image/png", status);
  };
  const Visit visit = *visit_of({get("/logo", 200), get("/paid", 200), get("/logo", 304),
                                 get("/paid", 200), get("/paid", 403)});
  EXPECT_THAT(targets_in(visit), ElementsAre("/logo", "/paid", "/paid", "/paid"));
  EXPECT_EQ(visit.repeated_files, 1U);
}

TEST(HarRequests, AStreamAndALargeUploadAreNoted) {
  const Visit visit =
      *visit_of({har_post("/video", "video/mp4", std::string(3 << 20, 'a')),
                 har_entry("GET", "http://localhost:8000/news", "text/event-stream"),
                 har_entry("GET", "ws://localhost:8000/chat", "", 101)});
  EXPECT_THAT(visit.exchanges, IsEmpty());
  EXPECT_THAT(visit.unsent, ElementsAre(is_unsent_for(UnsentReason::too_large),
                                        is_unsent_for(UnsentReason::stream),
                                        is_unsent_for(UnsentReason::stream)));
}

TEST(RecordedRequests, BeyondTheLimitAreNotedAndStaticFilesGoFirst) {
  Exchanges exchanges(most_recorded_requests, {.request = {"GET", "/static/a.js"}});
  exchanges.push_back({.request = {"POST", "/orders"}});
  EXPECT_THAT(take_unsent(exchanges),
              ElementsAre(UnsentRequest{0, UnsentReason::too_many, "GET /static/a.js"}));
  EXPECT_EQ(exchanges.back().request.target, "/orders");
}

TEST(HarBodies, GetTheBytesThatMitmproxyHasDecoded) {
  const std::string image("\x89PNG\r\n\0\xff\xfe", 9);
  const auto sent = [](const Visit& visit) {
    return visit.unsent.empty() ? visit.exchanges.at(0).request.body : "incomplete";
  };
  EXPECT_EQ(sent(visit_with_body("image/png", read_as_latin_1(image), image.size())), image);
  EXPECT_EQ(sent(*visit_of({har_post("/a", "image/png", read_as_latin_1(image))})), image);
  EXPECT_EQ(sent(visit_with_body("text/plain", "José", 4)), "Jos\xe9");
  EXPECT_EQ(sent(visit_with_body("text/plain", "José", 5)), "José");
  EXPECT_EQ(sent(visit_with_body("text/plain; charset=windows-1251", "да", 2)), "\xe4\xe0");
}

TEST(HarBodies, ALoneSurrogateIsAByteOrAReplacementCharacter) {
  std::string text = har_with({har_post("/a", "text/csv; charset=utf-8", "BODY")});
  text.replace(text.find("BODY"), 4, R"(Jos\udce9 \ud83d\ude00 \\udce9)");
  EXPECT_EQ(visit_in(text, "/absent", "", 8000)->exchanges.at(0).request.body,
            "Jos\xe9 😀 \\udce9");
  text.replace(text.find("\\ude00"), 6, "");
  EXPECT_EQ(visit_in(text, "/absent", "", 8000)->exchanges.at(0).request.body,
            "Jos\xe9 \xef\xbf\xbd \\udce9");
}

TEST(HarBodies, ThatAToolHasLeftOutOrDamagedAreNoted) {
  nlohmann::json deletion = har_entry("DELETE", "http://localhost:8000/cart");
  deletion["request"]["bodySize"] = 14;
  const auto is_lost = ElementsAre(is_unsent_for(UnsentReason::lost_body));
  for (const nlohmann::json& entry : {deletion, har_post("/a", "application/octet-stream", "")}) {
    EXPECT_THAT(visit_of({entry})->unsent, is_lost);
    EXPECT_THAT(visit_of({entry})->exchanges, IsEmpty());
  }
  EXPECT_THAT(visit_with_body("image/png", "\xef\xbf\xbdPNG", 4).unsent, is_lost);
  const Visit without_file = visit_with_body("multipart/form-data; boundary=b", "--b--", 900);
  EXPECT_THAT(without_file.unsent, is_lost);
  EXPECT_EQ(without_file.exchanges.size(), 1U);
  EXPECT_THAT(visit_with_body("application/json", R"({"edited": 1})", 50).unsent, IsEmpty());
  EXPECT_THAT(visit_with_body("application/octet-stream", "", 0).unsent, IsEmpty());
}

TEST(HarBodies, ACompressedOneIsKeptPlainWhetherOrNotTheToolHasDecodedIt) {
  const Variables headers{{"Content-Encoding", "gzip"}, {"Content-Length", "33"}};
  for (const std::string& text : {std::string("{}"), read_as_latin_1(gzipped("{}"))}) {
    const Visit visit = *visit_of({har_post("/a", "application/json", text, headers)});
    EXPECT_EQ(visit.exchanges.at(0).request.body, "{}");
    EXPECT_THAT(visit.unsent, IsEmpty());
  }
}

TEST(ContentCoding, ABodyIsCompressedOnceAndCanBeReadAgain) {
  const std::string body = R"({"id": 7, "text": "aaaaaaaaaaaaaaaaaaaaaaaa"})";
  for (const char* coding : {"gzip", "deflate", "br", "zstd", "gzip, BR"}) {
    const Variables headers{{"content-encoding", coding}};
    const std::string compressed = compressed_body(headers, body);
    EXPECT_NE(compressed, body) << coding;
    EXPECT_EQ(compressed_body(headers, compressed), compressed) << coding;
    EXPECT_EQ(decompressed_body(headers, compressed), body) << coding;
  }
}

TEST(CookieJar, KeepsOneCookieForEachNameAndPath) {
  Variables jar;
  const auto receive = [&](const char* target, const char* header) {
    keep_cookies({{"set-cookie", header}}, target, 0s, jar);
  };
  receive("/login", "id=all");
  receive("/login", "id=admin; Path=/admin");
  receive("/shop/login?next=/a/b", "id=shop");
  EXPECT_EQ(cookies_for(jar, "/admin?page=2"), (Variables{{"id", "admin"}, {"id", "all"}}));
  EXPECT_EQ(cookies_for(jar, "/shop/cart"), (Variables{{"id", "shop"}, {"id", "all"}}));
  EXPECT_EQ(cookies_for(jar, "/administrator"), (Variables{{"id", "all"}}));
  receive("/logout", "id=gone; Max-Age=0");
  EXPECT_EQ(cookies_for(jar, "/admin/users"), (Variables{{"id", "admin"}}));
}

class UnsentLedger : public testing::Test {
 protected:
  std::vector<Gap> gaps_with(const Words& skipped) {
    deployment_.loads.front().source->skipped = skipped;
    RecordingNotes notes;
    note_unsent_requests(unsent_, deployment_, 0, notes);
    return gaps_of(notes.ledger);
  }

  Deployment deployment_{.directory = "/", .loads = {{.source = RecordingSource{"visit.har"}}}};
  UnsentRequests unsent_{
      {1, UnsentReason::other_origin, "GET https://cdn.test", "https://cdn.test", "/a.js"},
      {2, UnsentReason::other_origin, "POST https://ads.test", "https://ads.test", "/hit"},
      {3, UnsentReason::lost_body, "DELETE /cart"}};
};

TEST_F(UnsentLedger, ForbidsAPassAndOffersALineThatKeepsTheOldPatterns) {
  const std::vector<Gap> gaps = gaps_with({"POST /logout"});
  ASSERT_EQ(gaps.size(), 2U);
  EXPECT_TRUE(gaps[0].forbids_pass());
  const std::string line = R"(skip = ["POST /logout", "DELETE /cart"])";
  EXPECT_THAT(wrapped(gaps[0].remedy, 0, 20), EndsWith(line));
  EXPECT_THAT(gaps[1].remedy,
              EndsWith(R"(skip = ["POST /logout", "https://cdn.test", "https://ads.test"])"));
}

TEST_F(UnsentLedger, IsExcusedByAnEndpointAnOriginOrAUrl) {
  EXPECT_THAT(gaps_with({"DELETE /cart", "https://cdn.test", "POST https://ads.test/h*"}),
              IsEmpty());
  EXPECT_THAT(gaps_with({"DELETE /cart", "https://*.test"}), IsEmpty());
  EXPECT_EQ(gaps_with({"DELETE /cart", "GET https://*"}).size(), 1U);
}

TEST_F(UnsentLedger, LeavesAnOriginToTheLoadThatTakesItFromTheSameFile) {
  deployment_.loads.push_back({.source = RecordingSource{"visit.har", "https://ads.test"}});
  EXPECT_THAT(gaps_with({"DELETE /cart", "https://cdn.test"}), IsEmpty());
}

}  // namespace
}  // namespace lockstep::deployment
