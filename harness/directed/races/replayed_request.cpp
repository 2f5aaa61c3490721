#include "harness/directed/races/replayed_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "core/without_ids.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::directed {
namespace {

void note_accesses(const Event& event, ReplayedRequest& request) {
  for (const DataAccess& access : event.accesses) {
    for (const Field& field : access.where) request.selectors.insert(field.value.bytes);
    for (const std::vector<Field>* fields : {&access.where, &access.values}) {
      for (const Field& field : *fields) request.literals.insert(field.value.bytes);
    }
    for (const Field& field : access.values) {
      if (!field.time && !field.value.is_null())
        request.written[fmt::format("{} {}", without_ids(access.object), field.name)] =
            field.value.bytes;
    }
    const bool has_condition =
        !access.where.empty() || access.has_other_condition || access.server_picks_rows;
    request.empties_table |= access.kind == DataAccess::Kind::remove && !has_condition &&
                             (is_sql(event.protocol) || access.object.empty());
  }
}

void note_headers(const Event& event, ReplayedRequest& request) {
  for (const Field& header : event.result.headers) {
    if (header.name == "content-type") request.media_type = header.value.bytes;
    if (header.name != "set-cookie") continue;
    const std::string& text = header.value.bytes;
    const std::string pair = text.substr(0, text.find(';'));
    const std::string attributes = ascii_upper(text.substr(pair.size()));
    const bool has_expired = attributes.find("MAX-AGE=0") != std::string::npos ||
                             attributes.find("1970 00:00") != std::string::npos;
    request.cookies[pair.substr(0, pair.find('='))] =
        has_expired ? "" : pair.substr(pair.find('=') + 1);
  }
}

void add_values_of_data(const std::vector<Datum>& data, ResponseTerms& values) {
  for (const Datum& datum : data) {
    add_term_values(datum.bytes, values);
    add_values_of_data(datum.items, values);
  }
}

/// Finds which terms of each response came from a store.
class StoredTerms {
 public:
  void add(const Event& event) {
    ResponseTerms sent;
    add_term_values(event.statement, sent);
    add_values_of_data(event.parameters, sent);
    for (const std::string& value : sent) {
      if (may_change(event) && !prepared_.contains(value)) written_.insert(value);
    }
    ResponseTerms received;
    for (const std::string& column : event.result.columns) add_term_values(column, received);
    for (const std::vector<Datum>& row : event.result.rows) add_values_of_data(row, received);
    for (const std::string& value : received) {
      if (!written_.contains(value)) prepared_.insert(value);
    }
    of_request_.merge(sent);
    of_request_.merge(received);
  }

  void end_request(ReplayedResponse& response) {
    for (const std::string& term : response.terms) {
      if (!of_request_.contains(value_of_term(term))) continue;
      response.stored.insert(term);
      if (prepared_.contains(value_of_term(term))) response.prepared.insert(term);
    }
    of_request_.clear();
  }

 private:
  ResponseTerms of_request_;
  ResponseTerms written_;
  ResponseTerms prepared_;  // They were read before any request wrote them.
};

/// By the label of the request. Browsers do not keep the body of a redirect.
std::map<std::string, ResponseTerms> terms_of_responses(const UnitLog& log) {
  std::map<std::string, ResponseTerms> responses;
  for (const DataItem& item : log.data) {
    if (item.object != responses_object) continue;
    std::map<std::string, std::string> fields = item.fields;
    const bool is_redirect = fields.at("status").starts_with('3') && fields.contains("location");
    std::erase_if(fields, [&](const auto& field) {
      return !field.first.starts_with(is_redirect ? "location" : "body");
    });
    responses[item.fields.at(request_field)] = terms_of_response(fields);
  }
  return responses;
}

/// Of a JSON body, it has only the values.
std::string body_text_of(const OrderedUnit& request, const UnitLog& log) {
  std::vector<std::string> values;
  for (const DataItem& item : log.data) {
    if (item.object != responses_object || item.fields.at(request_field) != request_label(request))
      continue;
    for (const auto& [name, value] : item.fields) {
      if (name.starts_with("body")) values.push_back(value);
    }
  }
  return fmt::to_string(fmt::join(values, ", "));
}

/// The later parts of a key may be a user's name or a random word.
std::string outline_of_key(const std::string& name) {
  const auto is_separator = [](char c) { return c == ':' || c == '/'; };
  const std::size_t first_part = name.find_first_of(":/", name.find(' ') + 2);
  return fmt::format("{} {}", name.substr(0, first_part),
                     std::ranges::count_if(name, is_separator));
}

std::multiset<std::string> changed_keys_of(const UnitSummary& summary) {
  std::multiset<std::string> outlines;
  for (const std::string& change : summary.changes) outlines.insert(outline_of_key(change));
  return outlines;
}

std::set<std::string> used_keys_of(const UnitSummary& summary) {
  std::set<std::string> outlines;
  for (const std::string& object : std::views::keys(summary.statements))
    outlines.insert(outline_of_key(object));
  return outlines;
}

}  // namespace

bool ReplayedRequest::uses_store() const {
  return has_changed_data() ||
         std::ranges::any_of(summary.footprint.statements,
                             [](const FootprintStatement& one) { return !one.uses.empty(); });
}

std::vector<ReplayedRequest> replayed_requests_of(const Outcome& serial,
                                                  const std::set<std::string>& written,
                                                  const Background& background) {
  const EventLog& log = *serial.record.events;
  std::map<std::string, ResponseTerms> responses = terms_of_responses(*log.units);
  std::vector<ReplayedRequest> requests;
  StoredTerms stored;
  std::size_t unit = order_in(serial.scenario).compared_from;
  auto next_event = log.events.begin();
  for (UnitSummary& summary : summaries_of(serial, written, background)) {
    const UnitRun& run = log.units->units[unit++];
    if (!run.unit.is_job()) {
      requests.push_back({.summary = std::move(summary),
                          .response = {std::move(responses[request_label(run.unit)])}});
      if (run.was_refused) requests.back().error = body_text_of(run.unit, *log.units);
    } else if (summary.has_succeeded) {
      requests.back().jobs += summary.kind;
    }
    ReplayedRequest& request = requests.back();
    for (const std::string& object : run.changed) {
      if (!background.objects.contains(without_ids(object)) || !request.summary.changes.empty())
        request.changed.insert(without_ids(object));
    }
    for (const std::size_t index : run.events) {
      note_accesses(log.events[index], request);
      stored.add(log.events[index]);
    }
    stored.end_request(request.response);
    for (; next_event != log.events.end() && next_event->sent <= run.to; ++next_event) {
      if (next_event->sent >= run.from && !log.is_from_application(*next_event))
        note_headers(*next_event, request);
    }
  }
  return requests;
}

Likeness likeness_of(const ReplayedRequest& now, const ReplayedRequest& earlier) {
  if (now.summary.status != earlier.summary.status ||
      now.summary.has_succeeded != earlier.summary.has_succeeded)
    return Likeness::none;
  if (!std::ranges::includes(changed_keys_of(now.summary), changed_keys_of(earlier.summary)) ||
      (earlier.has_changed_data() && !now.has_changed_data()) ||
      (earlier.may_write() && !now.may_write() && !earlier.summary.writes.empty()))
    return Likeness::same_status;
  if (earlier.has_changed_data() && !says_nothing_new(now.response, earlier.response))
    return Likeness::same_changes;
  return std::ranges::includes(used_keys_of(now.summary), used_keys_of(earlier.summary))
             ? Likeness::same_data
             : Likeness::same_response;
}

}  // namespace lockstep::directed
