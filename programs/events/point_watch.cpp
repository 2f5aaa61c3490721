#include "programs/events/point_watch.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <ranges>
#include <sstream>
#include <utility>

#include "core/cut.hpp"
#include "core/digest.hpp"
#include "core/point.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/values.hpp"
#include "sim/world.hpp"

namespace lockstep::events {
namespace {

constexpr std::size_t longest_shape = 72;
/// The shapes of an unknown protocol may contain random bytes, so further ones count as one.
constexpr std::size_t most_undecoded_shapes = 12;
/// The same for the keys of a store, whose random parts may lack a digit.
constexpr std::size_t most_shapes_of_store = 32;
/// A request is recorded within this number of events after its thread was allowed to send it.
constexpr std::size_t most_events_between = 2000;

/// The kinds of replies that programs tell apart.
std::string kind_of_reply(const Event& event) {
  const EventResult& result = event.result;
  if (result.status == EventResult::Status::pending) return "no reply";
  if (event.protocol == Protocol::http) return result.code;
  if (!result.is_ok()) return result.code.empty() ? "an error" : result.code;
  if (is_http_store(event.protocol)) {
    const bool has_effect = event.accesses.empty() || event.accesses.front().has_effect;
    if (event.action == Event::Action::read) return has_effect ? "a value" : "nothing";
    return has_effect ? "success" : result.code;
  }
  const bool is_one_value = result.rows.size() == 1 && result.rows.front().size() == 1;
  if (is_one_value)
    return protocols::is_truthy(result.rows.front().front()) ? "a value" : "nothing";
  const bool counts_rows =
      event.action == Event::Action::read || event.action == Event::Action::write;
  if (!result.row_count || !counts_rows) return "success";
  return *result.row_count > 0 ? "a row" : "no row";
}

/// The call without the random part of a temporary file's name, which would make each call a new
/// point. Its shape has already lost the digits.
Event without_random_name(Event call) {
  constexpr std::size_t shortest_random_word = 8;
  const auto is_digit = [](unsigned char c) { return std::isdigit(c) != 0; };
  for (const DataAccess& access : call.accesses) {
    std::string words = access.object;
    std::ranges::replace_if(words, [](unsigned char c) { return std::isalnum(c) == 0; }, ' ');
    std::istringstream stream(words);
    for (std::string word; stream >> word;) {
      if (word.size() < shortest_random_word || std::erase_if(word, is_digit) == 0) continue;
      if (const std::size_t at = call.shape.rfind(word); at != std::string::npos)
        call.shape.erase(at, word.size());
    }
  }
  return call;
}

}  // namespace

/// Long statements often differ only at their end, so a hash stands for what is cut off
/// or is not plain text.
std::string PointWatch::short_shape(const Event& event) const {
  // Aliases, savepoints and temporary tables may have generated names. A script's hash is no ID.
  const std::string shape = event.script.empty() && event.protocol != Protocol::unknown
                                ? without_ids(public_shape(event))
                                : public_shape(event);
  std::string text = shape;
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '?');
  if (text == shape && text.size() <= longest_shape) return text;
  Digest digest;
  digest.fold(std::string_view(shape));
  return fmt::format("{} #{:04x}", cut(text, longest_shape), digest.value() & 0xffff);
}

std::string PointWatch::after(const Event& previous, const std::string& server) {
  return fmt::format("{}{} returned {}", before_history, bounded_shape(server, previous),
                     kind_of_reply(previous));
}

/// It has a decoder of its own, because a request that a crash prevents must not become an event.
class PointWatch::PointTap final : public programs::Tap {
 public:
  PointTap(PointWatch& watch, Env& client, std::string server, std::unique_ptr<programs::Tap> tap,
           bool is_service)
      : watch_(watch), client_(client), server_(std::move(server)), tap_(std::move(tap)) {
    decoded_.has_store = is_service;
  }

  bool before_send(std::string_view bytes) override {
    if (server_.empty()) {
      return std::exchange(has_request_, false) &&
             watch_.visit(client_, {"answers a request", PointVisit::Kind::answer});
    }
    const std::size_t known = decoded_.events.size();
    conversation_.from_client(bytes);
    const Event* next = nullptr;
    const bool is_first = previous_ == nullptr;
    const Event* previous = previous_;
    for (std::size_t i = known; i < decoded_.events.size(); ++i) {
      const Event& event = decoded_.events[i];
      if (is_preamble(event) || event.action == Event::Action::received) continue;
      if (next == nullptr) next = &event;
      if (event.protocol != Protocol::unknown) previous_ = &event;
    }
    if (next == nullptr) return false;
    if (next->protocol == Protocol::kubernetes) previous = last_call_about(*next);
    std::string name =
        fmt::format("sends {} to {}{}", watch_.bounded_shape(server_, *next), server_,
                    previous == nullptr ? "" : watch_.after(*previous, server_));
    if (!delays_bytes()) visit_ = watch_.visits_.size();
    return watch_.visit(client_, {.point = std::move(name), .is_first_on_connection = is_first},
                        next->shape);
  }

  bool delays_bytes() override { return visit_ && watch_.is_delayed && watch_.is_delayed(*visit_); }

  std::string sent(std::string& bytes, const ThreadId& thread) override {
    return tap_->sent(bytes, thread);
  }

  void received(std::string_view bytes) override {
    has_request_ = true;
    has_unread_bytes_ |= !bytes.empty();
    if (server_.empty()) watch_.syncs_[client_.id()] = 0;
    if (!server_.empty() && conversation_.is_readable()) conversation_.from_server(bytes);
    tap_->received(bytes);
  }

  void read_by(const ThreadId& thread) override {
    tap_->read_by(thread);
    if (server_.empty() && std::exchange(has_unread_bytes_, false))
      watch_.on_request_read(client_, thread);
  }

 private:
  /// All parts of a controller share one connection, so only the calls about one object are a
  /// sequence.
  const Event* last_call_about(const Event& call) {
    if (call.accesses.empty()) return nullptr;
    return std::exchange(last_calls_[call.accesses.front().object], &call);
  }

  PointWatch& watch_;
  Env& client_;
  std::string server_;  // empty if the client has accepted the connection
  std::unique_ptr<programs::Tap> tap_;
  protocols::EventList decoded_;
  protocols::Conversation conversation_{decoded_};
  const Event* previous_ = nullptr;
  std::map<std::string, const Event*> last_calls_;  // by object
  std::optional<std::size_t> visit_;
  bool has_request_ = false;
  bool has_unread_bytes_ = false;
};

std::unique_ptr<programs::Tap> PointWatch::watch_requests(Env& client, std::string server,
                                                          std::unique_ptr<programs::Tap> tap,
                                                          bool is_service) {
  return std::make_unique<PointTap>(*this, client, std::move(server), std::move(tap), is_service);
}

std::unique_ptr<programs::Tap> PointWatch::watch_answers(Env& client,
                                                         std::unique_ptr<programs::Tap> tap) {
  return watch_requests(client, "", std::move(tap));
}

void PointWatch::before_file_call(Env& client, const Event& call) {
  const auto& [previous, whole_previous] = last_file_calls_[client.id()];
  std::string name = "calls " + short_shape(call) + whole_previous;  // as earlier releases saved it
  if (!is_awaited(name)) name = "calls " + short_shape(without_random_name(call)) + previous;
  if (is_part_of_sqlite(call) && !is_awaited(name)) return;  // A saved run may still name it.
  visit(client,
        {.point = name,
         .kind = PointVisit::Kind::file_call,
         .is_first_on_connection = previous.empty()},
        call.shape);
}

void PointWatch::after_file_call(const Env& client, const Event& call) {
  last_file_calls_[client.id()] = {after(without_random_name(call)), after(call)};
}

void PointWatch::on_request_read(const Env& client, const ThreadId& thread) {
  for (const Event& event :
       log_.events | std::views::reverse | std::views::take(most_events_between)) {
    if (event.reader != thread || event.server != client.name()) continue;
    work_[{client.id(), thread}] = {event.index};
    return;
  }
}

std::function<bool()> PointWatch::before_sqlite_call(Env& client, const Event& step) {
  // The count starts again, because a loop would otherwise have new points without end.
  constexpr int most_commits_of_request = 8;
  constexpr int most_commits_of_loop = 4;
  const ThreadWork& work = work_[{client.id(), step.sender}];
  const int commits =
      work.commits % (work.request ? most_commits_of_request : most_commits_of_loop);
  std::string name = fmt::format("calls {}{}{} commit{}", short_shape(step), before_history,
                                 commits, commits == 1 ? "" : "s");
  if (work.request) {
    const std::string shape = short_shape(log_.events[*work.request]);
    if (sqlite_requests_.size() < most_undecoded_shapes) sqlite_requests_.insert(shape);
    name += " for " + (sqlite_requests_.contains(shape) ? shape : "another request");
  }
  const std::size_t number = visits_.size();
  if (!visit(client, {name, PointVisit::Kind::file_call}, step.shape)) return {};
  return [this, number] { return is_delayed && is_delayed(number); };
}

void PointWatch::after_sqlite_call(const Env& client, const Event& step) {
  if (step.action == Event::Action::write) ++work_[{client.id(), step.sender}].commits;
  const std::string file = step.statement.substr(step.statement.rfind('/') + 1);
  if (sqlite_files_.insert(file).second)
    sqlite_files_.insert({file + "-wal", file + "-shm", file + "-journal"});
}

bool PointWatch::is_part_of_sqlite(const Event& call) const {
  return std::ranges::any_of(call.accesses, [this](const DataAccess& access) {
    return sqlite_files_.contains(access.object.substr(access.object.rfind('/') + 1));
  });
}

void PointWatch::before_sync(Env& client) {
  constexpr int most_syncs_per_request = 4;
  const auto count = syncs_.find(client.id());
  if (count == syncs_.end() || ++count->second > most_syncs_per_request) return;
  visit(client,
        {fmt::format("makes sync {} of a request", count->second), PointVisit::Kind::file_call});
}

void PointWatch::on_hold(Env& client) {
  visit(client, {"has reported a hold", PointVisit::Kind::hold});
}

std::string PointWatch::bounded_shape(const std::string& server, const Event& event) {
  if (event.protocol != Protocol::unknown && !is_http_store(event.protocol))
    return short_shape(event);
  std::set<std::string>& shapes = bounded_[server];
  if (is_http_store(event.protocol)) {
    if (shapes.size() < most_shapes_of_store) shapes.insert(event.shape);
    return shapes.contains(event.shape) ? short_shape(event) : "another " + event.name;
  }
  if (shapes.size() < most_undecoded_shapes) shapes.insert(event.shape);
  return shapes.contains(event.shape) ? short_shape(event) : "other bytes";
}

bool PointWatch::visit(Env& client, PointVisit visit, const std::string& shape) {
  visit.point = fmt::format("{}{} {}", point_prefix, group_of_node(client.name()), visit.point);
  visit.client = client.name();
  visit.at = static_cast<sim::Node&>(client).world().now();
  visit.event = log_.events.size();
  shapes_.push_back(shape);
  return listener_(client, visits_.emplace_back(std::move(visit)).point);
}

void PointWatch::complete(EventLog& log, std::size_t first_event, std::size_t first_visit) const {
  for (std::size_t i = first_visit; i < visits_.size(); ++i) {
    PointVisit& visit = log.visits.emplace_back(visits_[i]);
    const std::size_t first =
        std::max(std::exchange(visit.event, std::nullopt).value_or(0), first_event) - first_event;
    const std::size_t end = std::min(log.events.size(), first + most_events_between);
    for (std::size_t index = first; index < end && !visit.event && !shapes_[i].empty(); ++index) {
      const Event& event = log.events[index];
      if (event.client == visit.client && event.shape == shapes_[i]) visit.event = index;
    }
  }
}

}  // namespace lockstep::events
