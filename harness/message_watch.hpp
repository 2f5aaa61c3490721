#pragma once
// Names, counts and logs the datagrams of a run and the messages of its own protocols, so that a
// fault can hit a single one.

#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>

#include "core/datagram_log.hpp"
#include "env/guests.hpp"
#include "nemesis/nemesis.hpp"
#include "sim/interceptor.hpp"

namespace lockstep {

class MessageWatch final : public sim::Interceptor {
 public:
  /// `guests` is null for a model.
  MessageWatch(Nemesis& nemesis, Record& record, const Guests* guests)
      : nemesis_(nemesis), record_(record), guests_(guests) {}

  /// For World::route_datagrams.
  sim::Link::Copies route(sim::World& world, sim::Link& link, const Frame& frame);
  /// Only real programs need this. TCP keeps its guarantees: a late message holds up those behind
  /// it, and a lost one resets its connection.
  Action on_send(sim::Channel& channel, int side, sim::SegmentKind kind,
                 const Frame& frame) override;
  /// Null if no message was sent.
  std::shared_ptr<const DatagramLog> log() const { return counts_.empty() ? nullptr : log_; }

 private:
  std::string kind_of(const Frame& frame);
  bool speak_own_protocol(sim::Node& one, const sim::Node& other) const;
  /// Also injects the faults that wait for it.
  SentDatagram count(sim::World& world, const sim::Link& link, const Frame& frame);

  Nemesis& nemesis_;
  Record& record_;
  const Guests* guests_;
  std::shared_ptr<DatagramLog> log_ = std::make_shared<DatagramLog>();
  std::set<std::string> kinds_;
  std::map<std::tuple<NodeId, NodeId, std::string>, std::uint32_t> counts_;
};

}  // namespace lockstep
