// Spans of traces: OpenTelemetry's in JSON
// (opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding), as its exporters print them, and
// Jaeger's. A span "acquire lock" is a call, from its beginning to its end; one that is named by
// the lock alone, or by the work under it, is the hold.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/lock_log.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/syntax/json_depth.hpp"

namespace lockstep {
namespace {

using nlohmann::json;

struct Span {
  LogRecord record;
  std::int64_t from = 0;
  std::int64_t to = 0;
  bool failed = false;
};

std::string text_of(const json& value) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_object() && !value.empty()) return text_of(value.front());  // {"stringValue":"x"}
  return value.is_null() ? std::string() : value.dump();
}

std::int64_t time_of(const json& span, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (!span.contains(name)) continue;
    const std::string text = text_of(span[name]);
    if (const std::optional<ClockText> time = read_clock(text)) return time->ns;
  }
  return 0;
}

/// [{"key":"lock","value":{...}}] as OTLP and Jaeger have them, or {"lock":"orders"}.
void take_attributes(const json& attributes, RecordFields& fields) {
  if (attributes.is_object()) {
    for (const auto& item : attributes.items()) fields.take(item.key(), text_of(item.value()));
    return;
  }
  if (!attributes.is_array()) return;
  for (const json& one : attributes) {
    if (!one.is_object() || !one.contains("key") || !one.contains("value")) continue;
    fields.take(text_of(one["key"]), text_of(one["value"]));
  }
}

class SpanReader {
 public:
  /// Whatever holds spans: resourceSpans, scopeSpans, data, spans. What stands around them, such as
  /// the resource, is theirs.
  void walk(const json& value, const json& around, Place at, int depth = 0) {
    if (depth > 12) return;
    if (value.is_array()) {
      for (const json& item : value) walk(item, around, at, depth + 1);
      return;
    }
    if (!value.is_object()) return;
    if (is_span(value)) {
      add(value, around, at);
      return;
    }
    const json& resource = value.contains("resource")    ? value["resource"]
                           : value.contains("processes") ? value["processes"]
                                                         : around;
    for (const char* inside :
         {"resourceSpans", "scopeSpans", "instrumentationLibrarySpans", "data", "spans"}) {
      if (value.contains(inside)) walk(value[inside], resource, at, depth + 1);
    }
  }

  static bool is_span(const json& value) {
    const bool named = value.contains("name") || value.contains("operationName");
    const bool timed = value.contains("startTimeUnixNano") || value.contains("start_time") ||
                       value.contains("startTime") || value.contains("timestamp");
    const bool ends = value.contains("endTimeUnixNano") || value.contains("end_time") ||
                      value.contains("duration") || value.contains("endTime");
    return named && timed && ends;
  }

  LockLog log() {
    LockLog log;
    log.east = 0;
    const bool releases = std::any_of(spans_.begin(), spans_.end(), [](const Span& span) {
      return lock_act_named(span.record.text) == LockAct::lets_go;
    });
    for (const Span& span : spans_) {
      LogRecord record = span.record;
      const std::optional<LockAct> act = lock_act_named(record.text);
      const std::string name = record.text;
      if (!act || *act == LockAct::refused) record.text += " acquired";
      std::optional<LockEvent> event = lock_event_in(record);
      if (!event) continue;
      const bool holds = names_no_act(name) && !releases;
      const auto put = [&](LockAct what, std::int64_t time) {
        event->act = what;
        event->time = WorldTime(Duration(time));
        log.events.push_back(*event);
      };
      if (act == LockAct::lets_go) {
        put(LockAct::lets_go, span.from);
      } else if (holds) {
        put(LockAct::takes, span.from);
        put(LockAct::lets_go, span.to);
      } else {
        put(LockAct::asks, span.from);
        put(span.failed ? LockAct::refused : LockAct::takes, span.to);
      }
    }
    return log;
  }

 private:
  void add(const json& value, const json& around, Place at) {
    Span span;
    RecordFields fields;
    for (const json* part : {&around, &value}) {
      for (const char* name : {"attributes", "tags"}) {
        if (part->is_object() && part->contains(name)) take_attributes((*part)[name], fields);
      }
    }
    if (around.is_object() && value.contains("processID")) {  // Jaeger's table of processes
      const auto process = around.find(text_of(value["processID"]));
      if (process != around.end() && process->is_object() && process->contains("tags")) {
        take_attributes((*process)["tags"], fields);
      }
    }
    if (value.contains("resource") && value["resource"].is_object() &&
        value["resource"].contains("attributes")) {
      take_attributes(value["resource"]["attributes"], fields);
    }
    span.record = std::move(fields.record());
    const std::string outcome = std::exchange(
        span.record.text, text_of(value.value("name", value.value("operationName", json()))));
    span.record.at = at;
    span.from = time_of(value, {"startTimeUnixNano", "start_time", "startTime", "timestamp"});
    span.to = time_of(value, {"endTimeUnixNano", "end_time", "endTime"});
    if (span.to == 0 && value.contains("duration") && value["duration"].is_number()) {
      span.to = span.from + static_cast<std::int64_t>(value["duration"].get<double>() * 1000);
    }
    const std::string status = value.contains("status") ? value["status"].dump() : "";
    span.failed = status.find("ERROR") != std::string::npos ||
                  status.find("\"code\":2") != std::string::npos ||
                  outcome.find("not acquired") != std::string::npos ||
                  lock_act_named(outcome + " lock") == LockAct::refused;
    spans_.push_back(std::move(span));
  }

  std::vector<Span> spans_;
};

}  // namespace

bool are_trace_spans(std::string_view beginning) {
  const auto has = [&](std::string_view name) {
    return beginning.find(name) != std::string_view::npos;
  };
  return has("\"resourceSpans\"") || has("\"startTimeUnixNano\"") || has("\"operationName\"") ||
         (has("\"start_time\"") && has("\"end_time\"") && has("\"name\""));
}

LockLog read_trace_spans(std::string_view text) {
  SpanReader reader;
  JsonObjects objects(text);
  while (true) {
    const std::optional<PlacedText> object = objects.next().value_or(std::nullopt);
    if (!object) break;
    reader.walk(json::parse(without_deep_json(object->text), nullptr, false), json(), object->at);
  }
  return reader.log();
}

}  // namespace lockstep
