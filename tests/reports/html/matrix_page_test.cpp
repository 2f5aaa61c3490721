#include "reports/html/matrix_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace lockstep::reports {
namespace {

using testing::HasSubstr;
using testing::Not;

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
  matrix.columns = {{"G", "client pause"}, {"C", "client crash"}};
  matrix.rows.push_back({"redis-setpx", "SET NX PX", "no two hold it at once", "RD", "redis", {}});
  matrix.rows[0].cells = {cell("V", "V"), cell(".", ".")};
  matrix.rows[0].cells[0].timeline = "cell.redis-setpx.G.html";
  return matrix;
}

TEST(MatrixPage, LinksACellThatBreaksToItsCounterexample) {
  const std::string page = matrix_page(small_matrix());
  EXPECT_THAT(page, HasSubstr("<a href=\"cell.redis-setpx.G.html\"><i class=\"cell doubt\">"));
  EXPECT_THAT(page, HasSubstr("2 cells, 20 runs: 2 as expected, 0 not"));
  EXPECT_THAT(page, Not(HasSubstr("class=\"differs\"")));
}

TEST(MatrixPage, ItsColumnsAreHeadedByWords) {
  const std::string page = matrix_page(small_matrix());
  EXPECT_THAT(page, HasSubstr("<span>a client pauses</span>"));
  MatrixPage other = small_matrix();
  other.columns[0] = {"?", "something new"};
  EXPECT_THAT(matrix_page(other), HasSubstr("<span>something new</span>"));
}

TEST(MatrixPage, OnlyHarmIsRed) {
  MatrixPage matrix = small_matrix();
  const char* red = "<i class=\"cell harm\">×<span";
  EXPECT_THAT(matrix_page(matrix), Not(HasSubstr(red)));
  matrix.rows[0].cells[0].harm = true;
  EXPECT_THAT(matrix_page(matrix), HasSubstr(red));
}

TEST(MatrixPage, SaysWhatEachLockIsGoodFor) {
  MatrixPage matrix = small_matrix();
  matrix.columns.push_back({"RP2", "a resource that checks tokens on reads, too"});
  matrix.rows[0].cells.push_back(cell("-", "-"));
  EXPECT_THAT(matrix_page(matrix), HasSubstr("Of 1 lock, 1 let two in with nothing"));
  matrix.rows[0].cells[2] = cell("ok, Rn Fo: F", "ok, Rn Fo: F");
  EXPECT_THAT(matrix_page(matrix), HasSubstr("Of 1 lock, 1 let two in with nothing"));
  matrix.rows[0].cells[2] = cell("ok", "ok");
  EXPECT_THAT(matrix_page(matrix), HasSubstr("1 let two in and left it to tokens"));
  matrix.rows[0].cells[2].enough = false;
  EXPECT_THAT(matrix_page(matrix), HasSubstr("Of 1 lock, 1 let two in with nothing"));
  matrix.rows[0].cells[2].enough = true;
  matrix.rows[0].cells[0] = cell("L", "L");
  EXPECT_THAT(matrix_page(matrix), HasSubstr("1 may stay locked for ever."));
  matrix.rows[0].cells[0] = cell(".", ".");
  EXPECT_THAT(matrix_page(matrix), HasSubstr("1 held in every test."));
  matrix.rows[0].guards_its_data = true;
  EXPECT_THAT(matrix_page(matrix), HasSubstr("1 guarded only data in the lock"));
}

TEST(MatrixPage, RecommendsNoLockThatWasTestedInPart) {
  MatrixPage whole = small_matrix();
  whole.rows[0].cells[0] = cell(".", ".");
  ASSERT_THAT(matrix_page(whole), HasSubstr("For anything"));
  std::vector<MatrixPage> parts(4, whole);
  parts[0].lacks_columns = true;
  parts[1].rows[0].cells.pop_back();
  parts[2].rows[0].cells[1] = cell("", "V");
  parts[3].rows[0].cells[1].enough = false;
  for (const MatrixPage& part : parts) {
    EXPECT_THAT(matrix_page(part), HasSubstr("Of 1 lock, 1 had too few tests to say."));
    EXPECT_THAT(matrix_page(part), Not(HasSubstr("For anything")));
  }
}

TEST(MatrixPage, ReadsTheColumnsOfTokensAndOfOrderByTheirOwnCodes) {
  const auto page_with = [](const std::string& column, const std::string& code) {
    MatrixPage matrix = small_matrix();
    matrix.columns = {{column, ""}};
    matrix.rows[0].cells = {cell(code, code)};
    return matrix_page(matrix);
  };
  EXPECT_THAT(page_with("RP2", "ok"), HasSubstr(">holds</span>"));
  EXPECT_THAT(page_with("RP2", "ok, Fo: ok"), HasSubstr(">holds</span>"));
  EXPECT_THAT(page_with("RP2", "ok, Fo: F"), HasSubstr(">the data was harmed</span>"));
  EXPECT_THAT(page_with("RP1", "f"), HasSubstr(">the data was harmed</span>"));
  EXPECT_THAT(page_with("RP1", "d"), HasSubstr(">a rightful holder is refused</span>"));
  EXPECT_THAT(page_with("FIFO", "yes"), HasSubstr("\"cell fine\"><small>1st<"));
  EXPECT_THAT(page_with("FIFO", "no"), HasSubstr("\"cell fine\"><small>any<"));
}

TEST(MatrixPage, MarksWhatDiffersWhatIsUnsureAndWhatIsExplained) {
  MatrixPage matrix = small_matrix();
  matrix.rows[0].cells[0].expected = ".";
  matrix.rows[0].cells[0].agrees = false;
  matrix.rows[0].cells[1].enough = false;
  matrix.rows[0].cells[1].why = "a reason of ours";
  const std::string page = matrix_page(matrix);
  EXPECT_THAT(page, HasSubstr("<sup>!</sup>"));
  EXPECT_THAT(page, HasSubstr("<sup>*?</sup>"));
  EXPECT_THAT(page, HasSubstr("<strong>redis-setpx/C</strong>: a reason of ours"));
  EXPECT_THAT(page, HasSubstr("0 as expected, 2 not"));
}

TEST(MatrixPage, SaysWhenItWasInterrupted) {
  MatrixPage matrix = small_matrix();
  matrix.interrupted = true;
  matrix.rows[0].cells.pop_back();
  EXPECT_THAT(matrix_page(matrix), HasSubstr("the rest was not measured"));
}

TEST(MatrixPage, ShowsNamesAsTextAndNotAsHtml) {
  MatrixPage matrix = small_matrix();
  matrix.rows[0].summary = "<b>&";
  EXPECT_THAT(matrix_page(matrix), HasSubstr("&lt;b&gt;&amp;"));
}

TEST(MatrixPage, NeedsNothingFromOutside) {
  EXPECT_THAT(matrix_page(small_matrix()), Not(testing::ContainsRegex("https?:|<script|src=")));
}

}  // namespace
}  // namespace lockstep::reports
