// Records reads and writes in the lock's own data store (ResourcePolicy::same_store). That store
// has no critical sections or versions, so the recorder reconstructs them.
#include <algorithm>
#include <charconv>

#include "harness/recorder.hpp"

namespace lockstep {

void Recorder::act(std::int64_t process, std::uint64_t section, const std::string& resource) {
  acting_[{process, resource}].section = section;
}

void Recorder::send(std::int64_t process, std::uint64_t section, const std::string& resource,
                    std::int64_t value) {
  act(process, section, resource);
  const sim::Node* node = world_.find(record_.processes[static_cast<std::size_t>(process)]);
  sent_[{node->id(), resource, value}] = {process, acting_[{process, resource}]};
}

/// Finds the process and critical section of an access. For a write, uses the state when it was
/// sent.
Recorder::Sent Recorder::sending_of(const ResourceAccess& access) const {
  const auto sent = sent_.find({access.by, access.resource, access.value});
  if (access.write && sent != sent_.end()) return sent->second;
  const std::int64_t process = process_of(access.by);
  const auto acting = acting_.find({process, access.resource});
  return {process, acting == acting_.end() ? Acting() : acting->second};
}

/// Records which version a client read: the latest version with that value.
void Recorder::write_stored_read(const Op& read) {
  const auto acting = acting_.find({read.process, read.key});
  const auto* value = std::get_if<std::int64_t>(&read.value.held);
  if (acting == acting_.end() || value == nullptr) return;
  std::vector<std::int64_t>& values = stored_[read.key];
  std::uint64_t version = values.size();
  while (version > 0 && values[version - 1] != *value) --version;
  // A server that lost power may have lost its last writes, so the version just read is the latest.
  if (in_doubt_.erase(read.key) > 0) values.resize(version);
  acting->second.seen = version;
}

/// Discards the versions after `text`, the value that a restarted server loaded from its disk.
void Recorder::take_back(const std::string& resource, const std::string& text) {
  std::vector<std::int64_t>& values = stored_[resource];
  std::int64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  const auto last = std::find(values.rbegin(), values.rend(), value);
  if (last != values.rend()) values.erase(last.base(), values.end());
}

/// Records a write to a resource in the store.
void Recorder::write_stored_effect(const KeyChange& change) {
  constexpr std::string_view prefix = "resource:";
  if (!change.key.starts_with(prefix) || !change.after) return;
  if (change.cause == ChangeCause::restart)
    return take_back(change.key.substr(prefix.size()), *change.after);
  if (change.cause != ChangeCause::command) return;
  ResourceEvent event;
  event.at = world_.now();
  ResourceAccess& access = event.access;
  access.resource = change.key.substr(prefix.size());
  access.by = change.by;
  access.write = true;
  const std::string& text = *change.after;
  std::from_chars(text.data(), text.data() + text.size(), access.value);
  std::vector<std::int64_t>& values = stored_[access.resource];
  // A server that has lost the whole key does not report it when it restarts.
  if (!change.before) values.clear();
  values.push_back(access.value);
  access.version = values.size();
  const Sent sent = sending_of(access);
  event.process = sent.process;
  access.section = sent.as.section;
  access.based_on = sent.as.seen;
  // If the client is already in another critical section, it has not seen this write.
  Acting& acting = acting_[{event.process, access.resource}];
  if (acting.section == access.section) acting.seen = access.version;
  record_.resource.push_back(std::move(event));
}

}  // namespace lockstep
