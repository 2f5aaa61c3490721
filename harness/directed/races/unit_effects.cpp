#include "harness/directed/races/unit_effects.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <span>
#include <tuple>

#include "checker/work/footprint.hpp"
#include "core/lower_case.hpp"
#include "core/without_ids.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {
namespace {

std::span<const UnitRun> units_from_comparison_on(const Outcome& outcome) {
  const std::span all(unit_log_of(outcome).units);
  return all.subspan(std::min(order_in(outcome.scenario).compared_from, all.size()));
}

/// Of the unit's first response.
std::span<const Field> headers_of(const UnitRun& run, const EventLog& log) {
  const auto request = std::ranges::find_if(log.events, [&](const Event& one) {
    return one.sent >= run.from && one.protocol == Protocol::http && !log.is_from_application(one);
  });
  if (run.unit.is_job() || request == log.events.end()) return {};
  return request->result.headers;
}

/// An entity tag has quotation marks, and a weak one also the prefix W/.
std::string_view without_quotes(std::string_view text) {
  if (text.starts_with("W/\"")) text.remove_prefix(2);
  return text.size() > 1 && text.starts_with('"') && text.ends_with('"')
             ? text.substr(1, text.size() - 2)
             : text;
}

void add_texts(const std::vector<Datum>& data, std::set<std::string_view>& texts) {
  for (const Datum& datum : data) {
    texts.insert(without_quotes(datum.bytes));
    add_texts(datum.items, texts);
  }
}

/// The value may be all of the header, or one of its parameters, as in a cookie.
bool has_stored_value(std::string_view header, const std::set<std::string_view>& stored) {
  const auto is_stored = [&](std::string_view text) {
    return !text.empty() && stored.contains(without_quotes(text));
  };
  for (std::size_t at = 0, end = 0; at < header.size(); at = end + 1) {
    end = std::min(header.find_first_of("=;, ", at), header.size());
    if (is_stored(header.substr(at, end - at))) return true;
  }
  return is_stored(header);
}

void mark_last_replacements(Data& data) {
  std::set<std::pair<std::string, std::string>> replaced;
  for (DataItem& item : data | std::views::reverse) {
    const auto call = item.fields.find("call");
    const std::size_t space =
        call == item.fields.end() ? std::string::npos : call->second.find(' ');
    if (space != std::string::npos && replaces_resource(call->second.substr(0, space)))
      item.fields["last"] =
          replaced.emplace(item.object, call->second.substr(space)).second ? "yes" : "no";
  }
}

/// Which worker takes an entry depends on chance. It counts only if other data names that worker.
void drop_unnamed_consumers(Data& data) {
  const auto has_consumer = [](const DataItem& item) {
    return item.is_of_key && item.fields.contains(consumer_field);
  };
  if (std::ranges::none_of(data, has_consumer)) return;
  std::set<std::string> named;
  for (const DataItem& item : data) {
    if (has_consumer(item) || item.count < 0) continue;
    for (const std::string& value : std::views::values(item.fields)) named.insert(value);
  }
  for (DataItem& item : data) {
    if (has_consumer(item) && !named.contains(item.fields.at(consumer_field)))
      item.fields.erase(consumer_field);
  }
}

DataItem message_item(const Event& event, const std::string& channel) {
  std::string message = event.protocol == Protocol::redis ? "" : event.statement;
  for (const Datum& word : event.parameters) message += (message.empty() ? "" : " ") + word.bytes;
  return {without_ids(channel), {{"message", message}}};
}

}  // namespace

std::set<std::string> stored_headers_in(const Outcome& outcome) {
  std::set<std::string> names;
  for (const UnitRun& run : units_from_comparison_on(outcome)) {
    const EventLog& log = *outcome.record.events;
    std::set<std::string_view> stored;
    for (const std::size_t index : run.events) {
      const Event& event = log.events[index];
      if (!is_data_store(event.protocol)) continue;
      add_texts(event.parameters, stored);
      for (const std::vector<Datum>& row : event.result.rows) add_texts(row, stored);
      for (const DataAccess& access : event.accesses) {
        for (const Field& field : access.values) stored.insert(without_quotes(field.value.bytes));
      }
    }
    for (const Field& header : headers_of(run, log)) {
      if (has_stored_value(header.value.bytes, stored)) names.insert(header.name);
    }
  }
  names.erase("content-length");
  names.erase("date");
  return names;
}

std::set<std::string> headers_differing_between(const Outcome& one, const Outcome& other) {
  const auto headers_in = [](const Outcome& outcome) {
    std::set<std::tuple<std::string, std::string, std::string>> all;
    for (const UnitRun& run : units_from_comparison_on(outcome)) {
      for (const Field& header : headers_of(run, *outcome.record.events))
        all.emplace(header.name, request_label(run.unit), header.value.bytes);
    }
    return all;
  };
  std::vector<std::tuple<std::string, std::string, std::string>> different;
  std::ranges::set_symmetric_difference(headers_in(one), headers_in(other),
                                        std::back_inserter(different));
  std::set<std::string> names;
  for (const auto& header : different) names.insert(std::get<0>(header));
  names.erase("content-length");
  names.erase("date");
  return names;
}

Data effects_of(const Outcome& outcome, const std::set<std::string>& headers) {
  Data data = unit_log_of(outcome).data;
  mark_last_replacements(data);
  drop_unnamed_consumers(data);
  std::map<std::pair<WorldTime, std::size_t>, const Event*> messages;  // in the order of delivery
  for (const UnitRun& run : units_from_comparison_on(outcome)) {
    const EventLog& log = *outcome.record.events;
    for (const std::size_t index : run.events) {
      const Event& event = log.events[index];
      const std::string channel = channel_of(event);
      const bool is_undone = event.transaction != event.index && !event.committed_by;
      if (!channel.empty() && event.result.is_ok() && !(event.transaction && is_undone))
        messages[{log.events[event.committed_by.value_or(index)].replied, index}] = &event;
    }
    if (headers.empty()) continue;
    const auto response = std::ranges::find_if(data, [&](const DataItem& item) {
      return item.object == responses_object &&
             item.fields.at(request_field) == request_label(run.unit);
    });
    for (const Field& header : headers_of(run, log)) {
      if (response != data.end() && headers.contains(header.name))
        response->fields["header." + header.name] += header.value.bytes + " ";
    }
  }
  std::map<std::string, std::size_t> counts;
  for (const Event* event : std::views::values(messages)) {
    const std::string channel = channel_of(*event);
    data.push_back(message_item(*event, channel));
    data.back().fields[position_field] = std::to_string(++counts[channel]);
  }
  return data;
}

}  // namespace lockstep::directed
