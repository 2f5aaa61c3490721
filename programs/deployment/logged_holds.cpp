#include "programs/deployment/logged_holds.hpp"

#include <fnmatch.h>

namespace lockstep::deployment {

std::vector<protocols::ProtocolMessage> messages_in_log_line(const Deployment& deployment,
                                                             const std::string& line) {
  using MessageKind = protocols::ProtocolMessage::Kind;
  for (const bool is_shared : {true, false}) {
    for (const LinePattern& pattern :
         is_shared ? deployment.shared_hold_patterns : deployment.hold_patterns) {
      const auto parsed = pattern.read({line, {}});
      if (!parsed) continue;
      const LockEvent& event = parsed->event;
      if (event.act == LockAct::ignored || event.act == LockAct::holding) return {};
      return {{.kind = event.act == LockAct::requested  ? MessageKind::wants
                       : event.act == LockAct::acquired ? MessageKind::holds
                       : event.act == LockAct::refused  ? MessageKind::failed
                                                        : MessageKind::releases,
               .lock = event.key.empty() ? "lock" : event.key,
               .holder = event.who,
               .token = event.token,
               .is_shared = is_shared}};
    }
  }
  return {};
}

std::int64_t configured_permits(const Deployment& deployment, const std::string& lock) {
  std::size_t longest = 0;
  std::int64_t found = 0;
  for (const auto& [name, permits] : deployment.permits) {
    if (name == lock) return permits;
    if (name.size() < longest || ::fnmatch(name.c_str(), lock.c_str(), 0) != 0) continue;
    longest = name.size();
    found = permits;
  }
  return found;
}

}  // namespace lockstep::deployment
