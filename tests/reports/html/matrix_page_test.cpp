#include "reports/html/matrix_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/reports/extract.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

MatrixPageCell cell(std::string observed, std::string expected) {
  MatrixPageCell made;
  made.agrees = observed == expected;
  made.observed = std::move(observed);
  made.expected = std::move(expected);
  made.enough = true;
  made.runs = 10;
  return made;
}

MatrixPage small_matrix() {
  MatrixPage matrix;
  matrix.command = "lockstep matrix";
  matrix.columns = {{"pause", "a client pauses"}, {"client-crash", "a client crashes"}};
  matrix.rows.push_back({"redis-setpx", "SET NX PX", "no two hold it at once", "RD", "redis", {}});
  matrix.rows[0].cells = {cell("V", "V"), cell(".", ".")};
  matrix.rows[0].cells[0].timeline = "cell.redis-setpx.pause.html";
  return matrix;
}

std::vector<std::string> cell_severities(const MatrixPage& matrix) {
  const std::string rows = all_between(matrix_page(matrix), "</thead>", "</table>").at(0);
  return all_between(rows, "<i class=\"cell ", "\"");
}

/// Returns the lead paragraph and the tier of a matrix with one lock.
std::string recommendation(const MatrixPage& matrix) {
  const std::string page = matrix_page(matrix);
  std::string text = all_between(page, "<p class=\"lead\">", "</p>").at(0);
  return text + " [" + all_between(page, "<h2>", "</h2>").at(0) + "]\n";
}

TEST(MatrixPage, LinksAFailingCellToItsCounterexample) {
  const std::string page = matrix_page(small_matrix());
  EXPECT_THAT(page, HasSubstr("<a href=\"cell.redis-setpx.pause.html\"><i class=\"cell doubt\">"));
  EXPECT_THAT(page, HasSubstr("2 results from 20 runs: 2 as expected<"));
  EXPECT_THAT(all_between(page, "<td ", "="), ElementsAre("title", "title"));
}

TEST(MatrixPage, DescribesEachFaultInARowUnlessThereAreManyLocks) {
  MatrixPage matrix = small_matrix();
  EXPECT_THAT(matrix_page(matrix),
              HasSubstr(R"(pause <span class="small">a client pauses<)"));
  matrix.rows.resize(5, matrix.rows[0]);
  EXPECT_THAT(matrix_page(matrix),
              HasSubstr(R"(scope="col" title="a client pauses">pause<)"));
}

TEST(MatrixPage, LeavesNoCellBlank) {
  MatrixPage matrix = small_matrix();
  matrix.rows[0].cells = {cell("-", "-")};
  const std::string rows = all_between(matrix_page(matrix), "</thead>", "</table>").at(0);
  EXPECT_THAT(all_between(rows, "<span>", "<"), ElementsAre("n/a", "not run"));
  EXPECT_THAT(cell_severities(matrix), ElementsAre("neutral", "neutral"));
}

TEST(MatrixPage, OnlyDataDamageIsRed) {
  MatrixPage matrix = small_matrix();
  EXPECT_THAT(cell_severities(matrix), ElementsAre("doubt", "fine"));
  matrix.rows[0].cells[0].harm = true;
  EXPECT_THAT(cell_severities(matrix), ElementsAre("harm", "fine"));
}

TEST(MatrixPage, AssignsEachLockToATier) {
  MatrixPage matrix = small_matrix();
  matrix.columns.push_back({"fence-all", "a resource that checks tokens on reads, too"});
  matrix.rows[0].cells.push_back(cell("-", "-"));
  const std::string no_tokens = recommendation(matrix);
  matrix.rows[0].has_tokens = true;
  const std::string unfenced = recommendation(matrix);
  matrix.rows[0].cells[2] = cell("ok, state-loss failover: F", "ok, state-loss failover: F");
  const std::string fencing_fails = recommendation(matrix);
  matrix.rows[0].cells[2] = cell("ok", "ok");
  std::string all = no_tokens + unfenced + fencing_fails + recommendation(matrix);
  matrix.rows[0].cells[2].enough = false;
  EXPECT_EQ(recommendation(matrix), unfenced);
  matrix.rows[0].cells[2].enough = true;
  matrix.rows[0].cells[0] = cell("L", "L");
  all += recommendation(matrix);
  matrix.rows[0].cells[0] = cell(".", ".");
  all += recommendation(matrix);
  matrix.rows[0].guards_its_data = true;
  expect_golden("reports/matrix/tiers", all + recommendation(matrix));
}

TEST(MatrixPage, DoesNotRecommendAPartlyTestedLock) {
  MatrixPage whole = small_matrix();
  whole.rows[0].cells[0] = cell(".", ".");
  expect_golden("reports/matrix/fully_tested", recommendation(whole));
  std::vector<MatrixPage> parts(4, whole);
  parts[0].lacks_columns = true;
  parts[1].rows[0].cells.pop_back();
  parts[2].rows[0].cells[1] = cell("", "V");
  parts[3].rows[0].cells[1].enough = false;
  for (const MatrixPage& part : parts) {
    expect_golden("reports/matrix/partly_tested", recommendation(part));
  }
}

TEST(MatrixPage, InterpretsTheCodesOfTheTokenAndFifoColumns) {
  const auto page_with = [](const std::string& column, const std::string& code) {
    MatrixPage matrix = small_matrix();
    matrix.columns = {{column, ""}};
    matrix.rows[0].cells = {cell(code, code)};
    return matrix_page(matrix);
  };
  EXPECT_THAT(page_with("fence-all", "ok"), HasSubstr(">ok</span>"));
  EXPECT_THAT(page_with("fence-all", "ok, failover: ok"), HasSubstr(">ok</span>"));
  EXPECT_THAT(page_with("fence-all", "ok, failover: F"), HasSubstr(">lost update</span>"));
  EXPECT_THAT(page_with("fence-writes", "f"), HasSubstr(">lost update</span>"));
  EXPECT_THAT(page_with("fence-writes", "d"), HasSubstr(">rejected</span>"));
  EXPECT_THAT(page_with("fairness", "yes"), HasSubstr(">in order</span>"));
  EXPECT_THAT(page_with("fairness", "no"), HasSubstr(">any order</span>"));
}

TEST(MatrixPage, MarksUnexpectedInconclusiveAndAnnotatedCells) {
  MatrixPage matrix = small_matrix();
  matrix.rows[0].cells[0].expected = ".";
  matrix.rows[0].cells[0].agrees = false;
  matrix.rows[0].cells[1].enough = false;
  matrix.rows[0].cells[1].why = "a reason of ours";
  const std::string page = matrix_page(matrix);
  EXPECT_THAT(page, HasSubstr("<sup>!</sup>"));
  EXPECT_THAT(page, HasSubstr("<sup>*?</sup>"));
  EXPECT_THAT(page, HasSubstr("<strong>redis-setpx/client-crash</strong>: a reason of ours"));
  EXPECT_THAT(page, HasSubstr("0 as expected, 1 unexpected, 1 inconclusive"));
}

TEST(MatrixPage, SaysWhenItWasInterrupted) {
  MatrixPage matrix = small_matrix();
  matrix.interrupted = true;
  matrix.rows[0].cells.pop_back();
  EXPECT_THAT(matrix_page(matrix), HasSubstr("the rest was not measured"));
}

TEST(MatrixPage, HasNoScript) {
  EXPECT_EQ(count_of(matrix_page(small_matrix()), "<script"), 0u);
}

}  // namespace
}  // namespace lockstep::reports
