#include "cli/libraries/table_json.hpp"

#include <nlohmann/json.hpp>
#include <stdexcept>

#include "formats/syntax/json_writer.hpp"
#include "reports/assess/library_ranking.hpp"

namespace lockstep {
namespace {

using reports::LibraryCell;
using reports::LibraryRow;
using reports::LossNotice;

void write_cell(const LibraryCell& cell, JsonWriter& json) {
  json.object().field("fault", cell.fault).field("result", name_of(cell.result));
  json.field("runs", cell.runs);
  if (cell.runs > 0) json.field("seed", cell.seed).field("again", cell.again);
  if (cell.notified != LossNotice::not_applicable) json.field("told", name_of(cell.notified));
  if (!cell.sentence.empty()) json.field("sentence", cell.sentence);
  if (is_failure(cell))
    json.field("answerable", name_of(cell.answerable)).field("remedy", cell.remedy);
  if (!cell.story.empty()) json.field("timeline", cell.story);
  if (!cell.report.empty()) json.field("report", cell.report);
  json.end();
}

void write_summary(const LibraryRow& row, JsonWriter& json) {
  json.field("runs", row.runs).field("partial", row.is_partial).field("inputs", row.inputs);
  json.field("renewal", renewal_of(row)).field("fencing_tokens", row.has_tokens);
  json.field("loss_notice", name_of(row.notice));
  if (row.blocked_by_crash) json.field("blocked_after_crash_ns", row.blocked_by_crash->count());
  json.field("faults_with_bugs", row.faults_with_bugs).key("risks").array();
  for (const reports::LibraryRisk& risk : row.risks) {
    json.object().field("name", risk.name).field("margin", margin_of(risk));
    json.field("safe_size", risk.margin).field("remedy", risk.remedy).end();
  }
  json.end().key("tests").array();
  for (const reports::LibraryTest& test : row.tests) {
    json.object().field("failover", test.is_failover).field("status", name_of(test.status));
    json.field("summary", test.summary).field("page", test.page).end();
  }
  json.end();
}

/// The value from zero to `last` that has this name.
template <class Enum>
Enum value_named(const std::string& name, Enum last) {
  for (int value = 0; value <= static_cast<int>(last); ++value) {
    if (name_of(static_cast<Enum>(value)) == name) return static_cast<Enum>(value);
  }
  throw std::invalid_argument(name);
}

LibraryCell read_cell(const nlohmann::json& json) {
  LibraryCell cell{.fault = json.at("fault"),
                   .result = value_named(json.at("result"), reports::LibraryResult::update_lost),
                   .notified = value_named(json.value("told", ""), LossNotice::never),
                   .remedy = json.value("remedy", ""),
                   .sentence = json.value("sentence", ""),
                   .runs = json.at("runs"),
                   .seed = json.value("seed", std::uint64_t{0}),
                   .again = json.value("again", ""),
                   .story = json.value("timeline", ""),
                   .report = json.value("report", "")};
  if (is_failure(cell))
    cell.answerable = value_named(json.at("answerable"), reports::ResponsibleParty::library);
  return cell;
}

LibraryRow read_row(const nlohmann::json& json) {
  LibraryRow row;
  row.name = json.at("name");
  row.inputs = json.at("inputs");
  row.runs = json.at("runs");
  row.has_tokens = json.at("fencing_tokens");
  row.notice = value_named(json.at("loss_notice"), LossNotice::never);
  if (json.contains("blocked_after_crash_ns"))
    row.blocked_by_crash = Duration(json.at("blocked_after_crash_ns").get<std::int64_t>());
  json.at("faults_with_bugs").get_to(row.faults_with_bugs);
  for (const nlohmann::json& risk : json.at("risks"))
    row.risks.push_back({risk.at("name"), risk.at("safe_size"), risk.at("remedy")});
  for (const nlohmann::json& test : json.at("tests")) {
    row.tests.push_back({test.at("failover"), value_named(test.at("status"), TestStatus::unknown),
                         test.at("summary"), test.at("page")});
  }
  for (const nlohmann::json& cell : json.at("cells")) row.cells.push_back(read_cell(cell));
  return row;
}

}  // namespace

std::string libraries_json(const reports::LibraryTable& table) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "libraries");
  json.field("interrupted", table.interrupted).key("recommendations").array();
  for (const reports::Recommendation& one : recommendations_of(table)) {
    json.object().field("language", one.language).field("store", one.store);
    json.field("reason", one.reason).key("libraries").array();
    for (const LibraryRow* row : one.rows) json.value(row->name);
    json.end().end();
  }
  json.end().key("libraries").array();
  for (const LibraryRow& row : table.rows) {
    json.object().field("name", row.name).field("title", row.title);
    json.field("version", row.version).field("language", row.language);
    json.field("service", row.service).field("ends_with", row.lifetime);
    json.field("status", name_of(status_of(row))).field("advice", advice_for(table, row));
    json.field("source", row.source).field("missing", row.missing);
    json.field("purpose", row.purpose).field("outdated", row.outdated);
    json.field("confirmed_in", row.confirmed_in);
    write_summary(row, json);
    json.key("cells").array();
    for (const LibraryCell& cell : row.cells) write_cell(cell, json);
    json.end().end();
  }
  json.end().end();
  return json.text() + "\n";
}

std::vector<LibraryRow> finished_rows_in(const std::string& json) {
  try {
    std::vector<LibraryRow> rows;
    const nlohmann::json table = nlohmann::json::parse(json);
    for (const nlohmann::json& row : table.at("libraries")) {
      if (!row.value("inputs", "").empty()) rows.push_back(read_row(row));
    }
    return rows;
  } catch (const std::exception&) {
    return {};
  }
}

}  // namespace lockstep
