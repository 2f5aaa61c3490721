#pragma once
// Names and counts the datagrams of a run, so that a fault can hit a single one, and logs them.

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>

#include "core/datagram_log.hpp"
#include "nemesis/nemesis.hpp"

namespace lockstep {

class DatagramWatch {
 public:
  /// Kinds are shown and saved, so they must be made from text without secrets.
  using PublicText = std::function<std::string(std::string)>;

  DatagramWatch(Nemesis& nemesis, PublicText public_text)
      : nemesis_(nemesis), public_text_(std::move(public_text)) {}

  /// For World::route_datagrams.
  sim::Link::Copies route(sim::World& world, sim::Link& link, const Frame& frame);
  /// Null if no datagram was sent.
  std::shared_ptr<const DatagramLog> log() const { return log_->sent.empty() ? nullptr : log_; }

 private:
  std::string kind_of(const Frame& frame);

  Nemesis& nemesis_;
  PublicText public_text_;
  std::shared_ptr<DatagramLog> log_ = std::make_shared<DatagramLog>();
  std::set<std::string> kinds_;
  std::map<std::tuple<NodeId, NodeId, std::string>, std::uint32_t> counts_;
};

}  // namespace lockstep
