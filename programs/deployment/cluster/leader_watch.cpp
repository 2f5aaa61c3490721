#include "programs/deployment/cluster/leader_watch.hpp"

#include <algorithm>
#include <utility>

#include "core/cut.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t most_server_lines = 20'000;
constexpr std::size_t longest_server_line = 120;

/// From the match on, which drops the timestamp. In a JSON log, the text ends with its string.
std::string excerpt_of(const std::string& line, const LogRegex::Match& match) {
  const std::size_t end = line.starts_with('{') ? line.find('"', match.begin) : std::string::npos;
  return line.substr(match.begin, end == std::string::npos ? end : end - match.begin);
}

}  // namespace

void LeaderWatch::on_log_line(sim::Node& server, const ClusterTraits& traits,
                              const std::string& text) {
  if (const auto begins = traits.leader_begins.search(text)) {
    // Without a pattern for the end, the next leader is the only sign that one has been replaced.
    const ServerGroup* const group = record_.cluster.group_of(server.name());
    if (!traits.leader_ends.is_set() && !group->has_several_leaders) {
      for (const std::string& other : group->nodes) step_down(*server.world().find(other));
    }
    lead(server, number_in<std::uint64_t>(begins->first_group).value_or(0));
    return keep(server, excerpt_of(text, *begins), true);
  }
  if (open_span_of(server.name()) != nullptr) {
    if (const auto ends = traits.leader_ends.search(text)) {
      step_down(server);
      return keep(server, excerpt_of(text, *ends), true);
    }
  }
  if (const auto notable = traits.notable.search(text)) {
    keep(server, excerpt_of(text, *notable), false);
  }
}

void LeaderWatch::on_message(sim::Node& server, const ServerMessage& message,
                             const std::string& text) {
  using Kind = ServerMessage::Kind;
  if (message.kind == Kind::grants || message.kind == Kind::ends) return keep(server, text, false);
  const LedSpan* const open = open_span_of(server.name());
  if (message.kind == Kind::follows) {
    if (open != nullptr) keep(server, text, true);
    return step_down(server);
  }
  if (open == nullptr || open->term != message.number) {
    lead(server, message.number);
    keep(server, text, true);
  }
  leases_.erase(server.id());
  if (message.number != 0) implied_claims_[server.name()] = LeaderClaim::one_per_term;
  if (!message.lasts) return;
  implied_claims_[server.name()] = LeaderClaim::one_at_a_time;
  leases_[server.id()] = std::make_unique<sim::ClockWatch>(
      server, server.steady_now() + *message.lasts, [this, &server] { step_down(server); });
}

const LedSpan* LeaderWatch::open_span_of(const std::string& server) const {
  const auto last = std::find_if(record_.leaders.rbegin(), record_.leaders.rend(),
                                 [&](const LedSpan& span) { return span.server == server; });
  return last != record_.leaders.rend() && last->to == never ? &*last : nullptr;
}

void LeaderWatch::lead(sim::Node& server, std::uint64_t term) {
  server.world().observer()->on_note(server, Leadership{term, true});
}

void LeaderWatch::step_down(sim::Node& server) {
  if (open_span_of(server.name()) == nullptr) return;
  server.world().observer()->on_note(server, Leadership{0, false});
}

void LeaderWatch::keep(sim::Node& server, const std::string& text, bool is_about_leadership) {
  if (lines_.size() >= most_server_lines && !is_about_leadership) return;
  lines_.push_back(
      {server.world().now(), server.name(), cut(text, longest_server_line), is_about_leadership});
}

bool LeaderWatch::has_had_leader(const ServerGroup& group) const {
  return std::ranges::any_of(record_.leaders, [&](const LedSpan& span) {
    return std::ranges::count(group.nodes, span.server) > 0;
  });
}

bool LeaderWatch::has_rival_leaders() const {
  return std::ranges::any_of(record_.cluster.groups, [this](const ServerGroup& group) {
    const auto leads = [this](const std::string& node) { return open_span_of(node) != nullptr; };
    return group.leader_claim == LeaderClaim::one_at_a_time &&
           std::ranges::count_if(group.nodes, leads) > 1;
  });
}

void LeaderWatch::complete(Record& record) {
  leases_.clear();
  record.cluster.lines = std::move(lines_);
  for (ServerGroup& group : record.cluster.groups) {
    for (const auto& [server, claim] : implied_claims_) {
      if (std::ranges::count(group.nodes, server) == 0) continue;
      group.leader_claim = std::max(group.leader_claim, claim);
    }
  }
}

}  // namespace lockstep::deployment
