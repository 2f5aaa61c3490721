// What a visitor has entered reaches no scenario and no report. No test runs a program.
#include "programs/deployment/recorded/entered_values.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <fstream>

#include "core/unit_log.hpp"
#include "core/without_ids.hpp"
#include "formats/text/base64.hpp"
#include "programs/deployment/recorded/recorded_loads.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/entered_mask.hpp"
#include "tests/programs/deployment/har_entries.hpp"
#include "tests/programs/deployment/saved_requests.hpp"

namespace lockstep::deployment {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

constexpr const char* type_of_form = "application/x-www-form-urlencoded";

/// One request for each place and format in which this secret can be sent.
std::vector<nlohmann::json> entries_with(const std::string& secret) {
  const std::string json = R"({"wort": ")" + json_escaped(secret) + R"("})";
  const std::string query = R"(mutation { login(wort: ")" + secret + R"(") { ok } })";
  const std::string part = "--b\r\nContent-Disposition: form-data; name=\"f\"";
  const char* const multipart = "multipart/form-data; boundary=b";
  return {har_post("/a", "application/json", json),
          har_post("/a", "application/json", nlohmann::json{{"query", query}}.dump()),
          har_post("/a", "application/json", "{wort: '" + secret + "'}"),
          har_post("/a", "text/xml", "<login><wort>" + secret + "</wort></login>"),
          har_post("/a", type_of_form, "<login><wort>" + secret + "</wort><b c=\"1\"/></login>"),
          har_post("/a", "text/yaml", "user: ann\nwort: " + secret + "\n"),
          har_post("/a", "text/csv", "ann," + secret + "\n"),
          har_post("/a", "application/x-protobuf", "\n\3ann\x12\x10" + secret),
          har_post("/a", type_of_form, "wort=" + percent_encoded(secret)),
          har_post("/a", type_of_form, "data=" + percent_encoded(json)),
          har_post("/a", type_of_form, base64(json)),
          har_post("/a", multipart, part + "\r\n\r\n" + secret + "\r\n--b--\r\n"),
          har_post("/a", multipart, part + "; filename=\"k\"\r\n\r\n" + secret + "\r\n--b--\r\n"),
          har_post("/a?wort=" + percent_encoded(secret), type_of_form, ""),
          har_post("/a?" + percent_encoded(secret), type_of_form, ""),
          har_post("/a", type_of_form, "", {{"X-Wort", secret}})};
}

class SealedVisit : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove(file_); }

  /// `text` is that of a scenario.
  Deployment loaded(const std::string& text = "") const {
    Deployment deployment{.directory = "/",
                          .programs = {{.name = "app", .ready = {.port = 8000}}},
                          .loads = {{.group = "app", .source = RecordingSource{file_}}}};
    EXPECT_TRUE(add_recorded_loads(text.empty() ? SharedLoads() : loads_in(text), deployment));
    return deployment;
  }
  Deployment record(const std::vector<nlohmann::json>& entries) const {
    std::ofstream(file_) << har_with(entries);
    return loaded();
  }
  static std::string sealed_text_of(const Deployment& visit) {
    return saved_text(sealed({recorded_requests_of(visit)}, visit));
  }
  /// Compares them as a scenario has them.
  static void expect_requests(const Deployment& deployment, const RecordedRequests& requests) {
    EXPECT_EQ(saved_text({recorded_requests_of(deployment)}), saved_text({requests}));
  }

  const std::string file_ = testing::TempDir() + "sealed-" + std::to_string(::getpid()) + ".har";
};

TEST_F(SealedVisit, HasNoSecretOfAnyFormatAndGivesTheSameRequestsAgain) {
  for (const char* secret : {"geheim", "4711", "Tr0ub4dor-3", "pässwört!9"}) {
    for (const nlohmann::json& entry : entries_with(secret)) {
      SCOPED_TRACE(entry["request"].dump());
      const Deployment visit = record({entry});
      const std::string text = sealed_text_of(visit);
      for (const std::string& form : {std::string(secret), percent_encoded(secret),
                                      base64(R"({"wort": ")" + std::string(secret))})
        EXPECT_THAT(text, Not(HasSubstr(form.substr(0, 18))));
      const Deployment saved = loaded(text);
      expect_requests(saved, recorded_requests_of(visit));
      EXPECT_THAT(saved.entered_mask->in_text(std::string("tried '") + secret + "' twice"),
                  testing::MatchesRegex("tried 'hidden[A-Za-z]*0?' twice"));
    }
  }
}

TEST_F(SealedVisit, KeepsRoutesNamesAndSmallNumbers) {
  const std::string text = sealed_text_of(record(
      {har_post("/shops/7/orders?page=2&q=a+b", "application/json",
                R"({"items": [{"sku": "apple", "count": 3, "price": 19.99}], "gift": true})")}));
  const RecordedRequest request = loads_in(text)->requests.at(0);
  EXPECT_EQ(request.target, "/shops/7/orders?page=2&q={entered:HAR_ORDERS_Q|form}");
  EXPECT_EQ(request.body, R"({"items": [{"sku": "{entered:HAR_ORDERS_SKU|json}", )"
                          R"("count": 3, "price": 19.99}], "gift": true})");
}

TEST_F(SealedVisit, HidesAVariantAndWhatTheApplicationHasRepeated) {
  const Deployment visit = record({har_post("/a", type_of_form, "wort=geheim")});
  RecordedRequests requests = recorded_requests_of(visit);
  requests[0].body += "b";
  requests[0].changes = {"tried:geheim"};
  requests[0].links = {{0, "after:1:narrow:geheim,csrf="}};
  const std::string text = saved_text(sealed({requests}, visit));
  EXPECT_THAT(text, Not(HasSubstr("geheim")));
  expect_requests(loaded(text), requests);
  EXPECT_EQ(loaded(text).entered_mask->in_text("geheimb"), "hiddenAWortVaried");
}

TEST_F(SealedVisit, ADocumentWithOtherKeysShowsOnlyThoseKeys) {
  const auto document = [](const std::string& key, const std::string& word) {
    return "<a><k>" + key + "</k><wort>" + word + "!xy</wort><k>" + key + "</k></a>";
  };
  const Deployment visit = record({har_post("/a", "text/xml", document("7c01f3d2", "Geheim12"))});
  for (const char* word : {"Geheim12", "Geheim12b"}) {
    RecordedRequests requests = recorded_requests_of(visit);
    requests[0].body = document("88888888", word);
    const std::string text = saved_text(sealed({requests}, visit));
    EXPECT_THAT(text, testing::AllOf(HasSubstr("88888888"), Not(HasSubstr("eheim"))));
    expect_requests(loaded(text), requests);
    EXPECT_THAT(loaded(text).entered_mask->in_text(word + std::string("!xy")),
                testing::MatchesRegex("hidden[A-Za-z]*0"));
  }
}

TEST_F(SealedVisit, TakesItsValuesFromANewRecordingAndNamesThoseThatItLacks) {
  const std::string text = sealed_text_of(record(
      {har_post("/login", type_of_form, "user=ann"), har_post("/tags", type_of_form, "tag=red")}));
  record(
      {har_post("/news", type_of_form, "user=eve"), har_post("/login", type_of_form, "user=bob")});
  const Deployment saved = loaded(text);
  EXPECT_EQ(recorded_requests_of(saved).at(0).body, "user=bob");
  EXPECT_THAT(saved.missing_values, ElementsAre("HAR_TAGS_TAG"));
}

TEST_F(SealedVisit, RequestsThatAreNotSealedStillGetTheirPassword) {
  const RecordedRequests requests =
      recorded_requests_of(record({har_post("/login", type_of_form, "user=ann&password=8492")}));
  ASSERT_EQ(requests.at(0).body, "user=ann&password={hidden:HAR_PASSWORD}");
  const std::string text = saved_text({requests});
  EXPECT_EQ(loaded(text).hidden_values, (Variables{{"hidden:HAR_PASSWORD", "8492"}}));
}

TEST(EnteredMask, FindsAValueInEachEscapingAndEncoding) {
  const std::string secret = "Pä's \"w&rd\" 9";
  const workers::EnteredMask mask({{"HAR_PW", secret}}, {});
  for (const std::string& form :
       {secret, json_escaped(json_escaped(secret)), percent_encoded(percent_encoded(secret)),
        std::string(R"(P\u00e4's \"w\u0026rd\" 9)"), std::string(R"(P\xc3\xa4\'s "w&rd" 9)"),
        std::string(R"(Pä''s "w&rd" 9)"), std::string("P&#228;&#x27;s+&quot;w&amp;rd&quot;+9")})
    EXPECT_EQ(mask.in_text("got (" + form + ")"), "got (hiddenPw0)") << form;
  for (const char* user : {"a:", "an:", "ann:"})
    EXPECT_LE(mask.in_text(base64(user + secret)).find("hiddenPw"), 6U) << user;
  EXPECT_EQ(mask.in_text("got Pä's \"w…"), "got hiddenPw0…");
}

TEST(EnteredMask, LeavesNamesTimesAndLongerWordsAlone) {
  const workers::EnteredMask mask({{"HAR_SORT", "title"},
                                   {"HAR_PIN", "2027"},
                                   {"HAR_DAY", "2027-01-08"},
                                   {"HAR_NEXT", "/notes/7"}},
                                  {"notes"});
  const std::string harmless = "subtitle 12027 0.2027 2027-01-08 10:00:00 /notes/7";
  EXPECT_EQ(mask.in_text(harmless), harmless);
  EXPECT_EQ(mask.in_text("SET title = 2027", {"title"}), "SET title = hiddenPin0");
  EXPECT_EQ(mask.in_key("title:title"), "title:hiddenSort");
}

TEST(EnteredMask, LeavesTheMarkOfTheCurrentTimeAlone) {
  const workers::EnteredMask mask({{"HAR_WHEN", "now"}, {"HAR_TAG", "red"}}, {});
  EXPECT_EQ(mask.in_text(std::string(current_time) + " red"),
            std::string(current_time) + " hiddenTag");
}

TEST(EnteredMask, GivesValuesWithOneNameDifferentLabels) {
  const workers::EnteredMask mask({{"HAR_TAG", "red"}, {"HAR_TAG", "blue"}, {"HAR_TAG", "pink"}},
                                  {});
  EXPECT_EQ(mask.in_text("red blue pink"), "hiddenTag hiddenTagNoB hiddenTagNoC");
}

TEST(EnteredMask, KeepsKeysApartAndTheirKindsTogether) {
  const workers::EnteredMask mask(
      {{"HAR_A", "sku-red"}, {"HAR_B", "Made-up7"}, {"HAR_C", "пароль"}}, {});
  std::set<std::string> masked;
  for (const char* key :
       {"cart:sku-red", "cart:sku-7", "cart:Made-up7", "cart:7пароль", "cart:up7"}) {
    EXPECT_TRUE(masked.insert(mask.in_key(key)).second);
    EXPECT_NE(mask.in_key(key), key);
    EXPECT_EQ(without_ids(mask.in_key(key)), mask.in_key(without_ids(key)));
    EXPECT_EQ(mask.unmasked(mask.in_key(key)), key);
  }
}

}  // namespace
}  // namespace lockstep::deployment
