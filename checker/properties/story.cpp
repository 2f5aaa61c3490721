#include "checker/properties/story.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/source_of.hpp"
#include "core/time.hpp"

#include "core/sorting.hpp"

namespace lockstep {
namespace {

void join(std::string& phrase, const std::string& part) {
  if (!phrase.empty()) phrase += ", ";
  phrase += part;
}

std::string with_token(std::uint64_t token) {
  return token == 0 ? std::string() : fmt::format(" (token {})", token);
}

std::string first_word(std::string_view text) {
  return std::string(text.substr(0, text.find_first_of(" ,:")));
}

/// Did another client take for over a lease of which, by true time, a good part was left?
bool was_cut_short(const Case& judged, const ServiceEvent& end) {
  if (end.by < 0 || end.by == end.holder) return false;
  const std::vector<ServiceEvent>& events = judged.record.service;
  const auto begun = std::find_if(events.rbegin(), events.rend(), [&](const ServiceEvent& event) {
    const bool begins =
        event.change == GrantChange::granted || event.change == GrantChange::renewed;
    return begins && event.at <= end.at && event.owner == end.owner && event.lock == end.lock;
  });
  return begun != events.rend() && end.at - begun->at < judged.lease / 2;
}

}  // namespace

std::string at_text(WorldTime at) {
  return to_text(at) + " s";
}

std::string length_text(Duration length) {
  return to_text(Duration(std::chrono::round<std::chrono::milliseconds>(length)));
}

std::string fate_of(const EvidenceList& story, const ServiceEvent& end) {
  std::string_view noun = "grant";
  std::string verb;
  switch (end.change) {
    case GrantChange::expired:
      if (story.judged().claims.held_by_connection) {
        verb = "ended with its connection";
        break;
      }
      noun = "lease";
      verb = was_cut_short(story.judged(), end) ? "was ended early by " + story.by_whom(end)
                                                : "expired";
      break;
    case GrantChange::evicted: verb = "was evicted"; break;
    case GrantChange::forgotten: verb = "was lost with the server's state"; break;
    case GrantChange::revoked: verb = "was revoked by an operator"; break;
    case GrantChange::released: verb = "was released by " + story.by_whom(end); break;
    case GrantChange::granted:
    case GrantChange::renewed: verb = "was still valid"; break;
  }
  return fmt::format("{} on {} {} at {}", noun, end.lock, verb, at_text(end.at));
}

bool is_staler(const Ledger& ledger, const Belief& a, const Belief& b) {
  const Grant* of_a = ledger.of(a);
  const Grant* of_b = ledger.of(b);
  if (of_a != nullptr && of_b != nullptr && of_a != of_b && of_a->to() != of_b->to()) {
    return of_a->to() < of_b->to();
  }
  return a.from < b.from;
}

std::string EvidenceList::who(std::int64_t process) const {
  if (process >= 0 && static_cast<std::size_t>(process) < record_.processes.size()) {
    return record_.processes[static_cast<std::size_t>(process)];
  }
  return fmt::format("process {}", process);
}

std::string EvidenceList::by_whom(const ServiceEvent& event) const {
  return event.by >= 0 ? who(event.by) : event.server;
}

void EvidenceList::add(WorldTime at, std::string who, Told told, std::int64_t op) {
  evidence_.push_back(
      {at, std::move(who), std::move(told.text), op, told.source, std::move(told.sort)});
}

void EvidenceList::believed(const Belief& belief) {
  const Source source = source_of(record_.beliefs, belief);
  add(belief.from, who(belief.process),
      {"believes", fmt::format("thinks it holds {}{}", belief.lock, with_token(belief.token)),
       source},
      belief.op);
  if (belief.to == never) return;
  add(belief.to, who(belief.process),
      {"no",
       belief.end == BeliefEnd::released
           ? "stops using " + belief.lock
           : fmt::format("no longer thinks it holds {}: {}", belief.lock, name_of(belief.end)),
       {}});
}

void EvidenceList::granted(const Grant& grant) {
  happened(*grant.begun);
}

void EvidenceList::lost(const Grant& grant) {
  if (grant.ended != nullptr) happened(*grant.ended);
}

void EvidenceList::happened(const ServiceEvent& event) {
  const std::string holder = event.holder >= 0 ? who(event.holder) : event.owner;
  const Source source = source_of(record_.service, event);
  switch (event.change) {
    case GrantChange::granted:
      add(event.at, event.server,
          {"grants",
           fmt::format("grants {} to {}{}", event.lock, holder,
                       record_.quorum > 1 ? ", which completes a quorum" : ""),
           source});
      return;
    case GrantChange::renewed:
      add(event.at, event.server,
          {"renews", fmt::format("renews {}'s lease on {}", holder, event.lock), source});
      return;
    case GrantChange::released:
      add(event.at, event.server,
          {"ends-released",
           fmt::format("ends {}'s grant of {}: released by {}", holder, event.lock, by_whom(event)),
           source});
      return;
    case GrantChange::expired:
    case GrantChange::evicted:
    case GrantChange::revoked:
    case GrantChange::forgotten:
      add(event.at, event.server,
          {fmt::format("ends-{}", name_of(event.change)),
           fmt::format("ends {}'s grant of {}: {}", holder, event.lock, name_of(event.change)),
           source});
      return;
  }
}

void EvidenceList::accessed(const ResourceEvent& event) {
  const ResourceAccess& access = event.access;
  const std::string token = with_token(access.token);
  const Source source = source_of(record_.resource, event);
  if (!access.accepted) {
    add(event.at, access.resource,
        {"refuses",
         fmt::format("rejects {}'s {}{}: {}", who(event.process), access.write ? "write" : "read",
                     token, access.refusal),
         source});
  } else if (access.write) {
    add(event.at, access.resource,
        {"accepts",
         fmt::format("accepts {}'s write of {}{}, based on version {}, as version {}",
                     who(event.process), access.value, token, access.based_on, access.version),
         source});
  } else {
    add(event.at, access.resource,
        {"gives",
         fmt::format("returns {1} (version {2}) to {0}{3}", who(event.process), access.value,
                     access.version, token),
         source});
  }
}

void EvidenceList::struck(const FaultSpan& fault) {
  add(fault.from, "nemesis", {{}, fault.text, source_of(record_.faults, fault)});
}

namespace {

/// "requests lock-1", "fails to acquire lock-1: timeout", "learns that its write of x succeeded".
std::string sentence_of(const Op& op) {
  const std::string why = op.error.empty() ? "" : ": " + op.error;
  if (op.f == "acquire") {
    switch (op.type) {
      case OpType::invoke: return "requests " + op.key;
      case OpType::ok: return "acquires " + op.key;
      case OpType::fail: return "fails to acquire " + op.key + why;
      case OpType::info: return "never learns whether it acquired " + op.key + why;
    }
  }
  const std::string deed = op.f == "release" ? "release of " + op.key : op.f + " of " + op.key;
  switch (op.type) {
    case OpType::invoke: return op.f == "release" ? "releases " + op.key : "sends its " + deed;
    case OpType::ok: return "learns that its " + deed + " succeeded";
    case OpType::fail: return "learns that its " + deed + " failed" + why;
    case OpType::info: return "never learns the result of its " + deed + why;
  }
  return deed;
}

}  // namespace

void EvidenceList::did(const Op& op) {
  // Of an error with a cause, such as "not sent: no connection", the sort is the cause.
  const std::size_t cause = op.error.rfind(": ");
  const std::string ending = cause == std::string::npos
                                 ? std::string(name_of(op.type))
                                 : first_word(std::string_view(op.error).substr(cause + 2));
  add(op.time, who(op.process),
      {fmt::format("{}-{}", op.f, ending), sentence_of(op), source_of(record_.history, op)},
      op.index);
}

std::string EvidenceList::how_it_came(const Ledger& ledger, const Belief& stale,
                                      const Belief& rival, WorldTime until) {
  const Grant* lost_grant = ledger.of(stale);
  const Grant* second = ledger.of(rival);
  if (second == lost_grant) second = nullptr;
  std::string phrase;
  if (lost_grant != nullptr) granted(*lost_grant);
  if (lost_grant != nullptr && lost_grant->to() <= until) {
    lost(*lost_grant);
    join(phrase, who(stale.process) + "'s " + fate_of(*this, *lost_grant->ended));
  }
  if (second != nullptr && second->from() <= until) {
    granted(*second);
    join(phrase, fmt::format("{} was granted {} at {}", who(rival.process), rival.lock,
                             at_text(second->from())));
  }
  return phrase;
}

std::vector<Evidence> EvidenceList::tell() && {
  sort_stably_by(evidence_, &Evidence::at);
  std::vector<Evidence> told;
  for (Evidence& next : evidence_) {
    const bool twice = std::any_of(told.begin(), told.end(), [&](const Evidence& e) {
      return e.at == next.at && e.who == next.who && e.text == next.text;
    });
    if (!twice) told.push_back(std::move(next));
  }
  return told;
}

}  // namespace lockstep
