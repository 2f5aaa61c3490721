// Renders every page with one sample string in all fields that users control. Golden files check
// the markup and wording, and a hostile sample checks the escaping.
#include <gmock/gmock.h>

#include <memory>

#include "reports/assess/test_renderers.hpp"
#include "reports/html/html.hpp"
#include "reports/html/libraries_page.hpp"
#include "reports/html/matrix_page.hpp"
#include "reports/html/odds_page.hpp"
#include "reports/html/recording_page.hpp"
#include "reports/html/timeline.hpp"
#include "tests/reports/extract.hpp"
#include "tests/reports/story_fixture.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

std::string sample_sweep_page(const std::string& s) {
  const Finding finding{.id = "two-holders",
                        .diagnosis = {.result = s, .cause = s, .fix = {.text = s, .command = s}}};
  return test_page({.subject = s,
                    .findings = {finding},
                    .gaps = {{GapKind::not_tested, s}},
                    .tested = {s},
                    .runs = 20,
                    .verb = "sweep",
                    .checks = {{s, CheckResult::fail, true, s}, {s, CheckResult::not_tested}},
                    .facts = {{"Rate", s}}});
}

std::string sample_matrix_page(const std::string& s) {
  const MatrixPageCell failed{"V", s, s, false, true, true, 10, 8, s};
  const MatrixPageCell unordered{"no", "no", "", true, false, true, 10, 0, ""};
  return matrix_page({.command = s,
                      .columns = {{s, s}, {"fairness", s}, {"client-crash", s}},
                      .rows = {{s, s, s, s, s, {failed, unordered, MatrixPageCell()}}}});
}

std::string sample_libraries_page(const std::string& s) {
  const LibraryCell lost{
      s, LibraryResult::update_lost, LossNotice::late, ResponsibleParty::library, s, s, 3, 1, s, s,
      s};
  const LibraryCell undecided{.fault = s, .result = LibraryResult::undecided, .sentence = s};
  const LibraryCell passed{.fault = s, .result = LibraryResult::excludes};
  const LibraryCell absent{.fault = s};
  return libraries_page({.command = s,
                         .columns = {{s, s}, {s, s}},
                         .rows = {{s, s, s, s, s, s, s, {}, {lost, undecided}},
                                  {"b", s, "", s, "none", s, s, {}, {passed, passed}},
                                  {"c", s, "", s, s, s, s, {s}, {absent, absent}}},
                         .all_tried = false});
}

std::string sample_odds_page(const std::string& s) {
  return odds_page({.lock = s,
                    .seed = 7,
                    .property = s,
                    .futures = 40,
                    .jump = 1,
                    .points = {{ms(0), s, 2, 40, 0.0, 0.25, s},
                               {ms(1000), s, 39, 40, 0.75, 1, s},
                               {ms(2000), s, 40, 40, 1, 1, s},
                               {ms(8000), s, 40, 40, 1, 1, s}},
                    .scenario = s,
                    .timeline = s});
}

Outcome sample_outcome(const std::string& s) {
  Outcome outcome = outcome_with_names(s);
  outcome.verdicts.push_back(
      {.property = s, .status = Status::holds, .explanation = s, .witness = {}});
  outcome.kept_for = {"belief-exclusion"};
  outcome.counterfactuals = {
      {.change = s, .prevented = {"belief-exclusion"}, .violated = {s, "no-livelock"}, .fix = s},
      {.change = s, .sentence = s},
      {.change = s, .left_out = s}};
  return outcome;
}

std::string sample_timeline_page(const std::string& s) {
  return timeline_page(sample_outcome(s),
                       {s, s, s, s, true, std::make_shared<Outcome>(sample_outcome(s)), s, s, s});
}

std::string sample_recording_page(const std::string& s) {
  return recording_page({outcome_with_names(s), s, s, {s}, s, s, s});
}

/// Removes the text between each `open` and the next `close`.
std::string without(std::string page, std::string_view open, std::string_view close) {
  for (auto at = page.find(open); at != std::string::npos; at = page.find(open, at)) {
    at += open.size();
    page.erase(at, page.find(close, at) - at);
  }
  return page;
}

struct SamplePage {
  const char* name;
  std::string (*render)(const std::string& sample);
};
constexpr SamplePage sample_pages[] = {
    {"sweep", sample_sweep_page},         {"matrix", sample_matrix_page},
    {"libraries", sample_libraries_page}, {"odds", sample_odds_page},
    {"timeline", sample_timeline_page},   {"recording", sample_recording_page}};

// The hostile name is short enough that no page truncates it.
constexpr const char* hostile_name = "EVIL\"</script>&{{x}}";
constexpr std::string_view hostile_name_escaped = "EVIL&quot;&lt;/script&gt;&amp;{{x}}";
constexpr std::string_view chart_data_tag = "<script type=\"application/json\" id=\"data\">";

TEST(Pages, MatchTheirGoldenFiles) {
  for (const SamplePage& sample : sample_pages) {
    std::string main = main_of(without(sample.render("NAME"), "srcdoc=\"", "\""));
    main = without(main, "<ol class=\"picture\"", "</ol>");
    main = main.substr(0, main.find("<summary>Details: zoomable"));
    expect_golden(std::string("reports/pages/") + sample.name, main);
  }
}

TEST(Pages, EscapeEveryOccurrenceOfAHostileName) {
  for (const SamplePage& sample : sample_pages) {
    SCOPED_TRACE(sample.name);
    const std::string page = sample.render(hostile_name);
    EXPECT_EQ(count_of(page, "</script"), count_of(sample.render("NAME"), "</script"));
    // Frames and chart data have their own encodings, which the next two tests check.
    const std::string html = without(without(page, "srcdoc=\"", "\""), chart_data_tag, "</script>");
    EXPECT_GT(count_of(html, hostile_name_escaped), 0u);
    EXPECT_EQ(count_of(html, hostile_name_escaped), count_of(html, "EVIL"));
  }
}

TEST(Pages, EncodeAHostileNameInChartData) {
  for (const auto render : {sample_timeline_page, sample_recording_page}) {
    const std::string data = all_between(render(hostile_name), chart_data_tag, "</script>").at(0);
    EXPECT_GT(count_of(data, "EVIL"), 0u);
    EXPECT_EQ(count_of(data, "\\u003c/script\\u003e"), count_of(data, "EVIL"));
  }
}

TEST(Pages, LoadNoExternalResources) {
  for (const SamplePage& sample : sample_pages) {
    SCOPED_TRACE(sample.name);
    const std::string page = sample.render("NAME");
    EXPECT_THAT(all_between(page, "Content-Security-Policy\" content=\"", ";"),
                testing::ElementsAre("default-src 'none'"));
    for (const char* syntax : {"http:", "https:", " src=", "@import", "url(", "<link"}) {
      EXPECT_EQ(count_of(page, syntax), 0u) << syntax;
    }
  }
}

}  // namespace
}  // namespace lockstep::reports
