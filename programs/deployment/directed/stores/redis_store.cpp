// Reads and undoes the changes of a Redis or Valkey server. It keeps a copy of all keys, because a
// key's earlier value is gone when its write shows in the events.
#include <algorithm>
#include <map>
#include <span>

#include "core/without_ids.hpp"
#include "programs/deployment/directed/stores/redis_keys.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t keys_per_call = 200;
/// Up to this size, reading all keys costs little beside an experiment.
constexpr std::size_t most_elements_in_cheap_audit = 200;

using KeyStates = std::map<KeyName, KeyState>;

/// What one phase has done to a key.
struct KeyChange {
  KeyState before;
  bool is_written = false;  // Otherwise only time has passed, and the key may have expired.
  bool sets_expiry = false;
};

class RedisStore final : public WatchedStore {
 public:
  RedisStore(NodeGroup service, ToolRunner& tools) : connection_(std::move(service), tools) {}

  Task<Result<void>> begin(Env& env, SqlSchema& /*schema*/, bool /*will_undo*/) override {
    Result<KeyStates> states = co_await read_all(env);
    if (!states) co_return fail(states.error());
    for (auto& [key, state] : *states) replace(key, std::move(state));
    co_return Result<void>();
  }

  /// A later write to the same key would hide an unseen one, so it audits as often as it can.
  Task<Result<void>> begin_audit(Env& env, Audit audit) override {
    if (audit == Audit::none || (audit == Audit::if_cheap && !is_small())) co_return Result<void>();
    const Result<KeyStates> states = co_await read_all(env);
    if (!states) co_return fail(states.error());
    for (const auto& [key, now] : *states) {
      const KeyState& known = state_of(key);
      const bool may_have_expired = now.type == "none" && known.expires_soon();
      if (!may_have_expired && !(known.has_content_of(now) && known.has_expiry_of(now)))
        differing_.insert(key);
    }
    co_return Result<void>();
  }

  /// It also reads the keys that will expire, so that undoing gives them their time back.
  Task<Result<void>> end_phase(Env& env, Requests requests, PhaseChanges& phase) override {
    std::set<KeyName> written = std::exchange(skipped_, {});
    if (!add_written_keys(requests, written)) {
      const Result<void> listed = co_await add_all_keys(env, written);
      if (!listed) co_return listed;
    }
    add_keys_with_expiring_fields(requests, phase.unwatched);
    for (const KeyName& key : std::exchange(differing_, {})) {
      if (written.insert(key).second) phase.unexplained.insert(without_ids(key.name));
    }
    std::set<KeyName> keys = written;
    keys.insert(expiring_.begin(), expiring_.end());
    Result<KeyStates> states = co_await read(env, std::move(keys));
    if (!states) co_return fail(states.error());
    std::map<KeyName, KeyChange>& changes = phases_.emplace_back();
    for (auto& [key, now] : *states) {
      const KeyState& known = state_of(key);
      const bool sets_expiry = !known.has_expiry_of(now);
      if (!sets_expiry) now.expiry_ms = known.expiry_ms;
      const bool has_changed = sets_expiry || !known.has_content_of(now);
      const bool is_written = has_changed && written.contains(key);
      const bool needs_undo = has_changed || known.expires_soon() || known.dump != now.dump;
      KeyState before = replace(key, std::move(now));
      if (needs_undo) changes[key] = {std::move(before), is_written, is_written && sets_expiry};
      if (is_written) phase.keys.insert(without_ids(key.name));
    }
    co_return Result<void>();
  }

  /// It compares each key before its first write and after its last one, so a key that expires by
  /// itself is no change.
  DataItems keys_changed_after(std::size_t phases) const override {
    struct Span {
      const KeyState* before = nullptr;
      const KeyState* after = nullptr;  // null if it is the current state
      bool sets_expiry = false;
    };
    std::map<KeyName, Span> spans;
    for (std::size_t i = phases; i < phases_.size(); ++i) {
      for (const auto& [key, change] : phases_[i]) {
        if (!change.is_written && !spans.contains(key)) continue;
        Span& span = spans.try_emplace(key, Span{&change.before}).first->second;
        span.sets_expiry |= change.sets_expiry;
        if (change.is_written) span.after = nullptr;
        if (!change.is_written && span.after == nullptr) span.after = &change.before;
      }
    }
    DataItems items;
    for (const auto& [key, span] : spans) {
      const KeyState& after = span.after != nullptr ? *span.after : state_of(key);
      add_content_items(key, *span.before, after, items);
      if (span.sets_expiry) add_expiry_items(key, *span.before, after, items);
    }
    return items;
  }

  Task<Result<void>> keep_first_phases(Env& env, std::size_t count) override {
    std::map<KeyName, KeyChange> earliest;
    for (std::size_t i = count; i < phases_.size(); ++i) earliest.merge(phases_[i]);
    phases_.resize(count);
    std::vector<Words> commands;
    std::vector<std::size_t> ends;
    for (const auto& [key, change] : earliest) {
      std::ranges::move(restoring_commands(key, change.before), std::back_inserter(commands));
      ends.push_back(commands.size());
    }
    const Result<std::vector<Datum>> replies = co_await call(env, commands);
    if (!replies) co_return fail(replies.error());
    for (std::size_t i = 0; auto& [key, change] : earliest) {
      KeyState& state = change.before;
      const Datum& last = replies->at(ends[i++] - 1);
      if (state.expires_soon()) state.expiry_ms = milliseconds_in(last) + state.ttl_ms + 1;
      replace(key, std::move(state));
    }
    co_return Result<void>();
  }

  Task<Result<void>> skip_ids(Env& env, std::size_t skip, Words counters) override {
    constexpr std::size_t first_multiple = 500;  // beyond those of any database's sequences
    std::vector<Words> commands;
    for (const std::string& counter : counters) {
      const auto [database, name] = split_once(counter, '/');
      if (name.empty()) continue;  // It is a table.
      commands.push_back({"SELECT", database});
      commands.push_back(
          {"INCRBY", name, std::to_string(skip * (first_multiple + skipped_.size()))});
      skipped_.insert({database, name});
    }
    const Result<std::vector<Datum>> replies = co_await connection_.call(env, commands);
    co_return replies ? Result<void>() : fail(replies.error());
  }

  /// Each command is atomic.
  Task<Result<void>> set_gate(Env&, bool) override { co_return Result<void>(); }

 private:
  /// Returns false if a request may have written keys that it does not name.
  static bool add_written_keys(const Requests& requests, std::set<KeyName>& keys) {
    bool are_known = true;
    for (const Event* request : requests) {
      are_known &= (request->is_observed && request->is_understood) || !request->result.is_ok();
      const std::string database = request->database.empty() ? "0" : request->database;
      for (const DataAccess& access : request->accesses) {
        // The recorder's copy lacks the initial data, so a script may have taken another branch.
        if (!access.writes() && request->script.empty()) continue;
        are_known &= !access.object.empty() && !is_any_of(request->name, {"MOVE", "COPY"});
        keys.insert({database, access.object});
      }
    }
    return are_known;
  }

  /// Since Redis 7.4, a field of a hash can have a TTL of its own, which is not read.
  /// https://redis.io/docs/latest/commands/hexpire/
  static void add_keys_with_expiring_fields(const Requests& requests, std::set<std::string>& keys) {
    for (const Event* request : requests) {
      if (request->result.is_ok() && !request->parameters.empty() &&
          is_any_of(request->name, {"HEXPIRE", "HEXPIREAT", "HPEXPIRE", "HPEXPIREAT", "HSETEX"}))
        keys.insert(without_ids(request->parameters.front().bytes));
    }
  }

  const KeyState& state_of(const KeyName& key) const {
    const auto known = keys_.find(key);
    return known == keys_.end() ? absent_ : known->second;
  }

  bool is_small() const {
    std::size_t elements = 0;
    for (auto key = keys_.begin(); key != keys_.end() && elements <= most_elements_in_cheap_audit;
         ++key)
      elements += std::max<std::size_t>(key->second.elements.size(), 1);
    return elements <= most_elements_in_cheap_audit;
  }

  /// Returns the earlier state.
  KeyState replace(const KeyName& key, KeyState state) {
    expiring_.erase(key);
    if (state.expires_soon()) expiring_.insert(key);
    const bool exists = state.type != "none";
    KeyState before = std::exchange(keys_[key], std::move(state));
    if (!exists) keys_.erase(key);
    return before;
  }

  /// Fails if any reply is an error.
  Task<Result<std::vector<Datum>>> call(Env& env, std::vector<Words> commands) {
    std::vector<Datum> all;
    for (std::span rest(commands); !rest.empty();) {
      const std::span part = rest.first(std::min(rest.size(), keys_per_call));
      rest = rest.subspan(part.size());
      std::vector<Words> some(part.begin(), part.end());
      Result<std::vector<Datum>> replies = co_await connection_.call(env, std::move(some));
      if (!replies) co_return fail(replies.error());
      const auto error = std::ranges::find(*replies, Datum::Type::error, &Datum::type);
      if (error != replies->end())
        co_return fail(ErrorCode::refused, "Redis answered: " + error->bytes);
      std::ranges::move(*replies, std::back_inserter(all));
    }
    co_return all;
  }

  /// Those of the server, and those that it had after the last phase.
  Task<Result<void>> add_all_keys(Env& env, std::set<KeyName>& keys) {
    for (const auto& [key, state] : keys_) keys.insert(key);
    std::vector<Words> commands{{"INFO", "keyspace"}};
    const Result<std::vector<Datum>> info = co_await call(env, commands);
    if (!info) co_return fail(info.error());
    for (const std::string& line : split_at(info->at(0).bytes, '\n')) {
      if (!line.starts_with("db")) continue;
      const std::string database = split_once(line.substr(2), ':').first;
      std::string cursor = "0";
      do {
        commands = {{"SELECT", database}, {"SCAN", cursor, "COUNT", "1000"}};
        const Result<std::vector<Datum>> replies = co_await call(env, commands);
        if (!replies) co_return fail(replies.error());
        cursor = replies->at(1).items.at(0).bytes;
        for (const Datum& key : replies->at(1).items.at(1).items)
          keys.insert({database, key.bytes});
      } while (cursor != "0");
    }
    co_return Result<void>();
  }

  Task<Result<KeyStates>> read_all(Env& env) {
    std::set<KeyName> keys;
    const Result<void> listed = co_await add_all_keys(env, keys);
    if (!listed) co_return fail(listed.error());
    Result<KeyStates> states = co_await read(env, std::move(keys));
    co_return states;
  }

  Task<Result<KeyStates>> read(Env& env, std::set<KeyName> keys) {
    std::vector<Words> commands;
    for (const KeyName& key : keys)
      commands.insert(commands.end(),
                      {{"SELECT", key.database}, {"TYPE", key.name}, {"PTTL", key.name}});
    Result<std::vector<Datum>> replies = co_await call(env, commands);
    commands.clear();
    if (!replies) co_return fail(replies.error());
    KeyStates states;
    std::vector<std::size_t> starts;
    for (const KeyName& key : keys) {
      const std::size_t i = 3 * states.size();
      KeyState& state = states[key];
      state = {(*replies)[i + 1].bytes, std::stoll((*replies)[i + 2].bytes)};
      starts.push_back(commands.size());
      std::ranges::move(reading_commands(key, state), std::back_inserter(commands));
    }
    replies = co_await call(env, commands);
    if (!replies) co_return fail(replies.error());
    std::size_t next = 0;
    for (KeyStates::value_type& one : states) {
      Words ids = take_replies(std::span(*replies).subspan(starts[next++]), one.second);
      if (one.second.groups.empty()) continue;
      const Result<void> done = co_await read_pending(env, one.first, std::move(ids), one.second);
      if (!done) co_return fail(done.error());
    }
    co_return states;
  }

  Task<Result<void>> read_pending(Env& env, KeyName key, Words ids, KeyState& stream) {
    std::vector<Words> commands{{"SELECT", key.database}};
    for (const ConsumerGroup& group : stream.groups)
      commands.push_back({"XPENDING", key.name, group.name, "-", "+", "1000000000"});
    const Result<std::vector<Datum>> replies = co_await call(env, commands);
    if (!replies) co_return fail(replies.error());
    for (std::size_t i = 0; i < stream.groups.size(); ++i)
      stream.groups[i].pending = pending_entries(replies->at(i + 1), ids, stream);
    co_return Result<void>();
  }

  StoreConnection connection_;
  const KeyState absent_;
  KeyStates keys_;  // after the last phase
  std::set<KeyName> expiring_;
  std::vector<std::map<KeyName, KeyChange>> phases_;
  std::set<KeyName> skipped_;    // in this phase
  std::set<KeyName> differing_;  // from `keys_`, in this phase's audit
};

}  // namespace

std::unique_ptr<WatchedStore> watch_redis(NodeGroup service, ToolRunner& tools) {
  return std::make_unique<RedisStore>(std::move(service), tools);
}

}  // namespace lockstep::deployment
