#include "harness/datagram_watch.hpp"

#include "core/message_kind.hpp"

namespace lockstep {

/// Messages with random words would each have a kind of their own.
std::string DatagramWatch::kind_of(const Frame& frame) {
  constexpr std::size_t most_kinds = 32;
  const std::string kind = kind_of_message(frame ? public_text_(frame->describe()) : "");
  if (kinds_.size() < most_kinds) kinds_.insert(kind);
  return kinds_.contains(kind) ? kind : "other";
}

sim::Link::Copies DatagramWatch::route(sim::World& world, sim::Link& link, const Frame& frame) {
  SentDatagram sent{.at = world.now(),
                    .from = world.node(link.from()).name(),
                    .to = world.node(link.to()).name(),
                    .kind = kind_of(frame),
                    .fingerprint = frame ? frame->fingerprint() : 0,
                    .met_partition = link.cut()};
  sent.occurrence = ++counts_[{link.from(), link.to(), sent.kind}];
  nemesis_.on_message(sent.from, sent.to, sent.kind, sent.occurrence);
  nemesis_.on_message(sent.from, sent.to, "", ++counts_[{link.from(), link.to(), ""}]);
  const sim::Link::Copies copies = link.datagram_arrivals(sent.at);
  if (copies.count > 0) sent.transit = copies.at[0] - sent.at;
  if (copies.count > 1) sent.transit_of_copy = copies.at[1] - sent.at;
  sent.is_late = copies.is_late;
  log_->sent.push_back(std::move(sent));
  return copies;
}

}  // namespace lockstep
