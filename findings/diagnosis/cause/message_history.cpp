// The evidence for a lock whose data Lockstep cannot see: the messages of the trace.
#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "core/datagram_log.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/cause/request_code.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_messages_of_hold = 4;
constexpr std::size_t most_messages_of_waiting = 8;
/// Each kind costs a pass over all messages.
constexpr std::size_t most_kinds = 16;

struct TracedMessage {
  std::size_t sending = 0;  // an index into Trace::entries
  WorldTime arrival{};
  std::string from;
  std::string to;
  std::string text;
  std::string kind = without_ids(text);
};

class MessageHistory {
 public:
  explicit MessageHistory(const Outcome& outcome) : outcome_(outcome), record_(outcome.record) {
    const Trace& trace = outcome.trace;
    // Programs have their own events for what they send to servers.
    const bool has_only_peers = uses_real_programs(outcome.scenario);
    std::set<std::pair<std::string, std::string>> datagram_links;  // Datagrams leave no events.
    if (record_.datagrams) {
      for (const SentDatagram& one : record_.datagrams->sent) {
        if (is_client(one.from) || is_client(one.to)) datagram_links.emplace(one.from, one.to);
      }
    }
    for (const TraceEntry& entry : trace.entries) {
      if (entry.kind != TraceKind::receive || entry.cause == 0) continue;
      const TraceEntry& sending = trace.entries.at(entry.cause - 1);
      TracedMessage message{entry.cause - 1U, entry.at, trace.nodes[entry.peer],
                            trace.nodes[entry.node], sending.text};
      const bool counts = has_only_peers ? (is_client(message.from) && is_client(message.to)) ||
                                               datagram_links.contains({message.from, message.to})
                                         : message.from != "resource" && message.to != "resource";
      if (sending.kind == TraceKind::send && counts && !is_control_segment(message.text))
        messages_.push_back(std::move(message));
    }
  }

  std::vector<StoryStep> of_holds(const Incident& incident) && {
    const std::vector<const TracedMessage*> first = last_messages_to(*incident.first);
    std::vector<const TracedMessage*> second = last_messages_to(*incident.second);
    if (first.empty() && second.empty()) return {};
    // Two majorities have a member in common, which has agreed to both holds.
    sort_stably_by(second, [&](const TracedMessage* one) {
      return std::ranges::none_of(first, [&](const TracedMessage* other) {
        return other->from == one->from && other->kind == one->kind;
      });
    });
    for (const TracedMessage* message : second) add(*message, true);
    for (const TracedMessage* message : first) add(*message, false);
    for (const Belief* hold : {incident.second, incident.first}) {
      add_last_sent_before(*hold, hold == incident.second);
      steps_.push_back(start_of_hold(*hold, client_name(record_, hold->process), record_));
    }
    return std::move(steps_);
  }

  /// The kinds of message that have stopped come first, because the waiters may depend on them.
  std::vector<StoryStep> of_waiting() && {
    std::vector<const TracedMessage*> last_of_kinds;
    for (const TracedMessage& message : std::views::reverse(messages_)) {
      if (last_of_kinds.size() < most_messages_of_waiting &&
          std::ranges::count(last_of_kinds, message.kind, &TracedMessage::kind) == 0)
        last_of_kinds.push_back(&message);
    }
    for (const TracedMessage* message : std::views::reverse(last_of_kinds)) {
      add(*message, true);
      steps_.back().mark = "last of its kind";
    }
    return std::move(steps_);
  }

 private:
  static bool is_control_segment(const std::string& text) {
    return text.starts_with("SYN") || text == "FIN" || text == "RST" || text.empty();
  }

  bool is_client(const std::string& node) const {
    return std::ranges::count(record_.processes, node) > 0;
  }

  /// Whether most messages of this kind are sent just after one from their receiver has arrived.
  bool is_kind_of_reply(const std::string& kind) const {
    constexpr Duration time_to_reply = 20ms;
    std::map<std::pair<std::string_view, std::string_view>, const TracedMessage*> last;  // by link
    int balance = 0;
    for (const TracedMessage& message : messages_) {
      const TracedMessage* const request = last[{message.to, message.from}];
      if (message.kind == kind && message.from != message.to) {
        const bool replies = request != nullptr && request->kind != kind &&
                             request->arrival <= sent_at(message) &&
                             sent_at(message) - request->arrival < time_to_reply;
        balance += replies ? 1 : -1;
      }
      last[{message.from, message.to}] = &message;
    }
    return balance > 0;
  }

  WorldTime sent_at(const TracedMessage& message) const {
    return outcome_.trace.entries[message.sending].at;
  }

  /// The last reply of each kind from each sender, or else any last messages. The latest is first.
  std::vector<const TracedMessage*> last_messages_to(const Belief& hold) const {
    const std::string client = client_name(record_, hold.process);
    std::vector<const TracedMessage*> found;
    for (const TracedMessage& message : std::views::reverse(messages_)) {
      const auto repeats_it = [&](const TracedMessage* later) {
        return later->from == message.from && later->kind == message.kind;
      };
      if (message.to == client && message.arrival <= hold.from &&
          std::ranges::none_of(found, repeats_it))
        found.push_back(&message);
      if (found.size() == most_kinds) break;
    }
    std::vector<const TracedMessage*> replies = found;
    std::erase_if(replies,
                  [this](const TracedMessage* one) { return !is_kind_of_reply(one->kind); });
    if (!replies.empty()) found = std::move(replies);
    found.resize(std::min(found.size(), most_messages_of_hold));
    return found;
  }

  /// The holder's last request. Its replies to others are no requests.
  const TracedMessage* last_sent_before(const Belief& hold) const {
    const std::string client = client_name(record_, hold.process);
    std::set<std::string_view> replies;
    for (const TracedMessage& message : std::views::reverse(messages_)) {
      if (message.from != client || sent_at(message) > hold.from || replies.contains(message.kind))
        continue;
      if (!is_kind_of_reply(message.kind) || replies.size() == most_kinds) return &message;
      replies.insert(message.kind);
    }
    return nullptr;
  }

  void add_last_sent_before(const Belief& hold, bool shows_code) {
    if (const TracedMessage* const request = last_sent_before(hold)) add(*request, shows_code);
  }

  void add(const TracedMessage& message, bool shows_code) {
    const auto is_known = [&](const StoryStep& one) {
      return one.detail.message == message.sending;
    };
    if (std::ranges::any_of(steps_, is_known)) return;
    const auto text_with = [&](const std::string& words) {
      return fmt::format("sends {} to {}", words,
                         message.to == message.from ? "itself" : message.to);
    };
    StoryStep step{.at = sent_at(message),
                   .kind = StepKind::sent,
                   .who = message.from,
                   .text = text_with(shortened(message.text, 80)),
                   .importance = Importance::important,
                   .detail = {.lane = is_client(message.from) ? message.from : "",
                              .request = message.text,
                              .server = message.to,
                              .message = message.sending}};
    if (shows_code && record_.events) step.detail.code_rank = ++last_rank_;
    add_code(outcome_, first_traced_message + message.sending, "", step.detail);
    steps_.push_back(std::move(step));
  }

  const Outcome& outcome_;
  const Record& record_;
  std::vector<TracedMessage> messages_;  // in the order of their arrival
  std::vector<StoryStep> steps_;
  int last_rank_ = 0;
};

}  // namespace

std::vector<StoryStep> message_steps(const Outcome& outcome, const Failure& failure) {
  return failure.incident ? MessageHistory(outcome).of_holds(*failure.incident)
                          : MessageHistory(outcome).of_waiting();
}

}  // namespace lockstep
