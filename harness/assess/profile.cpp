#include "harness/assess/profile.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "core/sorting.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// A lock that is free again sooner after a crash was released with the process.
constexpr Duration shortest_lease = 1500ms;
/// Commands within this time after a hold belong to its release.
constexpr Duration release_time = 100ms;
constexpr Duration longest_gap_in_request = 1ms;
/// Commands are distinguished by this much of their text, without digits.
constexpr std::size_t signature_length = 40;

struct Sent {
  const TraceEntry* entry;
  bool is_request;
  WorldTime complete;  // A request may take several writes, as in PostgreSQL's extended protocol.
};

std::vector<Sent> commands_of(const Outcome& outcome, const std::string& client) {
  const std::vector<std::string> servers = node_names(outcome.scenario).servers;
  const Trace& trace = outcome.trace;
  std::vector<Sent> sent;
  bool awaits_reply = false;
  for (const TraceEntry& entry : trace.entries) {
    if (trace.nodes[entry.node] != client) continue;
    if (entry.kind == TraceKind::receive) awaits_reply = false;
    const bool is_handshake = entry.text == "SYN" || entry.text == "FIN" || entry.text == "RST";
    const bool is_request = entry.kind == TraceKind::send && !is_handshake &&
                            std::ranges::count(servers, trace.nodes[entry.peer]) > 0;
    if (is_request && awaits_reply && sent.back().entry->peer == entry.peer &&
        entry.at - sent.back().complete < longest_gap_in_request) {
      sent.back().complete = entry.at;
    } else if (is_request || entry.kind == TraceKind::disk) {
      sent.push_back({&entry, is_request, entry.at});
      awaits_reply = is_request;
    }
  }
  return sent;
}

std::string upper_case(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return std::toupper(c); });
  return text;
}

bool contains(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

std::string word_of(const std::string& text, std::size_t index) {
  std::size_t start = 0;
  for (; index > 0 && start != std::string::npos; --index) {
    start = text.find(' ', start);
    if (start != std::string::npos) ++start;
  }
  if (start == std::string::npos) return {};
  return upper_case(text.substr(start, text.find(' ', start) - start));
}

/// Redis commands carry random tokens, so only their name and first argument count.
std::string signature_of(const Sent& sent) {
  const std::string& text = sent.entry->text;
  const std::string name = word_of(text, 0);
  const bool is_redis = sent.is_request && text.starts_with(name) &&
                        std::ranges::all_of(name, [](char c) { return c >= 'A' && c <= 'Z'; });
  if (is_redis) return name + word_of(text, 1).substr(0, signature_length);
  std::string signature = text;
  std::erase_if(signature, [](unsigned char c) { return std::isdigit(c) != 0; });
  return signature.substr(0, sent.is_request ? 2 * signature_length : std::string::npos);
}

bool checks_owner(const std::string& text, const std::string& next) {
  static const std::set<std::string> changes{"DEL", "UNLINK", "EXPIRE", "PEXPIRE"};
  return word_of(text, 0) == "GET" && changes.contains(word_of(next, 0)) &&
         word_of(text, 1) == word_of(next, 1);
}

/// Whether a query is followed by a statement that changes data, as in "insert if there is no row".
bool checks_before_writing(const std::string& text, const std::string& next) {
  const auto writes = [](const std::string& statement) {
    return contains(statement, "INSERT ") || contains(statement, "DELETE FROM ") ||
           (contains(statement, "UPDATE ") && contains(statement, " SET "));
  };
  return contains(upper_case(text), "SELECT ") && !writes(upper_case(text)) &&
         writes(upper_case(next));
}

Duration retry_interval_of(const Outcome& outcome, const Hold& first) {
  Duration longest{};
  for (const std::string& client : node_names(outcome.scenario).clients) {
    if (client == first.working.client) continue;
    const std::vector<Sent> sent = commands_of(outcome, client);
    for (std::size_t i = 1; i < sent.size() && sent[i].entry->at < first.to; ++i) {
      longest = std::max(longest, sent[i].entry->at - sent[i - 1].entry->at);
    }
  }
  return longest;
}

Hold hold_of(const Record& record, const Belief& belief) {
  const WorldTime to = std::min(belief.to, record.ended_at);
  WorldTime working = belief.from;
  for (const ResourceEvent& event : record.resource) {
    if (event.process != belief.process || event.at < belief.from || event.at > to) continue;
    if (!event.access.write) working = event.at;
    break;
  }
  // The reply to the read is then on its way, so a pause leaves the holder with stale data.
  const std::string& client = record.processes.at(static_cast<std::size_t>(belief.process));
  return {{client, working + 1ns}, belief.from, to};
}

/// Redis looks for expired keys every 100 ms, so it reports an expiry up to that much too late.
Duration without_expiry_delay(Duration length) {
  constexpr Duration period = 100ms;
  return length < period ? length : length / period * period;
}

/// A command with its rank. The lower the rank, the likelier a fault after it exposes a bug.
using Ranked = std::pair<std::size_t, Command>;

void add_commands(const Outcome& outcome, const Hold& hold, std::set<std::string>& seen,
                  std::vector<Ranked>& ranked) {
  const std::vector<Sent> sent = commands_of(outcome, hold.working.client);
  const auto count_until = [&](WorldTime at) {
    return static_cast<std::size_t>(
        std::ranges::count_if(sent, [at](const Sent& one) { return one.entry->at < at; }));
  };
  const std::size_t granted = count_until(hold.from);
  const std::size_t released = count_until(hold.to);
  // Going backwards keeps the successful attempt out of a waiter's many equal ones.
  for (std::size_t i = count_until(hold.to + release_time); i-- > 0;) {
    const bool after_work = i >= released;
    const std::string& next = i + 1 < sent.size() ? sent[i + 1].entry->text : std::string();
    const bool is_check = checks_before_writing(sent[i].entry->text, next);
    const char* role = is_check ? "check " : after_work ? "release " : "";
    if (!seen.insert(role + signature_of(sent[i])).second) continue;
    const std::size_t distance = i < granted ? granted - 1 - i : after_work ? i - released : 0;
    ranked.push_back({is_check ? 0 : distance + 1,
                      {{hold.working.client, sent[i].complete},
                       sent[i].is_request,
                       after_work,
                       checks_owner(sent[i].entry->text, next)}});
  }
}

}  // namespace

Profile profile_of(const Outcome& traced) {
  Profile profile{.scenario = traced.scenario, .uses_resource = !traced.record.resource.empty()};
  for (const Belief& belief : traced.record.beliefs) {
    profile.holds.push_back(hold_of(traced.record, belief));
  }
  if (!profile.holds.empty()) profile.retry_interval = retry_interval_of(traced, profile.holds[0]);
  // The first holder finds the lock free, and the next ones have to wait for it.
  constexpr std::size_t studied_holds = 3;
  std::set<std::string> seen;
  std::vector<Ranked> ranked;
  for (std::size_t i = 0; i < std::min(profile.holds.size(), studied_holds); ++i) {
    add_commands(traced, profile.holds[i], seen, ranked);
  }
  sort_stably_by(ranked, &Ranked::first);
  for (Ranked& one : ranked) profile.commands.push_back(std::move(one.second));
  const Settings& settings = traced.scenario.lock_settings;
  const std::string service = settings.contains("service") ? settings.text("service") : "";
  profile.uses_service = std::ranges::any_of(profile.commands, &Command::is_request);
  profile.has_simulated_redis =
      profile.uses_service && (service == "redis" || service.starts_with("redis:"));
  return profile;
}

std::vector<Moment> takeover_commands(const Outcome& traced) {
  constexpr std::size_t most_commands = 5;
  const Record& record = traced.record;
  const auto crashed = std::ranges::find(record.beliefs, BeliefEnd::crashed, &Belief::end);
  if (record.beliefs.end() - crashed < 2) return {};
  const Hold next = hold_of(record, *std::next(crashed));
  std::vector<Moment> moments;
  for (const Sent& sent : commands_of(traced, next.working.client)) {
    const bool is_takeover = sent.complete < next.from && next.from - sent.complete < release_time;
    if (is_takeover) moments.push_back({next.working.client, sent.complete});
  }
  std::ranges::reverse(moments);
  moments.resize(std::min(moments.size(), most_commands));
  return moments;
}

std::optional<Duration> measured_lease(const Outcome& outcome, Duration retry_interval) {
  const Record& record = outcome.record;
  if (record.beliefs.empty()) return {};
  const Belief& first = record.beliefs.front();
  std::map<std::string, WorldTime> started;
  for (const ServiceEvent& event : record.service) {
    const std::string key = event.server + " " + event.lock;
    if (event.change == GrantChange::granted || event.change == GrantChange::renewed) {
      started[key] = event.at;
    } else if (event.change == GrantChange::expired && started.contains(key)) {
      if (event.at > first.to) return without_expiry_delay(event.at - started[key]);
    }
  }
  const auto next = std::ranges::find(record.beliefs.begin() + 1, record.beliefs.end(), first.lock,
                                      &Belief::lock);
  if (next == record.beliefs.end()) return {};
  if (next->from - first.from < std::max(shortest_lease, retry_interval * 5 / 4)) return {};
  // A single client restarts only when the probe ends, so its next hold says nothing.
  if (outcome.scenario.clients == 1) return {};
  return std::chrono::floor<std::chrono::milliseconds>(next->from - first.from);
}

}  // namespace lockstep::assess
