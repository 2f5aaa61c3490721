#include "programs/deployment/config/read_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "formats/text/split_command.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// The position of the key's value among `words`, or `fallback` if there is no such key.
std::size_t read_choice(const Fields& fields, std::string_view key,
                        const std::vector<std::string>& words, std::size_t fallback) {
  if (!fields.has(key)) return fallback;
  const std::string word = fields.text(key);
  const auto found = std::ranges::find(words, word);
  if (found == words.end()) {
    refuse(fields.place(key), fmt::format("{} cannot be \"{}\"", key, word), suggest(word, words));
  }
  return static_cast<std::size_t>(found - words.begin());
}

void read_leader(const toml::node& node, ClusterTraits& traits) {
  const Fields fields(node, "leader", {"matches", "until", "unique", "several"});
  traits.leader_begins = read_regex(fields, "matches", fields.text(fields.one_of({"matches"})));
  if (fields.has("until")) traits.leader_ends = read_regex(fields, "until", fields.text("until"));
  ServerGroup& group = traits.group;
  group.has_leader_pattern = true;
  group.has_several_leaders = fields.flag("several", false);
  group.leader_claim =
      static_cast<LeaderClaim>(read_choice(fields, "unique", {"no", "per term", "at a time"}, 0));
  if (group.leader_claim == LeaderClaim::one_at_a_time && !fields.has("until")) {
    refuse(fields.place("unique"), "this check needs to know when a leader steps down",
           "add the key \"until\" with a pattern for that log line");
  }
  if (group.leader_claim == LeaderClaim::one_per_term && !has_part(fields.text("matches"), "(")) {
    refuse(fields.place("unique"), "this check needs the leader's term",
           R"(put the term in the first parentheses of matches: 'leader at term (\d+)')");
  }
  if (group.leader_claim != LeaderClaim::none && group.has_several_leaders) {
    refuse(fields.place("several"), "a leader cannot be both unique and one of several");
  }
}

void read_membership(const toml::node& node, ClusterTraits& traits) {
  const Fields fields(node, "membership", {"remove", "add"});
  traits.remove_member = fields.text(fields.one_of({"remove"}));
  traits.add_member = fields.text(fields.one_of({"add"}));
  for (const char* key : {"remove", "add"}) {
    if (stripped(fields.text(key)).empty()) refuse(fields.place(key), "the command is empty");
  }
  traits.group.can_change_members = true;
}

bool has_cluster_key(const Fields& fields) {
  return std::ranges::any_of(cluster_keys, [&](const std::string& key) { return fields.has(key); });
}

ClusterTraits read_cluster_traits(const Fields& fields) {
  ClusterTraits traits;
  if (const toml::node* leader = fields.find("leader")) read_leader(*leader, traits);
  if (const toml::node* membership = fields.find("membership"))
    read_membership(*membership, traits);
  if (fields.has("notable")) traits.notable = read_regex(fields, "notable", fields.text("notable"));
  read_choice(fields, "protocol", {"redis", "postgres", "mysql"}, 0);
  traits.protocol = fields.text("protocol");
  ServerGroup& group = traits.group;
  group.failover = fields.duration("failover", 10ms).value_or(group.failover);
  if (group.failover > 10min)
    refuse(fields.place("failover"), "failover must be at most 10 minutes");
  group.keeps_grants = fields.flag("keeps_grants", true);
  group.is_auxiliary = fields.flag("auxiliary", false);
  group.process = fields.text("process");
  return traits;
}

}  // namespace

LogRegex read_regex(const Fields& fields, std::string_view key, const std::string& pattern) {
  Result<LogRegex> regex = LogRegex::compile(pattern);
  if (!regex) refuse(fields.place(key), regex.error().text);
  return std::move(*regex);
}

void read_service_cluster(const Fields& fields, NodeGroup& service) {
  const bool is_cluster = service.replicas > 1 || fields.has("prepare") || has_cluster_key(fields);
  service.restart = static_cast<RestartPolicy>(
      read_choice(fields, "restart", {"never", "on-failure", "always"}, is_cluster ? 1 : 0));
  if (!is_cluster) return;
  service.prepare = fields.texts("prepare");
  service.cluster = read_cluster_traits(fields);
}

void read_program_cluster(const Fields& fields, NodeGroup& program) {
  if (fields.flag("cluster", has_cluster_key(fields))) {
    program.cluster = read_cluster_traits(fields);
  } else if (has_cluster_key(fields)) {
    refuse(fields.place("cluster"), "cluster is false, but the group has keys of a cluster",
           "remove this line, or those keys");
  }
}

std::optional<ClusterChoice> parse_cluster_choice(std::string_view text) {
  const auto [cluster, directory] = split_once(std::string(text), '@');
  const auto [name, size] = split_once(cluster, ':');
  const ClusterKind* const kind = find_cluster_kind(name);
  if (kind == nullptr || find_service_kind(text) != nullptr) return std::nullopt;
  // The directory of a library's server is quoted for a shell.
  const Words words = split_command(directory);
  return ClusterChoice{kind, size, words.size() == 1 ? words.front() : directory};
}

bool resembles_cluster(std::string_view text) {
  const std::size_t colon = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-");
  return colon != std::string_view::npos && text[colon] == ':' && !text.starts_with("redis:") &&
         number_in<std::uint64_t>(text.substr(colon + 1));
}

std::optional<ReplicatedCommand> parse_replicated_command(std::string_view text) {
  const std::size_t digits = text.find_first_not_of("0123456789");
  if (digits == 0 || digits == std::string_view::npos || text.substr(digits, 2) != "x ") {
    return std::nullopt;
  }
  return ReplicatedCommand{std::string(text.substr(0, digits)),
                           std::string(stripped(text.substr(digits + 2)))};
}

}  // namespace lockstep::deployment
