#include "programs/events/redis_copy.hpp"

#include <algorithm>

#include "backends/redis/functions.hpp"
#include "formats/protocols/redis_commands.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::events {
namespace {

using protocols::ScriptCall;

/// Runs a script's commands on the copy, and keeps them with their replies.
class RecordingHost final : public redis::ScriptHost {
 public:
  RecordingHost(redis::Database& database, redis::Session& session, std::int64_t now_us,
                std::vector<ScriptCall>& calls)
      : database_(database), session_(session), now_us_(now_us), calls_(calls) {}

  redis::Reply call(const redis::Words& words) override {
    redis::Reply reply = database_.execute(session_, words, now_us_);
    calls_.push_back({words, datum_of(reply)});
    return reply;
  }
  redis::ScriptRandom& random() override { return database_.script_random(); }
  void use_resp3(bool on) override { session_.resp3 = on; }
  void unsupported(const std::string& what) override { database_.unsupported(what); }

 private:
  redis::Database& database_;
  redis::Session& session_;
  std::int64_t now_us_;
  std::vector<ScriptCall>& calls_;
};

/// Times, TTLs and random members differ between two correct servers, but their kinds do not.
/// RESP3 has booleans where RESP2 has 1 and nil.
bool is_same_kind(const Datum& one, const Datum& other) {
  const auto is_negative = [](const Datum& value) {
    return value.type == Datum::Type::number && value.bytes.starts_with('-');
  };
  // A list may have its result in a number. Its strings may be a set's members, in any order.
  const auto is_same_item = [](const Datum& a, const Datum& b) {
    return (a.type != Datum::Type::number && b.type != Datum::Type::number) || is_same_kind(a, b);
  };
  return protocols::is_truthy(one) == protocols::is_truthy(other) &&
         is_negative(one) == is_negative(other) &&
         std::ranges::equal(one.items, other.items, is_same_item) &&
         (one.type == Datum::Type::error) == (other.type == Datum::Type::error);
}

std::int64_t microseconds_of(WallTime time) {
  return time.time_since_epoch() / 1us;
}

}  // namespace

Datum datum_of(const redis::Reply& reply) {
  using Kind = redis::Reply::Kind;
  if (reply.is_nil()) return {};
  if (reply.kind == Kind::integer) return protocols::number_value(std::to_string(reply.number));
  Datum value{reply.kind == Kind::array    ? Datum::Type::list
              : reply.kind == Kind::status ? Datum::Type::status
              : reply.is_error()           ? Datum::Type::error
                                           : Datum::Type::string,
              reply.text};
  for (const redis::Reply& element : reply.elements) value.items.push_back(datum_of(element));
  return value;
}

std::optional<std::vector<ScriptCall>> RedisCopy::apply(const Event& command, WallTime now) {
  const bool loads = (command.name == "SCRIPT" || command.name == "FUNCTION") &&
                     !command.parameters.empty() &&
                     protocols::to_lower(command.parameters.front().bytes) == "load";
  const auto changes = [](const DataAccess& access) {
    return access.writes() && access.has_effect;
  };
  const bool matters =
      loads || !command.script.empty() || std::ranges::any_of(command.accesses, changes);
  const int database = protocols::parse_number<int>(command.database).value_or(0);
  if (!matters || !command.result.is_ok() || database >= redis::database_count) return std::nullopt;
  session_.db = database;
  // The server may have lost these keys in a restart, or had them before the run. If the second
  // attempt fails too, their state is unknown, and it is better to have none than a wrong one.
  for (int attempt = 0; attempt < 2; ++attempt) {
    if (reproduces(command, now)) return calls_;
    forget_keys(command, now);
  }
  return std::nullopt;
}

bool RedisCopy::reproduces(const Event& command, WallTime now) {
  const redis::Words words = protocols::redis_words(command);
  const std::int64_t now_us = microseconds_of(now);
  calls_.clear();
  redis::Reply reply;
  if (command.script.empty()) {
    reply = database_.execute(session_, words, now_us);
  } else {
    const bool is_function = command.name.starts_with("FCALL");
    if (!is_function && !command.name.starts_with("EVALSHA")) (void)database_.load_script(words[1]);
    const redis::Script* const script = is_function ? database_.functions().find(command.script)
                                                    : database_.known_script(command.script);
    if (script == nullptr) return false;
    const std::vector<std::string> arguments = protocols::script_arguments(command);
    RecordingHost host(database_, session_, now_us, calls_);
    reply = (is_function ? database_.functions().engine() : engine_)
                .run(*script, std::span(words).subspan(3, words.size() - 3 - arguments.size()),
                     arguments, host);
  }
  session_.resp3 = session_.blocked = false;
  return database_.take_unsupported().empty() &&
         is_same_kind(datum_of(reply), command.result.rows.at(0).at(0));
}

void RedisCopy::forget_keys(const Event& command, WallTime now) {
  redis::Words words{"DEL"};
  for (const DataAccess& access : command.accesses) words.push_back(access.object);
  database_.execute(session_, words, microseconds_of(now));
}

}  // namespace lockstep::events
