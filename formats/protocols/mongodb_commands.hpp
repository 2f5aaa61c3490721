#pragma once
// What each MongoDB command does to its collections.

#include <vector>

#include "formats/protocols/bson_tree.hpp"

namespace lockstep::protocols {

/// Whether drivers send the command by themselves, to log in or to watch the server.
bool is_mongodb_handshake(const BsonNode& command);
/// The event of a command that has no reply yet.
Event mongodb_event(const BsonNode& command, WallTime clock);
/// Sets the result, and which accesses had an effect.
void set_mongodb_reply(Event& event, const BsonNode& reply);

/// A batch of writes has one access for each statement, in order. `name` is in upper case.
std::vector<DataAccess> mongodb_accesses(const std::string& name, const BsonNode& command,
                                         WallTime clock);

}  // namespace lockstep::protocols
