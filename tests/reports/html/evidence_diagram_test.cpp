#include "reports/html/evidence_diagram.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lockstep::reports {
namespace {

using testing::HasSubstr;
using testing::Not;

StoryStep write_to(const std::string& table, const std::string& lane) {
  return {.who = lane,
          .text = "INSERT INTO " + table + " for " + lane.back(),
          .detail = {.lane = lane, .object = table, .writes = true}};
}

TEST(EvidenceDiagramRows, IncludeEachLanesWriteToTheDamagedData) {
  Diagnosis diagnosis;
  diagnosis.steps.assign(12, write_to("audit", "app-1"));
  for (const char* lane : {"app-1", "app-2"}) diagnosis.steps.push_back(write_to("tickets", lane));
  const auto first_rows = [&] {
    const std::string html = evidence_diagram(diagnosis);
    return html.substr(0, html.find("<details>"));
  };
  EXPECT_THAT(first_rows(), Not(HasSubstr("INTO tickets")));
  diagnosis.differences = {{"tickets", "seat = 2", "seat = 1"}};
  EXPECT_THAT(first_rows(), HasSubstr("INTO tickets for 1"));
  EXPECT_THAT(first_rows(), HasSubstr("INTO tickets for 2"));
}

}  // namespace
}  // namespace lockstep::reports
