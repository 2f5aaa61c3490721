#include "findings/diagnosis/blame.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <span>

#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/servers.hpp"
#include "formats/wording/plain.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_named_faults = 2;
constexpr std::size_t most_named_messages = 3;

/// "The network lost 20% and duplicated 5% of the messages. "; empty for a reliable one.
std::string describe_noise(const NetworkProfile& network) {
  std::vector<std::string> parts;
  for (const auto& [verb, share] : {std::pair("lost", network.loss_millionths),
                                    {"duplicated", network.duplicate_millionths},
                                    {"reordered", network.reorder_millionths}}) {
    if (share > 0) parts.push_back(fmt::format("{} {:.3g}%", verb, share / 1e4));
  }
  return parts.empty() ? "" : "The network " + listed(parts) + " of the messages. ";
}

/// Lists the nodes, with "all 3 servers" in place of the names of all servers.
std::string list_nodes(const Record& record, std::vector<std::string> nodes) {
  if (!record.cluster.groups.empty()) std::ranges::sort(nodes);  // Roles give a random order.
  const std::vector<std::string> servers = servers_of(record);
  const auto is_server = [&](const std::string& node) {
    return std::ranges::find(servers, node) != servers.end();
  };
  const auto affected = std::ranges::count_if(nodes, is_server);
  if (affected < 2 || affected < std::ssize(servers)) return listed(nodes);
  std::erase_if(nodes, is_server);
  nodes.insert(nodes.begin(), fmt::format("all {} servers", affected));
  return listed(nodes);
}

std::string delayed_messages(const Fault& planned, const std::vector<std::string>& nodes) {
  if (nodes.size() < 2) return "messages to and from " + listed(nodes);
  if (planned.detail == "one-way") return "messages from " + nodes[0] + " to " + nodes[1];
  return "messages between " + listed(nodes);
}

/// Replaces `subject` at the start of `clause` by a pronoun.
std::string with_pronoun(const std::string& clause, const std::string& subject) {
  if (clause.starts_with(subject + "'s ")) return "its" + clause.substr(subject.size() + 2);
  return clause.starts_with(subject + " ") ? "it" + clause.substr(subject.size()) : clause;
}

}  // namespace

std::string describe_fault(const Outcome& outcome, const FaultSpan& fault) {
  const auto& faults = outcome.scenario.faults;
  if (fault.fault >= faults.size() || fault.targets.empty()) return fault.text;
  const Fault& planned = faults[fault.fault];
  const std::string& kind = fault.kind;
  const std::string nodes = list_nodes(outcome.record, fault.targets);
  const std::string_view was = fault.targets.size() == 1 ? "was" : "were";
  const WorldTime end = std::min(fault.to, outcome.record.ended_at);
  const std::string length = end > fault.from ? " for " + format_rounded(end - fault.from) : "";
  const std::string amount = format_rounded(std::chrono::abs(Duration(planned.amount)));
  if (kind == FaultKindId::pause) return fmt::format("{} {} paused{}", nodes, was, length);
  if (kind == FaultKindId::power_loss) {
    return nodes + (planned.detail.empty() ? " lost power" : " lost power, with torn writes");
  }
  if (kind == FaultKindId::state_loss) return nodes + " restarted with an empty disk";
  if (kind == FaultKindId::crash) {
    const bool is_client = std::ranges::count(outcome.record.processes, fault.targets[0]) > 0;
    return nodes + (is_client || fault.to == never ? " crashed" : " restarted after a crash");
  }
  const std::string clock =
      fault.targets.size() == 1 ? nodes + "'s clock" : "the clocks of " + nodes;
  if (kind == FaultKindId::clock_jump) {
    return fmt::format("{} jumped {} {}", clock, amount, planned.amount < 0 ? "back" : "forward");
  }
  if (kind == FaultKindId::clock_drift) {
    return fmt::format("{} ran {:.3g}% {} than real time", clock,
                       static_cast<double>(std::abs(planned.amount)) / 1e7,
                       planned.amount < 0 ? "slower" : "faster");
  }
  if (kind == FaultKindId::message_delay) {
    return delayed_messages(planned, fault.targets) + " were delayed by up to " + amount;
  }
  if (kind != FaultKindId::partition) return fault.text;
  // A fault without a duration lasts until all faults end, so its length means nothing.
  const std::string time = planned.lasts == Duration::zero() ? "" : length;
  const std::string others = list_nodes(
      outcome.record, std::vector<std::string>(fault.targets.begin() + 1, fault.targets.end()));
  if (planned.detail == "inbound") return nodes + " could not receive messages" + time;
  if (planned.detail == "outbound") return nodes + " could not send messages" + time;
  if (planned.detail == "pair-one-way") {
    return fmt::format("{} could not send messages to {}{}", fault.targets[0], others, time);
  }
  if (planned.detail == "pair") {
    return fmt::format("{} was partitioned from {}{}", fault.targets[0], others, time);
  }
  if (!planned.detail.empty()) return fault.text;
  return fmt::format("{} {} partitioned from the other nodes{}", nodes, was, time);
}

std::string describe_prolonged_pause(const Record& record, const FaultSpan& fault) {
  if (fault.kind != FaultKindId::pause) return "";
  WorldTime end = fault.to;
  for (const FaultSpan& other : record.faults) {
    if (other.kind == fault.kind && other.targets == fault.targets && other.from <= end) {
      end = std::max(end, std::min(other.to, record.ended_at));
    }
  }
  return end == fault.to ? "" : fmt::format("; another pause follows until {} s", to_text(end));
}

std::string fault_label(const Outcome& outcome, const FaultSpan& fault) {
  const auto first = std::ranges::find(outcome.record.faults, fault.fault, &FaultSpan::fault);
  return fmt::format("{} (fault {})", describe_fault(outcome, *first), fault.fault + 1);
}

const Counterfactual* Blame::run_without(const FaultSpan& fault) const {
  const std::vector<Counterfactual>& runs = outcome_.counterfactuals;
  if (runs.empty()) return nullptr;
  const auto found = std::ranges::find(runs, fault.fault, &Counterfactual::left_out_fault);
  if (found != runs.end()) return &*found;
  const Counterfactual* calm = run_without_faults();
  return calm != nullptr && !prevents_failure(*calm) ? calm : nullptr;
}

const Counterfactual* Blame::run_without_faults() const {
  const auto found = std::ranges::find(outcome_.counterfactuals, true, &Counterfactual::calm);
  return found == outcome_.counterfactuals.end() ? nullptr : &*found;
}

bool Blame::prevents_failure(const Counterfactual& other) const {
  return std::ranges::count(other.prevented, failure_.property) > 0;
}

bool Blame::is_needed(const FaultSpan& fault) const {
  const Counterfactual* other = run_without(fault);
  return fault.from <= failure_.to && other != nullptr && prevents_failure(*other);
}

bool Blame::is_cleared(const FaultSpan& fault) const {
  if (fault.from > failure_.to) return true;
  const Counterfactual* other = run_without(fault);
  return other != nullptr && std::ranges::count(other->violated, failure_.property) > 0 &&
         !prevents_failure(*other);
}

const FaultSpan* Blame::suspect(const FaultSpan* fault) const {
  return fault == nullptr || is_cleared(*fault) ? nullptr : fault;
}

const FaultSpan* Blame::suspect_between(WorldTime from, WorldTime to, std::string_view kind) const {
  const std::vector<FaultSpan>& all = outcome_.record.faults;
  const auto found = std::ranges::find_if(all, [&](const FaultSpan& fault) {
    return (kind.empty() || fault.kind == kind) && fault.from >= from && fault.from <= to &&
           !is_cleared(fault);
  });
  return found == all.end() ? nullptr : &*found;
}

bool Blame::needs_no_fault() const {
  if (const Counterfactual* calm = run_without_faults()) return !prevents_failure(*calm);
  const bool is_simulated = outcome_.stats.events > 0;  // imported logs do not show faults
  if (is_noisy(outcome_.scenario.network)) return false;
  return is_simulated && std::ranges::all_of(outcome_.record.faults, [&](const FaultSpan& fault) {
           return is_cleared(fault);
         });
}

const Record* Blame::passing_record() const {
  for (const Counterfactual& other : outcome_.counterfactuals) {
    if (other.record && other.fix.empty() && prevents_failure(other)) return other.record.get();
  }
  return nullptr;
}

std::vector<const FaultSpan*> Blame::faults_to_name(const Source& decisive) const {
  const std::vector<FaultSpan>& all = outcome_.record.faults;
  const FaultSpan* main = decisive.of == Source::Of::fault ? &all[decisive.index] : nullptr;
  std::vector<const FaultSpan*> needed;
  for (auto fault = all.rbegin(); fault != all.rend(); ++fault) {
    if (is_needed(*fault)) needed.push_back(&*fault);
  }
  // Beside the decisive fault, one that ended earlier is usually needed only for its timing.
  const bool has_messages = std::ranges::any_of(
      needed, [](const FaultSpan* fault) { return hits_one_message(fault->kind); });
  if (std::erase(needed, main) > 0) {
    std::erase_if(
        needed, [&](const FaultSpan* fault) { return fault->to < failure_.from && !has_messages; });
    needed.insert(needed.begin(), main);
  }
  // A pause at the very start only decides which client comes first.
  const auto delays_start = [&](const FaultSpan* fault) {
    return fault != main && fault->kind == FaultKindId::pause && fault->from == WorldTime();
  };
  if (!std::ranges::all_of(needed, delays_start)) std::erase_if(needed, delays_start);
  std::vector<const FaultSpan*> named;
  for (const FaultSpan* fault : needed) {
    const bool is_repeated = std::ranges::any_of(named, [&](const FaultSpan* other) {
      return other->fault == fault->fault ||
             describe_fault(outcome_, *other) == describe_fault(outcome_, *fault);
    });
    if (!is_repeated && named.size() < (has_messages ? most_named_messages : most_named_faults))
      named.push_back(fault);
  }
  std::ranges::sort(named);
  return named;
}

std::string Blame::cause(const Reason& reason) const {
  const std::vector<const FaultSpan*> named = faults_to_name(reason.decisive);
  const std::string alone = sentence_case(reason.clause) + ".";
  const bool is_explained = needs_no_fault() || reason.decisive.of == Source::Of::fault;
  const std::string noise = is_explained ? "" : describe_noise(outcome_.scenario.network);
  if (named.empty() && !noise.empty()) return noise + alone;
  if (named.empty()) {
    const bool says_so = alone.find("without any fault") != std::string::npos;
    if (needs_no_fault()) return alone + (says_so ? "" : " This happens without any fault.");
    const bool mixes_versions =
        std::ranges::count(outcome_.record.faults, name_of(FaultKindId::upgrade),
                           &FaultSpan::kind) > 0;
    if (mixes_versions && run_without_faults() != nullptr)
      return alone + " This happens during an upgrade, and not without one.";
    return run_without_faults() == nullptr
               ? alone
               : alone + " This does not happen without the injected faults.";
  }
  const FaultSpan& first = *named.front();
  const std::string start = describe_fault(outcome_, first);
  if (named.size() > 1) {
    std::string list = noise + sentence_case(start);
    for (const FaultSpan* fault : std::span(named).subspan(1))
      list += (fault == named.back() ? ", and " : ", ") + describe_fault(outcome_, *fault);
    const auto more = std::ranges::count_if(outcome_.record.faults, [&](const FaultSpan& fault) {
      return hits_one_message(fault.kind) && is_needed(fault) &&
             std::ranges::count(named, &fault) == 0;
    });
    if (more > 0) {
      list += fmt::format(". The failure needs faults of {} too",
                          counted(static_cast<std::uint64_t>(more), "other message"));
    }
    return list + ". " + alone;
  }
  const bool is_simple = reason.clause.find_first_of(",:\"") == std::string::npos;
  if (!is_simple || !noise.empty()) return noise + sentence_case(start) + ". " + alone;
  const bool has_subject = first.targets.size() == 1 && start.starts_with(first.targets[0] + " ");
  return fmt::format("{}, and {}.", sentence_case(start),
                     has_subject ? with_pronoun(reason.clause, first.targets[0]) : reason.clause);
}

}  // namespace lockstep
