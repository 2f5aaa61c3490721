#include "harness/assess/plan/protocol_trials.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "core/datagram_log.hpp"

namespace lockstep::assess {
namespace {

struct MessageFault {
  FaultKindId kind;
  Condition condition;
  std::uint64_t one_in = 2;  // of the messages, so that the lock still makes progress
  /// In thirtieths of the lease. A message is held until its sender's next attempt, its next hold,
  /// or the end of a lease. The first is drawn most often, and zero stands for a millisecond.
  std::array<int, 4> delays{};
};

constexpr MessageFault faults_of_datagrams[] = {
    {FaultKindId::duplicate_message, conditions::duplicates, 2, {0, 5, 20, 36}},
    {FaultKindId::lose_message, conditions::lost_packets},
    {FaultKindId::delay_message, conditions::reordering, 2, {5, 5, 20, 36}}};
constexpr MessageFault faults_of_streams[] = {
    {FaultKindId::lose_message, conditions::connection_reset, 4},
    {FaultKindId::delay_message,
     conditions::message_delay.with(Stress::delay),
     3,
     {36, 5, 20, 66}}};

/// How often a kind of message was sent on each link.
using Counts = std::map<std::pair<std::string, std::string>, std::uint32_t>;

std::map<std::string, Counts> counts_by_kind(const std::vector<SentDatagram>& messages) {
  std::map<std::string, Counts> counts;
  for (const SentDatagram& one : messages) {
    if (one.from != one.to) counts[one.kind][{one.from, one.to}] = one.occurrence;
  }
  return counts;
}

Duration whole_seconds(Duration length) {
  return std::chrono::ceil<std::chrono::seconds>(length);
}

class ProtocolTrials {
 public:
  ProtocolTrials(const Scenario& base, const ProgramStorms& storms, const FaultSelection& selection)
      : base_(base), storms_(storms), target_(storms.target()), selection_(selection) {}

  /// If there are more kinds than `most_trials`, a trial hits several.
  void add_messages(const std::vector<SentDatagram>& messages, const MessageFault& fault,
                    std::size_t most_trials) {
    const std::size_t first = trials.size();
    for (std::size_t i = 0; const auto& [kind, counts] : counts_by_kind(messages)) {
      if (i < most_trials) {
        trials.push_back({.scenario = base_, .conditions = {fault.condition}});
        trials.back().scenario.duration = whole_seconds(
            std::max(storms_.first_hold() + target_.episode * 2 / 3, storms_.observed_length()));
      }
      hit_messages(trials[first + i++ % most_trials].scenario, fault, kind, counts);
    }
  }

  /// The first one comes after a few holds, so that the nodes have something to forget.
  void add_blackouts() {
    Trial trial{.scenario = base_, .conditions = {conditions::blackout}};
    const Duration first_hold = storms_.first_hold();
    const Duration gap = std::max(target_.episode / 3, 3 * target_.lease);
    add_blackout(trial, target_, selection_, target_.trigger_at(first_hold + gap), 100ms);
    add_blackout(trial, target_, selection_, target_.trigger_at(first_hold + 2 * gap),
                 whole_seconds(target_.lease * 6 / 5));
    trial.scenario.duration = whole_seconds(first_hold + 3 * gap + target_.lease);
    if (!trial.scenario.faults.empty()) trials.push_back(std::move(trial));
  }

  /// The servers must remember a holder that outlives them. Its pause gives a rival time to ask.
  void add_outages_in_holds() {
    Trial trial{.scenario = base_, .conditions = {conditions::blackout}};
    StormTarget servers = target_;
    servers.clients.clear();
    for (const std::uint32_t hold : {1U, 3U}) {
      const Trigger at_grant{.step = "granted", .occurrence = hold};
      add_blackout(trial, servers, selection_, at_grant, 50ms);
      if (trial.scenario.faults.empty() || !selection_.has(conditions::short_pause)) continue;
      const auto length = std::chrono::floor<std::chrono::milliseconds>(target_.lease / 2);
      trial.scenario.faults.push_back({"pause", {"self"}, at_grant, length});
      trial.fault_conditions.push_back(conditions::short_pause);
    }
    trial.scenario.duration = whole_seconds(storms_.first_hold() + target_.episode);
    if (!trial.scenario.faults.empty()) trials.push_back(std::move(trial));
  }

  /// Slow links widen each race between two nodes, also one that has no message to delay, such as
  /// between refused connections. Two delays add up on a link, and four on a round trip.
  void add_slow_links(Duration tolerated_delay) {
    Trial trial{.scenario = base_, .conditions = {conditions::message_delay}, .is_optional = true};
    const Duration from = storms_.first_hold() + 1ms;
    trial.scenario.duration = whole_seconds(from + 2 * target_.episode);
    for (const std::string& node : target_.nodes()) {
      trial.scenario.faults.push_back(
          {"message-delay",
           {node},
           target_.trigger_at(from),
           trial.scenario.duration - from,
           Duration(std::chrono::ceil<std::chrono::milliseconds>(tolerated_delay / 8)).count()});
    }
    trials.push_back(std::move(trial));
  }

  std::vector<Trial> trials;

 private:
  void hit_messages(Scenario& scenario, const MessageFault& fault, const std::string& kind,
                    const Counts& counts) {
    constexpr std::int64_t most_messages_per_link = 48;
    for (const auto& [link, count] : counts) {
      const std::int64_t expected = count * (scenario.duration / storms_.observed_length() + 1);
      for (std::int64_t n = 1; n <= std::min(expected, most_messages_per_link); ++n) {
        // The run repeats the observed one until its first fault, so at least that one hits.
        if (!scenario.faults.empty() && random_.below(fault.one_in) != fault.one_in - 1) continue;
        const std::size_t choice = random_.below(2) == 0 ? 0 : 1 + random_.below(3);
        const Duration delay =
            std::max<Duration>(target_.lease * fault.delays.at(choice) / 30, 1ms);
        scenario.faults.push_back(
            {.kind = std::string(name_of(fault.kind)),
             .targets = {link.first, link.second},
             .when = {.step = std::string(message_step),
                      .occurrence = static_cast<std::uint32_t>(n)},
             .amount = fault.kind == FaultKindId::lose_message ? 0 : delay.count(),
             .detail = kind});
      }
    }
  }

  const Scenario& base_;
  const ProgramStorms& storms_;
  const StormTarget& target_;
  const FaultSelection& selection_;
  Random random_{base_.seed, "message faults"};
};

}  // namespace

std::vector<Trial> protocol_trials(const Outcome& observed, const ProgramStorms& storms,
                                   const FaultSelection& selection, Duration tolerated_delay) {
  if (!storms.has_protocol()) return {};
  ProtocolTrials made(observed.scenario, storms, selection);
  const StormTarget& target = storms.target();
  const bool is_fast = storms.share().rounds > 0;
  const bool has_blackouts = is_fast && !target.servers.empty() && !target.clients.empty();
  if (has_blackouts) made.add_blackouts();
  if (const auto& log = observed.record.datagrams) {
    for (const MessageFault& fault : faults_of_datagrams)
      made.add_messages(log->sent, fault, most_kinds_of_message + 1);
    // The kinds of a binary stream may only be the lengths of its messages.
    constexpr std::size_t most_trials_of_streams = 6;
    for (const MessageFault& fault : faults_of_streams)
      made.add_messages(log->streamed, fault, is_fast ? most_trials_of_streams : 1);
  }
  if (has_blackouts && storms.lacks_leader()) made.add_outages_in_holds();
  if (storms.lacks_leader()) made.add_slow_links(tolerated_delay);
  return std::move(made.trials);
}

}  // namespace lockstep::assess
