// EVAL, SCRIPT, FCALL and FUNCTION: which scripts this server knows, and running them.
#include <algorithm>

#include "backends/redis/commands.hpp"
#include "backends/redis/functions.hpp"
#include "backends/redis/script.hpp"
#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

/// What a script may do to the server that runs it.
class Host final : public ScriptHost {
 public:
  Host(Database& db, Session& session, const Script& script)
      : db_(db), session_(session), script_(script) {}
  Reply call(const Words& words) override { return db_.call_from_script(session_, script_, words); }
  ScriptRandom& random() override { return db_.script_random(); }
  void use_resp3(bool on) override { session_.resp3 = on; }
  void unsupported(const std::string& what) override { db_.unsupported(what); }

 private:
  Database& db_;
  Session& session_;
  const Script& script_;
};

/// Checks the number of keys before anything else, as the server does.
std::optional<Reply> check_key_count(const Call& call) {
  const auto keys = parse_integer(call.word(2));
  if (!keys) return not_an_integer();
  if (*keys > static_cast<std::int64_t>(call.size()) - 3) {
    return Reply::error("ERR Number of keys can't be greater than number of args");
  }
  if (*keys < 0) return Reply::error("ERR Number of keys can't be negative");
  return std::nullopt;
}

Reply evaluate(Call& call, bool read_only) {
  if (auto refusal = check_key_count(call)) return *std::move(refusal);
  auto script = call.db.load_script(call.word(1));
  if (!script) return std::move(script.error());
  return call.db.run_script(call.session, **script, call.words, read_only);
}

Reply evaluate_by_sha(Call& call, bool read_only) {
  const Script* const script = call.db.known_script(call.word(1));
  if (call.word(1).size() != 40) {
    return Reply::error("NOSCRIPT No matching script. Please use EVAL.");
  }
  if (auto refusal = check_key_count(call)) return *std::move(refusal);
  if (!script) return Reply::error("NOSCRIPT No matching script. Please use EVAL.");
  return call.db.run_script(call.session, *script, call.words, read_only);
}

Reply call_function(Call& call, bool read_only) {
  const Script* const function = call.db.functions().find(call.word(1));
  if (!function) return Reply::error("ERR Function not found");
  if (!parse_integer(call.word(2))) return Reply::error("ERR Bad number of keys provided");
  if (auto refusal = check_key_count(call)) return *std::move(refusal);
  return call.db.run_script(call.session, *function, call.words, read_only);
}

}  // namespace

tl::expected<const Script*, Reply> Database::load_script(const std::string& text) {
  if (!engine_) {
    own_engine_ = std::make_unique<ScriptEngine>();
    engine_ = own_engine_.get();
  }
  const auto compiled = engine_->compile(text);
  if (!compiled) return tl::unexpected(Reply::error(compiled.error()));
  const Script* const script = *compiled;
  if (!scripts_.contains(script->sha)) scripts_.emplace(script->sha, script);
  return script;
}

const Script* Database::known_script(const std::string& sha) const {
  const auto found = scripts_.find(lowercase(sha));
  return found == scripts_.end() ? nullptr : found->second;
}

FunctionLibraries& Database::functions() {
  if (!functions_) functions_ = std::make_unique<FunctionLibraries>();
  return *functions_;
}

Reply Database::run_script(Session& session, const Script& script, const Words& words,
                           bool read_only) {
  script_started_without_room_ =
      (config_.maxmemory > 0 && !make_room()) || has_fault(RedisError::out_of_memory);
  script_wrote_ = false;
  script_read_only_ = read_only || script.read_only;
  if (script.declares_flags) {
    if (auto refusal = refuse_script(script, read_only)) return *std::move(refusal);
  }
  const auto keys = static_cast<std::size_t>(*parse_integer(words[2]));
  const std::span<const std::string> rest(words.begin() + 3, words.end());
  // A script starts in RESP2, and its SELECT and redis.setresp do not affect the caller.
  const int db = session.db;
  const bool resp3 = std::exchange(session.resp3, false);
  in_script_ = true;
  Host host(*this, session, script);
  ScriptEngine& engine = script.is_function ? functions().engine() : *engine_;
  Reply reply = engine.run(script, rest.first(keys), rest.subspan(keys), host);
  in_script_ = false;
  session.resp3 = resp3;
  session.db = db;
  select(db);
  return reply;
}

Reply eval_command(Call& call) {
  return evaluate(call, false);
}
Reply eval_ro_command(Call& call) {
  return evaluate(call, true);
}
Reply evalsha_command(Call& call) {
  return evaluate_by_sha(call, false);
}
Reply evalsha_ro_command(Call& call) {
  return evaluate_by_sha(call, true);
}
Reply fcall_command(Call& call) {
  return call_function(call, false);
}
Reply fcall_ro_command(Call& call) {
  return call_function(call, true);
}

Reply script_load_command(Call& call) {
  auto script = call.db.load_script(call.word(2));
  return script ? Reply::bulk((*script)->sha) : std::move(script.error());
}

Reply script_exists_command(Call& call) {
  std::vector<Reply> known;
  for (std::size_t i = 2; i < call.size(); ++i) {
    known.push_back(Reply::integer(call.db.known_script(call.word(i)) != nullptr));
  }
  return Reply::array(std::move(known));
}

Reply script_flush_command(Call& call) {
  if (!is_flush_mode(call, 2)) {
    return Reply::error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  }
  call.db.forget_scripts();
  return Reply::ok();
}

/// Scripts take no simulated time, so no other command ever finds one running.
Reply script_kill_command(Call&) {
  return Reply::error("NOTBUSY No scripts in execution right now.");
}

Reply function_load_command(Call& call) {
  for (std::size_t at = 2; at + 1 < call.size(); ++at) {
    if (equal_ignoring_case(call.word(at), "replace")) continue;
    return Reply::error("ERR Unknown option given: " + call.word(at));
  }
  const Script none;  // a library cannot call commands while it is loaded
  Host host(call.db, call.session, none);
  auto name = call.db.functions().load(call.words.back(), call.size() > 3, host);
  if (!name) return Reply::error(std::move(name.error()));
  call.db.count_change();
  return Reply::bulk(*std::move(name));
}

Reply function_delete_command(Call& call) {
  if (!call.db.functions().remove(call.word(2))) return Reply::error("ERR Library not found");
  call.db.count_change();
  return Reply::ok();
}

Reply function_flush_command(Call& call) {
  if (call.size() > 3) return subcommand_syntax_error(call);
  if (!is_flush_mode(call, 2))
    return Reply::error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
  call.db.functions().clear();
  call.db.count_change();
  return Reply::ok();
}

}  // namespace lockstep::redis
