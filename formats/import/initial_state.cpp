#include "formats/import/initial_state.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <utility>

namespace lockstep {
namespace {

constexpr std::size_t max_initial_values = 16;  // per key; the caller tries each of them

bool is_nil(const OpValue& value) {
  return std::holds_alternative<std::monostate>(value.held);
}

/// The value that an operation observed, or nil for a write.
OpValue observed_value(const Op& reply) {
  if (reply.f == "read" || reply.f == "get") return reply.value;
  const auto* list = std::get_if<OpValue::List>(&reply.value.held);
  return reply.f == "cas" && list != nullptr && !list->empty() ? list->front() : OpValue{};
}

/// A history may give a key, owner or value only in a call, or only in its reply. This view fills
/// in each event from the other event of its operation, as the checker does.
class CompletedEvents {
 public:
  explicit CompletedEvents(const History& history) : history_(history), other_(history.size()) {
    std::map<std::int64_t, std::size_t> open_calls;
    for (std::size_t i = 0; i < history.size(); ++i) {
      other_[i] = i;
      if (history[i].type == OpType::invoke) {
        open_calls[history[i].process] = i;
      } else if (const auto call = open_calls.extract(history[i].process)) {
        other_[i] = call.mapped();
        other_[call.mapped()] = i;
      }
    }
  }

  Op at(std::size_t index) const {
    Op op = history_[index];
    const Op& call = history_[std::min(index, other_[index])];
    const Op& reply = history_[std::max(index, other_[index])];
    op.key = call.key.empty() ? reply.key : call.key;
    op.owner = reply.owner.empty() ? call.owner : reply.owner;
    if (op.f == "cas") op.value = is_nil(reply.value) ? call.value : reply.value;
    return op;
  }

 private:
  const History& history_;
  std::vector<std::size_t> other_;
};

/// Inserts operations that complete before the first event.
void prepend_operations(HistoryFile& file, std::vector<Op> operations) {
  if (operations.empty()) return;
  add_note(file,
           fmt::format("the counts include {} added for the initial state",
                       operations.size() == 1 ? "1 operation"
                                              : fmt::format("{} operations", operations.size())));
  std::int64_t process = 0;
  for (const Op& op : file.history) process = std::max(process, op.process);
  History history;
  for (Op& op : operations) {
    op.process = ++process;
    op.time = file.history.front().time;
    for (const OpType type : {OpType::invoke, OpType::ok}) {
      op.type = type;
      history.push_back(op);
    }
  }
  const Place first = file.places.front();
  file.places.insert(file.places.begin(), history.size(), first);
  history.insert(history.end(), std::make_move_iterator(file.history.begin()),
                 std::make_move_iterator(file.history.end()));
  file.history = std::move(history);
  for (std::size_t i = 0; i < file.history.size(); ++i) {
    file.history[i].index = static_cast<std::int64_t>(i);
  }
}

std::string owner_of(const Op& op) {
  return op.owner.empty() ? "\n" + std::to_string(op.process) : op.owner;
}

/// Returns the successful releases by owners that have no earlier acquire in the history.
std::vector<Op> first_releases(const History& history) {
  std::vector<Op> releases;
  std::set<std::pair<std::string, std::string>> known;
  const CompletedEvents events(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op op = events.at(i);
    const bool lock = op.f == "acquire" || op.f == "release";
    if (!lock || op.process == nemesis_process || op.type == OpType::fail) continue;
    if (op.f == "release" && op.type != OpType::ok) continue;
    const bool is_new = known.emplace(op.key, owner_of(op)).second;
    if (is_new && op.f == "release") releases.push_back(op);
  }
  return releases;
}

}  // namespace

std::map<std::string, std::vector<OpValue>> possible_initial_values(const History& history) {
  std::map<std::string, std::vector<OpValue>> values;
  std::set<std::string> written;
  // processes whose open call began before the key's first write completed
  std::set<std::int64_t> early;
  const CompletedEvents events(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op op = events.at(i);
    if (op.process == nemesis_process) continue;
    if (op.type == OpType::invoke) {
      if (written.count(op.key) == 0) early.insert(op.process);
      continue;
    }
    const bool counts = early.erase(op.process) == 1 && op.type == OpType::ok;
    if (!counts) continue;
    std::vector<OpValue>& key_values = values[op.key];
    const OpValue seen = observed_value(op);
    const bool known = std::find(key_values.begin(), key_values.end(), seen) != key_values.end();
    if (!is_nil(seen) && !known && key_values.size() < max_initial_values)
      key_values.push_back(seen);
    if (op.f != "read" && op.f != "get") written.insert(op.key);
  }
  std::erase_if(values, [](const auto& one) { return one.second.empty(); });
  return values;
}

void prepend_initial_writes(HistoryFile& file, const std::map<std::string, OpValue>& values) {
  const bool texts = std::any_of(file.history.begin(), file.history.end(), [](const Op& op) {
    return op.f == "put" || op.f == "get" || op.f == "append";
  });
  std::vector<Op> writes;
  for (const auto& [key, value] : values) {
    writes.push_back(Op{.f = texts ? "put" : "write", .key = key, .value = value});
  }
  prepend_operations(file, std::move(writes));
}

void prepend_initial_acquires(HistoryFile& file) {
  const CompletedEvents events(file.history);
  for (std::size_t i = 0; i < file.history.size(); ++i) file.history[i].owner = events.at(i).owner;
  std::vector<Op> acquires;
  for (Op& release : first_releases(file.history)) {
    if (release.owner.empty()) release.owner = "process " + std::to_string(release.process);
    for (Op& op : file.history) {  // another process does the acquire, so both need an owner name
      if (op.process == release.process && op.owner.empty()) op.owner = release.owner;
    }
    acquires.push_back(Op{.f = "acquire", .key = release.key, .owner = release.owner});
  }
  prepend_operations(file, std::move(acquires));
}

bool starts_with_release(const History& history) {
  return !first_releases(history).empty();
}

std::map<std::string, OpValue> value_for_each_key(const History& history, const OpValue& value) {
  std::map<std::string, OpValue> values;
  const CompletedEvents events(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op op = events.at(i);
    if (op.process != nemesis_process) values.emplace(op.key, value);
  }
  return values;
}

}  // namespace lockstep
