#include "reports/html/matrix_page.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "reports/diagnosis/severity.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports/wording/plain.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

struct Heading {
  std::string_view code;
  std::string_view words;
};
// Fault descriptions that are short enough for a column heading.
constexpr Heading headings[] = {
    {"0", "nothing strikes"},
    {"W", "work outlasts the lease"},
    {"G", "a client pauses"},
    {"C", "a client crashes"},
    {"Rf", "a server restarts"},
    {"Rn", "a server loses data"},
    {"Fo", "the leader changes"},
    {"J+", "the server's clock jumps on"},
    {"J-", "the server's clock jumps back"},
    {"Jc", "a client's clock jumps"},
    {"d", "clocks drift a little"},
    {"D", "clocks drift apart"},
    {"Ps", "a client is cut off"},
    {"Pa", "replies do not arrive"},
    {"S", "messages are slow"},
    {"X", "messages are lost"},
    {"T", "the grant comes late"},
    {"E", "a write comes late"},
    {"RP1", "the data checks tokens of writes"},
    {"RP2", "the data checks all tokens"},
    {"FIFO", "many wait: who is first?"},
};

std::string heading_of(const MatrixPageColumn& column) {
  const auto found = std::ranges::find(headings, column.code, &Heading::code);
  return std::string(found == std::end(headings) ? column.summary : found->words);
}

bool is_measured(const MatrixPageCell& cell) {
  return !cell.observed.empty() && cell.observed != "-";
}

Severity severity_of(const MatrixPageCell& cell) {
  if (cell.harm) return Severity::harm;
  if (cell.observed.find('L') != std::string::npos) return Severity::stuck;
  return cell.observed == "." || !is_measured(cell) ? Severity::fine : Severity::warning;
}

/// A cell's symbol, and its label for screen readers.
struct Sign {
  Severity severity;
  std::string_view symbol;
  std::string_view label;
  bool small = false;  // the symbol is a word, in small type
};
constexpr Sign signs[] = {{Severity::fine, "·", "holds"},
                          {Severity::warning, "", "two holders; no data damage was observed"},
                          {Severity::stuck, "∞", "the lock is stuck"},
                          {Severity::harm, "×", "data was damaged"}};

Sign sign_of(Severity severity) {
  return *std::ranges::find(signs, severity, &Sign::severity);
}

/// The fencing-token columns have their own codes, and a cell may have two: "ok, Rn Fo: F".
Sign sign_of_tokens(const MatrixPageCell& cell) {
  const std::string_view codes = cell.observed;
  const auto seen = [&](char code) { return codes.starts_with(code) || codes.ends_with(code); };
  if (cell.harm || seen('f') || seen('F')) return sign_of(Severity::harm);
  if (seen('d')) return {Severity::warning, "", "a rightful holder is refused"};
  return sign_of(Severity::fine);
}

/// A lock that is not FIFO does not fail.
Sign sign_of_order(const MatrixPageCell& cell) {
  if (cell.observed == "no") return {Severity::fine, "any", " order", true};
  return {Severity::fine, "1st", " come, first served, while nothing strikes", true};
}

bool is_about_tokens(const MatrixPageColumn& column) {
  return column.code.starts_with("RP");
}
bool is_about_order(const MatrixPageColumn& column) {
  return column.code == "FIFO";
}

Sign sign_of(const MatrixPageColumn& column, const MatrixPageCell& cell) {
  if (is_about_tokens(column)) return sign_of_tokens(cell);
  return is_about_order(column) ? sign_of_order(cell) : sign_of(severity_of(cell));
}

TemplateData cell_of(const MatrixPageRow& row, const MatrixPageColumn& column,
                     const MatrixPageCell& cell) {
  if (!is_measured(cell)) return {{"measured", false}};
  std::string mark;
  if (!cell.why.empty()) mark += "*";
  if (!cell.agrees) {
    mark += "!";
  } else if (!cell.enough) {
    mark += "?";
  }
  const Sign sign = sign_of(column, cell);
  const std::string hint =
      fmt::format("{} under {}: expected {}, observed {}; {} runs, {} met by the fault", row.lock,
                  column.code, cell.expected, cell.observed, cell.runs, cell.overlapping_runs);
  return {{"measured", true},
          {"differs", !cell.agrees || !cell.enough},
          {"hint", hint},
          {"timeline", cell.timeline},
          {"severity", name_of(sign.severity)},
          {"symbol", sign.symbol},
          {"small", sign.small},
          {"marks", mark},
          {"label", sign.label}};
}

/// The uses for which a lock is safe, according to all its results.
enum class Use : std::uint8_t {
  anything,
  work_that_may_block,
  data_in_same_store,
  fenced_data,
  idempotent_work,
  unknown
};
struct Tier {
  Use use;
  std::string_view title;
  std::string_view text;
  std::string_view count;  // "3 locks held in every test"
};
constexpr Tier tiers[] = {
    {Use::anything, "For anything", "Nothing went wrong in any test.", "held in every test"},
    {Use::work_that_may_block, "For work that may wait for ever",
     "It excludes, but after some faults nobody gets the lock again.", "may stay locked for ever"},
    {Use::data_in_same_store, "For data in the lock's own store",
     "The store checks the lock as it writes, and so takes no write of a client that has lost it.",
     "guarded only data in the lock's own store"},
    {Use::fenced_data, "For data that refuses old tokens",
     "Two clients may overlap; data that checks the tokens takes no late write.",
     "let two in and left it to tokens to stop the late one"},
    {Use::idempotent_work, "For work that may be done twice",
     "Two clients may overlap, and no test showed that the late one is always stopped.",
     "let two in with nothing shown to stop the late one"},
    {Use::unknown, "Not tested enough to say",
     "Tests were left out, or their faults met too few holds.", "had too few tests to say"},
};

bool is_fully_tested(const MatrixPageRow& row, const MatrixPage& matrix) {
  const auto is_conclusive = [](const MatrixPageCell& cell) {
    return !cell.observed.empty() && cell.enough;
  };
  return !matrix.lacks_columns && row.cells.size() == matrix.columns.size() &&
         std::ranges::all_of(row.cells, is_conclusive);
}

Use use_of(const MatrixPageRow& row, const MatrixPage& matrix) {
  Severity worst = Severity::fine;
  bool two = false;
  bool checked = false;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const MatrixPageCell& cell = row.cells[i];
    const MatrixPageColumn& column = matrix.columns[i];
    if (column.code == "RP2") {
      // If the lock's sources disagree, passing runs are not enough to recommend it.
      checked = is_measured(cell) && cell.enough && cell.why.empty() &&
                sign_of_tokens(cell).severity == Severity::fine;
    }
    if (is_about_tokens(column) || is_about_order(column)) continue;
    worst = std::max(worst, severity_of(cell));
    two = two || cell.observed.find_first_of("Vv") != std::string::npos;
  }
  if (two || worst == Severity::harm) return checked ? Use::fenced_data : Use::idempotent_work;
  // One run can disprove mutual exclusion, but a recommendation needs all tests.
  if (!is_fully_tested(row, matrix)) return Use::unknown;
  if (row.guards_its_data) return Use::data_in_same_store;
  return worst == Severity::fine ? Use::anything : Use::work_that_may_block;
}

std::vector<TemplateData> rows_of(const MatrixPage& matrix, const Tier& tier) {
  std::vector<TemplateData> rows;
  for (const MatrixPageRow& row : matrix.rows) {
    if (use_of(row, matrix) != tier.use) continue;
    std::vector<TemplateData> cells;
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      cells.push_back(cell_of(row, matrix.columns[i], row.cells[i]));
    }
    rows.push_back({{"lock", row.lock}, {"summary", row.summary}, {"cells", cells}});
  }
  return rows;
}

std::vector<TemplateData> tiers_of(const MatrixPage& matrix) {
  std::vector<TemplateData> shown;
  for (const Tier& tier : tiers) {
    const std::vector<TemplateData> rows = rows_of(matrix, tier);
    if (!rows.empty())
      shown.push_back({{"title", tier.title}, {"text", tier.text}, {"rows", rows}});
  }
  return shown;
}

/// Says how many locks are in each tier.
std::string lead_of(const MatrixPage& matrix) {
  std::vector<std::string> parts;
  for (const Tier& tier : tiers) {
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(
        matrix.rows, [&](const MatrixPageRow& row) { return use_of(row, matrix) == tier.use; }));
    if (count > 0) parts.push_back(fmt::format("{} {}", grouped(count), tier.count));
  }
  return fmt::format("Of {}, {}.", counted(matrix.rows.size(), "lock"), listed(parts));
}

std::vector<TemplateData> columns_of(const MatrixPage& matrix) {
  std::vector<TemplateData> shown;
  for (const MatrixPageColumn& column : matrix.columns) {
    shown.push_back(
        {{"code", column.code}, {"summary", column.summary}, {"heading", heading_of(column)}});
  }
  return shown;
}

std::vector<TemplateData> reasons_of(const MatrixPage& matrix) {
  std::map<std::string, std::string> where;  // reason -> the cells that cite it
  for (const MatrixPageRow& row : matrix.rows) {
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      if (row.cells[i].why.empty()) continue;
      where[row.cells[i].why] += fmt::format(" {}/{}", row.lock, matrix.columns[i].code);
    }
  }
  std::vector<TemplateData> reasons;
  for (const auto& [why, cells] : where) {
    reasons.push_back({{"cells", cells.substr(1)}, {"reason", why}});
  }
  return reasons;
}

std::vector<TemplateData> locks_of(const MatrixPage& matrix) {
  std::vector<TemplateData> locks;
  for (const MatrixPageRow& row : matrix.rows) {
    locks.push_back({{"lock", row.lock},
                     {"summary", row.summary},
                     {"claims", row.claims},
                     {"source", row.source}});
  }
  return locks;
}

std::string summary_of(const MatrixPage& matrix) {
  std::uint64_t cells = 0;
  std::uint64_t agreeing = 0;
  std::uint64_t runs = 0;
  for (const MatrixPageRow& row : matrix.rows) {
    for (const MatrixPageCell& cell : row.cells) {
      if (cell.observed.empty()) continue;
      ++cells;
      agreeing += cell.agrees && cell.enough;
      runs += cell.runs;
    }
  }
  return fmt::format("{}, {}: {} as expected, {} not.{}", counted(cells, "cell"),
                     counted(runs, "run"), agreeing, cells - agreeing,
                     matrix.interrupted ? " It was interrupted: the rest was not measured." : "");
}

}  // namespace

std::string matrix_page(const MatrixPage& matrix) {
  return render_page(embedded::matrix_html, "Which lock may I use where?", PagePolicy::nothing,
                     {{"style", embedded::matrix_css},
                      {"summary", summary_of(matrix)},
                      {"lead", lead_of(matrix)},
                      {"command", matrix.command},
                      {"columns", columns_of(matrix)},
                      {"width", matrix.columns.size() + 1},
                      {"tiers", tiers_of(matrix)},
                      {"reasons", reasons_of(matrix)},
                      {"locks", locks_of(matrix)}});
}

}  // namespace lockstep::reports
