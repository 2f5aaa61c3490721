// Logic must read the data of a verdict or message (Verdict::breach, Evidence::sort and source,
// TraceEntry::gist). Code that searches generated text breaks when the text is reworded.
#include <gmock/gmock.h>

#include <regex>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

/// Whether the member holds generated text. Only reports/ may split the sentences that it wrote.
bool is_a_sentence(const std::string& member, const std::string& folder) {
  static const std::regex of_others(
      R"((explanation|headline|change|(evidence|entry|fault|span)\.text)$)");
  static const std::regex of_reports(R"((\.|->)(text|why|harm|mark|summary|advice|drawn)$)");
  static const std::set<std::string> readers_of_reports = {"checker", "harness", "nemesis",   "sdk",
                                                           "engine",  "cli",     "playground"};
  return std::regex_search(member, of_others) ||
         (readers_of_reports.contains(folder) && std::regex_search(member, of_reports));
}

/// A `// house: why` comment on the line allows the search, for example for a protocol keyword.
bool is_excused(const Source& source, std::size_t at) {
  const std::string_view rest = std::string_view(source.text).substr(at);
  return rest.substr(0, rest.find('\n')).find("// house: ") != std::string_view::npos;
}

std::vector<Finding> check_sentences(const Source& source) {
  constexpr std::string_view of_a_member = "abcdefghijklmnopqrstuvwxyz_.->";
  std::vector<Finding> findings;
  const std::string& code = source.code;
  const std::string folder = top_folder(source.path);
  if (folder == "tests" || folder == "formats") return findings;  // They parse text.
  for (const std::string_view search :
       {".find", ".rfind", ".starts_with", ".ends_with", ".compare"}) {
    for (std::size_t at = 0; (at = code.find(search, at + 1)) != std::string::npos;) {
      const std::size_t begin = code.find_last_not_of(of_a_member, at) + 1;
      if (!is_a_sentence(code.substr(begin, at - begin), folder)) continue;
      if (is_excused(source, at)) continue;
      findings.push_back({source.path, line_at(code, at), "looks for words in a sentence"});
    }
  }
  return findings;
}

TEST(Sentences, NoLogicSearchesGeneratedText) {
  std::vector<Finding> findings;
  for (const Source& source : read_sources(LOCKSTEP_SOURCE_DIR)) {
    for (Finding& finding : check_sentences(source)) findings.push_back(std::move(finding));
  }
  EXPECT_EQ(told(findings), "");
}

TEST(Sentences, ASearchInGeneratedTextIsReported) {
  const auto findings_in = [](const std::string& folder, const char* code) {
    return check_sentences(make_source(folder + "/sample.cpp", code)).size();
  };
  EXPECT_EQ(findings_in("reports", "if (verdict.explanation.find(\"cycle\") != 0) {}"), 1U);
  EXPECT_EQ(findings_in("reports", "evidence.text.starts_with(\"grants \")"), 1U);
  EXPECT_EQ(findings_in("reports", "entry.text.starts_with(\"term \")"), 1U);
  EXPECT_EQ(findings_in("checker", "faults.back()->text.starts_with(client)"), 1U);
  EXPECT_EQ(findings_in("cli", "story.why.find(\"paused\")"), 1U);
  EXPECT_EQ(findings_in("reports", "story.why.find(\". \")"), 0U);
  EXPECT_EQ(findings_in("reports", "out += verdict.explanation;"), 0U);
}

}  // namespace
}  // namespace lockstep::house
