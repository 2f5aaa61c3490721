#pragma once
// Names of an event's owner and lock. The display names are for messages, and are never empty.

#include <string>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

inline std::string owner_of(const LockEvent& event) {
  if (event.who.empty() || event.host.empty()) return event.who + event.host;
  return event.host + " " + event.who;
}

inline std::string owner_display_name(const LockEvent& event) {
  const std::string owner = owner_of(event);
  return owner.empty() ? "somebody" : owner;
}

inline std::string lock_display_name(const LockEvent& event) {
  return event.key.empty() ? "the lock" : event.key;
}

}  // namespace lockstep
