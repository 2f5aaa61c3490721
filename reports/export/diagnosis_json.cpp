#include "reports/export/diagnosis_json.hpp"

#include <nlohmann/json.hpp>

namespace lockstep::reports {
namespace {

constexpr std::pair<const char*, std::string StepDetail::*> detail_texts[] = {
    {"unit", &StepDetail::lane},    {"request", &StepDetail::request},
    {"reply", &StepDetail::reply},  {"context", &StepDetail::context},
    {"lock", &StepDetail::lock},    {"holder", &StepDetail::holder},
    {"object", &StepDetail::object}};

constexpr std::pair<const char*, bool StepDetail::*> detail_flags[] = {
    {"acquires", &StepDetail::acquires},
    {"writes", &StepDetail::writes},
    {"uncertain", &StepDetail::is_uncertain}};

}  // namespace

void write_cause_data(JsonWriter& json, const Diagnosis& diagnosis) {
  json.field("anomaly", diagnosis.anomaly).field("mechanism", diagnosis.mechanism);
  json.key("steps").array();
  for (const StoryStep& step : diagnosis.steps) {
    json.object().field("at_ns", nanos(step.at)).field("node", step.who).field("text", step.text);
    json.field("mark", step.mark).field("deciding", step.importance != Importance::context);
    for (const auto& [name, member] : detail_texts) json.field(name, step.detail.*member);
    for (const auto& [name, member] : detail_flags) json.field(name, step.detail.*member);
    const SourceLine& code = step.detail.code;
    json.field("file", code.file).field("line", code.line).field("function", code.function);
    json.field("code", code.text).end();
  }
  json.end();
}

void read_cause_data(const nlohmann::json& json, Diagnosis& diagnosis) {
  diagnosis.steps = diagnosis.evidence;
  if (!json.contains("steps")) return;
  diagnosis.anomaly = json.at("anomaly");
  diagnosis.mechanism = json.at("mechanism");
  diagnosis.steps.clear();
  for (const nlohmann::json& one : json.at("steps")) {
    StoryStep step{.at = WorldTime(Duration(one.at("at_ns").get<std::int64_t>())),
                   .who = one.at("node"),
                   .text = one.at("text"),
                   .mark = one.at("mark"),
                   .importance = one.at("deciding") ? Importance::essential : Importance::context};
    for (const auto& [name, member] : detail_texts) step.detail.*member = one.at(name);
    for (const auto& [name, member] : detail_flags) step.detail.*member = one.at(name);
    step.detail.code = {one.at("file"), one.at("line"), one.at("function"), one.at("code")};
    for (StoryStep& shown : diagnosis.evidence) {
      if (shown.at == step.at && shown.text == step.text) shown.detail = step.detail;
    }
    diagnosis.steps.push_back(std::move(step));
  }
}

}  // namespace lockstep::reports
