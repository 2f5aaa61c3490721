#pragma once
// What etcd's reads, writes and transactions do to keys.

#include "core/events.hpp"

namespace lockstep::proto::etcd {
class Operation;
class OperationReply;
}  // namespace lockstep::proto::etcd

namespace lockstep::protocols {

/// Sets the event's text and shape, and the accesses that it makes if its conditions hold.
void describe_etcd_operation(const proto::etcd::Operation& operation, Event& event);
/// Sets the event's result and facts, and the accesses that it has made.
void apply_etcd_reply(const proto::etcd::Operation& operation,
                      const proto::etcd::OperationReply& reply, Event& event);

}  // namespace lockstep::protocols
