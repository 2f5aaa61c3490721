#include "findings/diagnosis/cause/acquisition.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "findings/diagnosis/story.hpp"

namespace lockstep {
namespace {

/// A client that polls for replies begins its hold at most this long after the deciding one.
constexpr Duration time_to_notice_reply = 50ms;

/// The messages of one broadcast leave within this time.
constexpr Duration length_of_broadcast = 1ms;

/// The kind that has arrived last before most holds. A refusal may come last by chance.
std::string kind_of_consent(const Record& record, const std::vector<Arrival>& arrivals) {
  std::map<std::string, std::size_t> counts;
  for (const Belief& hold : record.beliefs) {
    const std::string client = client_name(record, hold.process);
    for (auto one = std::ranges::upper_bound(arrivals, hold.from, {}, &Arrival::at);
         one != arrivals.begin() && hold.from - (--one)->at <= time_to_notice_reply;) {
      if (one->datagram->to != client) continue;
      ++counts[one->datagram->kind];
      break;
    }
  }
  const auto most = std::ranges::max_element(counts, {}, [](auto& one) { return one.second; });
  return most == counts.end() ? "" : most->first;
}

/// A peer also answers the requests of others, with the same kinds of reply that it gets itself.
const SentDatagram* last_request(const DatagramLog& log, const std::string& client,
                                 const std::string& consent, WorldTime until) {
  const SentDatagram* request = nullptr;
  std::set<std::uint64_t> known;
  for (const SentDatagram& one : log.sent) {
    if (one.at > until) break;
    if (one.from != client || one.kind == consent || !known.insert(one.fingerprint).second)
      continue;
    if (request == nullptr || one.kind != request->kind ||
        one.at - request->at > length_of_broadcast)
      request = &one;
  }
  return request;
}

std::optional<Acquisition> round_until(WorldTime end, const Record& record,
                                       const std::vector<Arrival>& arrivals, const Belief& hold,
                                       const std::string& consent) {
  const DatagramLog& log = *record.datagrams;
  Acquisition made{&hold, client_name(record, hold.process)};
  made.request = last_request(log, made.client, consent, end - 1ns);
  if (made.request == nullptr) return std::nullopt;
  for (const Arrival& one : arrivals) {
    if (one.datagram->to == made.client && one.datagram->kind == consent &&
        one.at >= made.request->at && one.at <= end)
      made.consents.push_back(one);
  }
  for (const SentDatagram& one : log.sent) {
    if (one.from == made.client && one.kind == made.request->kind && one.at >= made.request->at &&
        one.at <= end)
      made.asked.insert(one.to);
  }
  if (made.consents.empty() || end - made.consents.back().at > time_to_notice_reply)
    return std::nullopt;
  return made;
}

}  // namespace

std::set<std::string> Acquisition::voters() const {
  std::set<std::string> nodes;
  for (const Arrival& one : consents) {
    if (one.datagram->at >= request->at) nodes.insert(one.datagram->from);
  }
  return nodes;
}

const Arrival* Acquisition::consent_of(const std::string& node) const {
  const auto found = std::ranges::find_if(consents, [&](const Arrival& one) {
    return one.datagram->from == node && one.datagram->at >= request->at;
  });
  return found == consents.end() ? nullptr : &*found;
}

std::optional<Acquisition> acquisition_of(const Record& record, const Belief& hold) {
  const std::vector<Arrival> arrivals = arrivals_in(record.datagrams->sent);
  return round_until(hold.from, record, arrivals, hold, kind_of_consent(record, arrivals));
}

std::optional<Acquisition> phase_before(const Record& record, const Acquisition& last) {
  const std::vector<Arrival> arrivals = arrivals_in(record.datagrams->sent);
  const WorldTime end = last.request->at;
  const auto reply = std::ranges::find_if(std::views::reverse(arrivals), [&](const Arrival& one) {
    return one.at <= end && one.datagram->to == last.client;
  });
  if (reply == arrivals.rend()) return std::nullopt;
  auto phase = round_until(reply->at, record, arrivals, *last.hold, reply->datagram->kind);
  const bool leads_to_it = phase && end - reply->at <= time_to_notice_reply &&
                           phase->request->kind != last.request->kind;
  return leads_to_it ? phase : std::nullopt;
}

}  // namespace lockstep
