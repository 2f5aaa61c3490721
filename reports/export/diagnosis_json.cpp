#include "reports/export/diagnosis_json.hpp"

#include <nlohmann/json.hpp>

#include "findings/diagnosis/code_excerpts.hpp"

namespace lockstep::reports {
namespace {

constexpr std::pair<const char*, std::string StepDetail::*> detail_texts[] = {
    {"unit", &StepDetail::lane},     {"request", &StepDetail::request},
    {"reply", &StepDetail::reply},   {"context", &StepDetail::context},
    {"lock", &StepDetail::lock},     {"holder", &StepDetail::holder},
    {"object", &StepDetail::object}, {"meaning", &StepDetail::meaning},
    {"server", &StepDetail::server}};

constexpr std::pair<const char*, bool StepDetail::*> detail_flags[] = {
    {"acquires", &StepDetail::acquires},
    {"writes", &StepDetail::writes},
    {"uncertain", &StepDetail::is_uncertain}};

void write_line(JsonWriter& json, const SourceLine& code, bool with_surrounding) {
  json.field("file", code.file).field("line", code.line).field("function", code.function);
  json.field("code", code.text).field("library", code.library);
  if (with_surrounding && !code.surrounding.empty())
    json.field("surrounding", code.surrounding).field("first_surrounding", code.first_surrounding);
}

SourceLine line_in(const nlohmann::json& one) {
  return {one.at("file"),
          one.at("line"),
          one.at("function"),
          one.at("code"),
          one.value("library", ""),
          one.value("installed", false),
          one.value("surrounding", std::vector<std::string>()),
          one.value("first_surrounding", 0)};
}

StepKind kind_named(const std::string& name) {
  for (auto kind = StepKind::acquired; kind != StepKind::witness;
       kind = static_cast<StepKind>(static_cast<int>(kind) + 1)) {
    if (name_of(kind) == name) return kind;
  }
  return StepKind::witness;
}

void write_steps(JsonWriter& json, const char* key, const std::vector<StoryStep>& steps) {
  json.key(key).array();
  for (const StoryStep& step : steps) {
    json.object().field("at_ns", nanos(step.at)).field("node", step.who).field("text", step.text);
    json.field("mark", step.mark).field("deciding", step.importance != Importance::context);
    for (const auto& [name, member] : detail_texts) json.field(name, step.detail.*member);
    for (const auto& [name, member] : detail_flags) json.field(name, step.detail.*member);
    json.field("kind", name_of(step.kind)).field("times", step.detail.times);
    json.field("code_rank", step.detail.code_rank);
    write_line(json, step.detail.code, !step.mark.empty() || step.detail.code_rank > 0);
    json.key("stack").array();
    for (const SourceLine& frame : step.detail.stack) {
      json.object().field("installed", frame.is_installed);
      write_line(json, frame, step.detail.code_rank > 0 && &frame == &step.detail.stack.front());
      json.end();
    }
    json.end().end();
  }
  json.end();
}

StoryStep step_in(const nlohmann::json& one) {
  StoryStep step{.at = WorldTime(Duration(one.at("at_ns").get<std::int64_t>())),
                 .kind = kind_named(one.value("kind", "")),
                 .who = one.at("node"),
                 .text = one.at("text"),
                 .mark = one.at("mark"),
                 .importance = one.at("deciding") ? Importance::essential : Importance::context};
  for (const auto& [name, member] : detail_texts) step.detail.*member = one.value(name, "");
  for (const auto& [name, member] : detail_flags) step.detail.*member = one.at(name);
  step.detail.times = one.value("times", std::uint64_t{1});
  step.detail.code_rank = one.value("code_rank", 0);
  step.detail.code = line_in(one);
  for (const nlohmann::json& frame : one.value("stack", nlohmann::json::array()))
    step.detail.stack.push_back(line_in(frame));
  return step;
}

}  // namespace

void write_cause_data(JsonWriter& json, const Diagnosis& diagnosis) {
  json.field("anomaly", diagnosis.anomaly).field("mechanism", diagnosis.mechanism);
  json.field("lock_history", diagnosis.has_lock_history);
  json.key("code").array();
  for (const CodeExcerpt& excerpt : code_excerpts(diagnosis)) {
    if (excerpt.line.file.empty()) continue;
    write_line(json.object(), excerpt.line, false);
    json.key("callers").array();
    for (const SourceLine& caller : excerpt.callers) {
      write_line(json.object(), caller, false);
      json.end();
    }
    json.end().end();
  }
  json.end();
  write_steps(json, "steps", diagnosis.steps);
  if (diagnosis.window.empty()) return;
  write_steps(json, "window", diagnosis.window);
  json.key("differences").array();
  for (const DataDifference& one : diagnosis.differences)
    json.object()
        .field("object", one.object)
        .field("expected", one.expected)
        .field("actual", one.actual)
        .end();
  json.end();
}

void read_cause_data(const nlohmann::json& json, Diagnosis& diagnosis) {
  diagnosis.steps = diagnosis.evidence;
  if (!json.contains("steps")) return;
  diagnosis.anomaly = json.at("anomaly");
  diagnosis.mechanism = json.at("mechanism");
  diagnosis.has_lock_history = json.value("lock_history", false);
  diagnosis.steps.clear();
  for (const nlohmann::json& one : json.at("steps")) {
    const StoryStep& step = diagnosis.steps.emplace_back(step_in(one));
    for (StoryStep& shown : diagnosis.evidence) {
      if (shown.at == step.at && shown.text == step.text) shown.detail = step.detail;
    }
  }
  if (!json.contains("window")) return;
  for (const nlohmann::json& one : json.at("window")) diagnosis.window.push_back(step_in(one));
  for (const nlohmann::json& one : json.at("differences"))
    diagnosis.differences.push_back({one.at("object"), one.at("expected"), one.at("actual")});
}

}  // namespace lockstep::reports
