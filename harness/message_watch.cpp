#include "harness/message_watch.hpp"

#include <algorithm>
#include <utility>

#include "core/message_kind.hpp"
#include "core/point.hpp"

namespace lockstep {

/// Kinds are shown and saved, so they must be made from text without secrets.
std::string MessageWatch::kind_of(const Frame& frame) {
  const std::string kind = kind_of_message(!frame               ? ""
                                           : guests_ != nullptr ? guests_->public_text_of(frame)
                                                                : frame->describe());
  if (kinds_.size() < most_kinds_of_message) kinds_.insert(kind);
  return kinds_.contains(kind) ? kind : "other";
}

SentDatagram MessageWatch::count(sim::World& world, const sim::Link& link, const Frame& frame) {
  SentDatagram sent{.at = world.now(),
                    .from = world.node(link.from()).name(),
                    .to = world.node(link.to()).name(),
                    .kind = kind_of(frame),
                    .fingerprint = frame ? frame->fingerprint() : 0,
                    .met_partition = link.cut()};
  sent.occurrence = ++counts_[{link.from(), link.to(), sent.kind}];
  nemesis_.on_message(sent.from, sent.to, sent.kind, sent.occurrence);
  nemesis_.on_message(sent.from, sent.to, "", ++counts_[{link.from(), link.to(), ""}]);
  return sent;
}

sim::Link::Copies MessageWatch::route(sim::World& world, sim::Link& link, const Frame& frame) {
  SentDatagram sent = count(world, link, frame);
  const sim::Link::Copies copies = link.datagram_arrivals(sent.at);
  if (copies.count > 0) sent.transit = copies.at[0] - sent.at;
  if (copies.count > 1) sent.transit_of_copy = copies.at[1] - sent.at;
  sent.is_late = copies.is_late;
  log_->sent.push_back(std::move(sent));
  return copies;
}

/// A cluster whose log shows its leader is a known product, which gets the faults of its roles.
bool MessageWatch::speak_own_protocol(sim::Node& one, const sim::Node& other) const {
  const auto is_client = [&](const sim::Node& node) {
    return !one.world().roles().is_server(node.id()) &&
           std::ranges::count(record_.processes, node.name()) > 0;
  };
  const auto is_own_server = [this](const sim::Node& node) {
    const ServerGroup* const group = record_.cluster.group_of(node.name());
    return group != nullptr && !group->has_leader_pattern && guests_->is_own_server(node.id());
  };
  if (&one == &other) return false;
  if (is_own_server(one)) return is_own_server(other) || is_client(other);
  if (is_own_server(other)) return is_client(one);
  return group_of_node(one.name()) == group_of_node(other.name()) && is_client(one) &&
         record_.cluster.group_of(one.name()) == nullptr;
}

MessageWatch::Action MessageWatch::on_send(sim::Channel& channel, int side, sim::SegmentKind kind,
                                           const Frame& frame) {
  sim::Node& from = channel.node(side);
  const sim::Node& to = channel.node(1 - side);
  if (kind != sim::SegmentKind::data || !speak_own_protocol(from, to)) return {};
  sim::Link& link = channel.world().link(from.id(), to.id());
  const std::size_t earlier_faults = record_.faults.size();
  SentDatagram& sent = log_->streamed.emplace_back(count(channel.world(), link, frame));
  const sim::NextDatagram fate = std::exchange(link.next, {});
  sent.met_partition = false;  // It waits for the partition to end.
  if (fate.is_lost) {
    if (record_.faults.size() > earlier_faults)
      record_.faults.back().text += " in a reset of their connection";
    channel.end_both_sides(sim::SegmentKind::reset);
    return {.drop = true};
  }
  sent.transit = fate.transit.value_or(0s);
  sent.is_late = fate.transit.has_value();
  return {.delay = *sent.transit};
}

}  // namespace lockstep
