#include "programs/locks/redis_watch.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::locks {

void RedisWatch::on_request(const Event& command) {
  if (command.protocol != Protocol::redis || !command.connection) return;
  Client& client = clients_[command.client];
  std::erase_if(client.last_commands, [this](const auto& entry) {
    return log_.connections[entry.first].closed != never;
  });
  client.last_commands[*command.connection] = &command;
  if (command.action == Event::Action::subscribe) client.subscribed.insert(*command.connection);
  if (command.action == Event::Action::unsubscribe) client.subscribed.erase(*command.connection);
  if (command.accesses.empty()) return;
  const std::string last_read = std::exchange(client.last_read, {});
  for (const DataAccess& access : command.accesses) {
    // This is how the server reports keys outside database 0.
    const std::string key =
        (command.database.empty() ? "" : "[db" + command.database + "]") + access.object;
    const bool tests = access.is_conditional || !command.script.empty();
    if (tests || (access.kind == DataAccess::Kind::overwrite && key == last_read)) {
      conditional_.insert(key);
    }
    if (tests || !access.writes()) client.last_tests[key] = command.sent;
    if (!tests && !access.writes()) client.last_read = key;
  }
}

std::map<std::string, WorldTime> RedisWatch::last_tests(const std::string& client) const {
  const auto found = clients_.find(client);
  return found == clients_.end() ? std::map<std::string, WorldTime>() : found->second.last_tests;
}

bool RedisWatch::is_blocked(const std::string& client) const {
  const auto found = clients_.find(client);
  if (found == clients_.end()) return false;
  return std::ranges::any_of(found->second.last_commands, [&](const auto& entry) {
    const auto& [connection, command] = entry;
    return log_.connections[connection].closed == never &&
           (command->answered == never || found->second.subscribed.contains(connection));
  });
}

}  // namespace lockstep::locks
