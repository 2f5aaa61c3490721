// Reads trace spans: OpenTelemetry JSON (opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding),
// the output of its exporters, and Jaeger JSON. A span such as "acquire lock" covers a call. A span
// that is named after the lock alone, or after the protected work, covers the hold.
#include <algorithm>

#include "formats/logs/heuristics/lock_words.hpp"
#include "formats/logs/log_kinds.hpp"
#include "formats/logs/records/record_fields.hpp"
#include "formats/syntax/json_objects.hpp"
#include "formats/syntax/placed_json.hpp"

namespace lockstep {
namespace {

struct Span {
  LogRecord record;
  std::int64_t from = 0;
  std::int64_t to = 0;
  bool failed = false;
};

std::string text_of(const PlacedJson& value) {
  if (!value.fields.empty()) return text_of(value.fields.front().second);  // {"stringValue":"x"}
  return value.kind == PlacedJson::Kind::list ? value.canonical() : value.text;
}

bool is_json_number(const PlacedJson& value) {
  return value.kind == PlacedJson::Kind::whole || value.kind == PlacedJson::Kind::fraction;
}

/// The first of these fields that the object has, or else null.
const PlacedJson* first_field(const PlacedJson& object, std::initializer_list<const char*> names) {
  const auto* name = std::ranges::find_if(names, [&](auto one) { return object.find(one); });
  return name == names.end() ? nullptr : object.find(*name);
}

std::int64_t time_of(const PlacedJson& span, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (const std::optional<Timestamp> time = parse_timestamp(text_of(span[name]))) return time->ns;
  }
  return 0;
}

/// Accepts [{"key":"lock","value":{...}}], as in OTLP and Jaeger, and {"lock":"orders"}.
void take_attributes(const PlacedJson& attributes, RecordFields& fields) {
  for (const auto& [name, value] : attributes.members()) fields.take(name, text_of(*value));
  for (const PlacedJson& one : attributes.items)
    fields.take(text_of(one["key"]), text_of(one["value"]));
}

class SpanReader {
 public:
  /// Searches the containers of spans recursively. Spans inherit the attributes of the enclosing
  /// resource.
  void walk(const PlacedJson& value, const PlacedJson& resource_context, Place at, int depth = 0) {
    if (depth > 12) return;
    for (const PlacedJson& item : value.items) walk(item, resource_context, at, depth + 1);
    if (is_span(value)) {
      add(value, resource_context, at);
      return;
    }
    const PlacedJson* const resource = first_field(value, {"resource", "processes"});
    for (const char* name :
         {"resourceSpans", "scopeSpans", "instrumentationLibrarySpans", "data", "spans"}) {
      if (const PlacedJson* inside = value.find(name))
        walk(*inside, resource != nullptr ? *resource : resource_context, at, depth + 1);
    }
  }

  static bool is_span(const PlacedJson& value) {
    return first_field(value, {"name", "operationName"}) &&
           first_field(value, {"startTimeUnixNano", "start_time", "startTime", "timestamp"}) &&
           first_field(value, {"endTimeUnixNano", "end_time", "duration", "endTime"});
  }

  LockLog log() {
    LockLog log;
    log.utc_offset_minutes = 0;
    const bool has_release_spans = std::ranges::any_of(spans_, [](const Span& span) {
      return parse_lock_act(span.record.text) == LockAct::released;
    });
    for (const Span& span : spans_) {
      LogRecord record = span.record;
      const std::optional<LockAct> act = parse_lock_act(record.text);
      const std::string name = record.text;
      if (!act || *act == LockAct::refused) record.text += " acquired";
      std::optional<LockEvent> event = parse_lock_event(record);
      if (!event) continue;
      const bool covers_hold = has_no_lock_verb(name) && !has_release_spans;
      const auto emit = [&](LockAct what, std::int64_t time) {
        event->act = what;
        event->time = WorldTime(Duration(time));
        log.events.push_back(*event);
      };
      if (act == LockAct::released) {
        emit(LockAct::released, span.from);
      } else if (covers_hold) {
        emit(LockAct::acquired, span.from);
        emit(LockAct::released, span.to);
      } else {
        emit(LockAct::requested, span.from);
        emit(span.failed ? LockAct::refused : LockAct::acquired, span.to);
      }
    }
    return log;
  }

 private:
  void add(const PlacedJson& value, const PlacedJson& resource_context, Place at) {
    Span span;
    RecordFields fields;
    for (const PlacedJson* part : {&resource_context, &value}) {
      for (const char* name : {"attributes", "tags"}) take_attributes((*part)[name], fields);
    }
    // Jaeger has a table of processes.
    take_attributes(resource_context[text_of(value["processID"])]["tags"], fields);
    take_attributes(value["resource"]["attributes"], fields);
    span.record = std::move(fields.record());
    const std::string outcome =
        std::exchange(span.record.text, text_of(*first_field(value, {"name", "operationName"})));
    span.record.at = at;
    span.from = time_of(value, {"startTimeUnixNano", "start_time", "startTime", "timestamp"});
    span.to = time_of(value, {"endTimeUnixNano", "end_time", "endTime"});
    if (span.to == 0 && is_json_number(value["duration"])) {
      span.to = span.from + static_cast<std::int64_t>(value["duration"].number * 1000);
    }
    const std::string status = value["status"].canonical();
    span.failed = status.find("ERROR") != std::string::npos ||
                  status.find("\"code\":2") != std::string::npos ||
                  outcome.find("not acquired") != std::string::npos ||
                  parse_lock_act(outcome + " lock") == LockAct::refused;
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
    if (const auto json = read_placed_json(object->text)) reader.walk(*json, {}, object->at);
  }
  return reader.log();
}

}  // namespace lockstep
