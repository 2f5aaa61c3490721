// The report "sarif": violations as results of static analysis, which code hosts show beside the
// code (SARIF 2.1.0, OASIS Standard, 2020).
#include <fmt/core.h>

#include <algorithm>
#include <cctype>

#include "checker/property.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "reports/report.hpp"

namespace lockstep::reports {
namespace {

void write_text(JsonWriter& json, std::string_view name, const std::string& text) {
  json.key(name).object().field("text", text).end();
}

void write_tool(JsonWriter& json, const CheckSuite& suite) {
  json.key("tool").object().key("driver").object().field("name", "lockstep");
  json.key("rules").array();
  for (const CheckCase& one : suite.cases) {
    json.object().field("id", one.name);
    const Property* const property = find_property(one.name);
    write_text(json, "shortDescription",
               !one.description.empty() ? one.description
               : property != nullptr    ? std::string(property->summary)
                                        : one.name);
    json.key("properties").object().field("result", name_of(result_of(one))).end();
    json.end();
  }
  json.end().end().end();
}

/// An accepted risk is such a pass.
bool is_pass_with_remark(const CheckCase& one) {
  return result_of(one) == CheckResult::pass && !one.remark.empty();
}

/// Code hosts show every result as an alert, so only findings and open questions are results.
bool is_finding(const CheckCase& one) {
  const CheckResult result = result_of(one);
  return result == CheckResult::fail || result == CheckResult::unknown || is_pass_with_remark(one);
}

/// Result::kind and Result::level, which belong together.
struct SarifResult {
  std::string_view kind;
  std::string_view level;
};

SarifResult sarif_result(const CheckCase& one) {
  if (!one.failure.empty()) return {"fail", "error"};
  return one.undecided ? SarifResult{"open", "none"} : SarifResult{"fail", "note"};
}

std::string message_of(const CheckCase& one) {
  const std::string text = !one.failure.empty() ? one.failure
                           : one.undecided      ? undecided_text(one)
                                                : one.remark + " (not guaranteed)";
  return one.detail.empty() ? text : text + "\n" + one.detail;
}

/// A path as a URI reference (RFC 3986).
std::string uri_of(std::string_view path) {
  while (path.starts_with("./")) path.remove_prefix(2);
  std::string uri = path.starts_with('/') ? "file://" : "";
  for (const char c : path) {
    const auto byte = static_cast<unsigned char>(c);
    const bool plain = std::isalnum(byte) != 0 || std::string_view("/-._~").find(c) != path.npos;
    uri += plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return uri;
}

/// GitHub rejects a whole file if one result has no physical location. A sweep of a built-in lock
/// has no file, so it names the one that `-o` writes.
void write_physical_location(JsonWriter& json, const CheckCase& one, const SourceLine& own = {}) {
  const SourceLine code = own.file.empty() ? SourceLine{one.file, one.line} : own;
  json.key("physicalLocation").object().key("artifactLocation").object();
  json.field("uri", code.file.empty() ? "scenario.toml" : uri_of(code.file)).end();
  json.key("region").object().field("startLine", std::max(code.line, 1)).end().end();
}

void write_notification(JsonWriter& json, std::string_view level, const std::string& text) {
  json.object().field("level", level);
  write_text(json, "message", text);
  json.end();
}

/// Says what was not tested, so that the lack of a result is not taken for a pass.
void write_invocation(JsonWriter& json, const CheckSuite& suite) {
  json.key("invocations").array().object();
  json.field("executionSuccessful", std::ranges::none_of(suite.cases, &CheckCase::is_error));
  json.key("toolExecutionNotifications").array();
  for (const std::string& warning : suite.warnings) write_notification(json, "warning", warning);
  json.end().end().end();
}

void write_steps(JsonWriter& json, const CheckCase& one) {
  if (one.steps.empty()) return;
  json.key("codeFlows").array().object().key("threadFlows").array().object();
  json.key("locations").array();
  for (std::size_t i = 0; i < one.steps.size(); ++i) {
    json.object().key("location").object();
    write_physical_location(json, one,
                            i < one.step_lines.size() ? one.step_lines[i] : SourceLine());
    write_text(json, "message", one.steps[i]);
    json.end().end();
  }
  json.end().end().end().end().end();
}

void write_result(JsonWriter& json, const CheckSuite& suite, std::size_t rule) {
  const CheckCase& one = suite.cases[rule];
  const auto [kind, level] = sarif_result(one);
  json.object().field("ruleId", one.name).field("ruleIndex", rule);
  json.field("kind", kind).field("level", level);
  write_text(json, "message", message_of(one));
  json.key("locations").array().object();
  write_physical_location(json, one);
  json.key("logicalLocations").array().object();
  json.field("name", suite.name).field("kind", "module").end().end();
  json.end().end();
  write_steps(json, one);
  json.key("partialFingerprints").object();
  json.field("check/v1", suite.name + ": " + one.name).end().end();
}

std::string sarif_of(const CheckSuite& suite) {
  JsonWriter json;
  json.object();
  json.field("$schema", "https://json.schemastore.org/sarif-2.1.0.json").field("version", "2.1.0");
  json.key("runs").array().object();
  write_tool(json, suite);
  json.key("automationDetails").object().field("id", suite.name + "/seed " + suite.seed).end();
  write_invocation(json, suite);
  json.key("results").array();
  for (std::size_t i = 0; i < suite.cases.size(); ++i) {
    if (is_finding(suite.cases[i])) write_result(json, suite, i);
  }
  json.end().end().end().end();
  return json.text() + "\n";
}

}  // namespace

Report sarif() {
  return {.name = "sarif",
          .summary = "violations as SARIF 2.1.0, for code scanning tools",
          .file_name = "lockstep.sarif",
          .on_request = true,
          .write_checks = sarif_of};
}

}  // namespace lockstep::reports
