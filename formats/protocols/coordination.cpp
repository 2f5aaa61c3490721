#include "formats/protocols/coordination.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/cut.hpp"
#include "core/session_keys.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {

std::string dotted_bytes(std::string_view bytes) {
  std::string text(bytes.substr(0, longest_text + 1));
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '.');
  return text;
}

void append_item(std::string& text, std::string_view item, std::string_view separator) {
  if (item.empty() || text.size() > longest_text) return;
  if (!text.empty()) text += separator;
  text += item;
}

Event& begin_call(EventSink& sink, Event event) {
  event.text = cut(event.text, longest_text);
  if (std::ranges::any_of(event.accesses, &DataAccess::writes)) event.action = Event::Action::write;
  Event& added = sink.add(std::move(event));
  added.transaction = added.index;
  return added;
}

void finish_call(EventSink& sink, Event& event, const std::string& error) {
  EventResult& result = event.result;
  result.status = error.empty() ? EventResult::Status::ok : EventResult::Status::error;
  result.code = error;
  if (result.text.empty()) result.text = error.empty() ? "OK" : error;
  result.text = cut(result.text, longest_text);
  if (error.empty()) event.committed_by = event.index;
  sink.complete(event);
}

void add_notification(EventSink& sink, Protocol protocol, const std::string& key,
                      std::string_view name, std::string_view change, bool is_deleted) {
  Event event{.protocol = protocol,
              .action = Event::Action::received,
              .name = "NOTIFICATION",
              .shape = fmt::format("notification that {} {}", shape_of_key(key), change),
              .text = cut(fmt::format("learns that {} {}", name, change), longest_text),
              .result = {EventResult::Status::ok}};
  if (is_deleted) event.facts.push_back({.kind = SessionFact::Kind::absent, .key = key});
  sink.complete(sink.add(std::move(event)));
}

}  // namespace lockstep::protocols
