// A client's own connection: its protocol, password, database, name and replies.
#include <algorithm>

#include "backends/redis/commands.hpp"
#include "backends/redis/deployment.hpp"

namespace lockstep::redis {
namespace {

// In RESP2, tracking without REDIRECT sends no invalidations, so there is nothing to model.
constexpr const char* tracking_in_resp3 = "CLIENT TRACKING in RESP3";

/// There is one user, "default". Without requirepass it accepts any password.
std::optional<Reply> authenticate(Call& call, std::string_view user, std::string_view password) {
  const std::string& required = call.db.config().password;
  if (user != "default" || (!required.empty() && password != required)) {
    return Reply::error("WRONGPASS invalid username-password pair or user is disabled.");
  }
  call.session.authenticated = true;
  return std::nullopt;
}

std::optional<Reply> set_client_name(Session& session, const std::string& name) {
  if (std::ranges::any_of(name, [](char c) { return c < '!' || c > '~'; })) {
    return Reply::error("ERR Client names cannot contain spaces, newlines or special characters.");
  }
  session.name = name;
  return std::nullopt;
}

std::optional<Reply> apply_hello_options(Call& call) {
  for (std::size_t at = 2; at < call.size(); at += 2) {
    const std::size_t left = call.size() - at - 1;
    std::optional<Reply> refusal;
    if (equal_ignoring_case(call.word(at), "auth") && left >= 2) {
      refusal = authenticate(call, call.word(at + 1), call.word(at + 2));
      ++at;
    } else if (equal_ignoring_case(call.word(at), "setname") && left >= 1) {
      refusal = set_client_name(call.session, call.word(at + 1));
    } else {
      refusal = Reply::error("ERR Syntax error in HELLO option '" + call.word(at) + "'");
    }
    if (refusal) return refusal;
  }
  return std::nullopt;
}

std::string client_flags(const Session& session) {
  std::string flags;
  if (session.subscribed()) flags += 'P';
  if (session.in_transaction) flags += 'x';
  if (session.blocked || session.held_back) flags += 'b';
  if (session.tracking) flags += 't';
  if (session.watched_changed) flags += 'd';
  if (session.no_evict) flags += 'e';
  return flags.empty() ? "N" : flags;
}

/// A line of CLIENT LIST, without the fields on descriptors and buffers of a real process.
std::string client_line(const Database& db, const Session& session) {
  const auto seconds_since = [&db](std::int64_t us) {
    return std::to_string(db.clock_us() / 1'000'000 - us / 1'000'000);
  };
  std::string line = "id=" + std::to_string(session.id);
  const auto add = [&line](std::string_view name, std::string_view value) {
    line.append(" ").append(name).append("=").append(value);
  };
  add("addr", address_of(session.peer) + ":" + std::to_string(session.peer_port));
  add("laddr", address_of(db.node()) + ":" + std::to_string(default_port));
  add("name", session.name);
  add("age", seconds_since(session.connected_us));
  add("idle", seconds_since(session.active_us));
  add("flags", client_flags(session));
  add("db", std::to_string(session.db));
  add("sub", std::to_string(session.channels.size()));
  add("psub", std::to_string(session.patterns.size()));
  add("ssub", std::to_string(session.shard_channels.size()));
  add("multi", session.in_transaction ? std::to_string(session.queued.size()) : "-1");
  add("cmd", session.last_command.empty() ? "NULL" : session.last_command);
  add("user", "default");
  add("redir", session.tracking ? "0" : "-1");
  add("resp", session.resp3 ? "3" : "2");
  return line + "\n";
}

Reply list_clients_by_id(Call& call) {
  std::string text;
  for (std::size_t at = 3; at < call.size(); ++at) {
    const auto id = parse_integer(call.word(at));
    if (!id) return Reply::error("ERR Invalid client ID");
    for (const Session* session : call.db.sessions()) {
      if (session->id == static_cast<std::uint64_t>(*id)) text += client_line(call.db, *session);
    }
  }
  return text_reply(std::move(text));
}

/// Reads ON or OFF into `setting`.
Reply switch_setting(const std::string& word, bool& setting) {
  if (!equal_ignoring_case(word, "on") && !equal_ignoring_case(word, "off")) return syntax_error();
  setting = equal_ignoring_case(word, "on");
  return Reply::ok();
}

}  // namespace

Reply auth_command(Call& call) {
  if (call.size() > 3) return syntax_error();
  if (call.size() == 2 && call.db.config().password.empty()) {
    return Reply::error(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  const std::string user = call.size() == 3 ? call.word(1) : "default";
  return authenticate(call, user, call.words.back()).value_or(Reply::ok());
}

Reply hello_command(Call& call) {
  Session& session = call.session;
  bool resp3 = session.resp3;
  if (call.size() > 1) {
    const auto version = parse_integer(call.word(1));
    if (!version) return Reply::error("ERR Protocol version is not an integer or out of range");
    if (*version != 2 && *version != 3) return Reply::error("NOPROTO unsupported protocol version");
    resp3 = *version == 3;
  }
  if (auto refusal = apply_hello_options(call)) return *std::move(refusal);
  if (!session.authenticated) {
    return Reply::error(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
        "AUTH <user> <pass> option can be used to authenticate the client and select the RESP "
        "protocol version at the same time");
  }
  if (resp3 && session.tracking) return call.db.unsupported(tracking_in_resp3);
  if (resp3 != session.resp3 && call.db.in_exec()) {
    return call.db.unsupported("HELLO with another protocol inside MULTI");
  }
  session.resp3 = resp3;
  const auto text = [](std::string_view value) { return Reply::bulk(std::string(value)); };
  return Reply::array({text("server"), text("redis"), text("version"), text(redis_version),
                       text("proto"), Reply::integer(resp3 ? 3 : 2), text("id"),
                       client_id_command(call), text("mode"), text("standalone"), text("role"),
                       text(call.db.replication().is_replica() ? "replica" : "master"),
                       text("modules"), Reply::array({})})
      .in_form(Reply::Form::map);
}

Reply select_command(Call& call) {
  const auto index = parse_database_index(call.word(1));
  if (!index) return index.error();
  call.session.db = *index;
  call.db.select(*index);
  return Reply::ok();
}

Reply reset_command(Call& call) {
  Session& session = call.session;
  call.db.discard(session);
  call.db.subscriptions().remove_all(session);
  session.db = 0;
  session.resp3 = session.tracking = session.replies_off = false;
  session.authenticated = call.db.config().password.empty();
  session.name.clear();
  return Reply::status("RESET");
}

Reply client_id_command(Call& call) {
  return Reply::integer(static_cast<std::int64_t>(call.session.id));
}

Reply client_getname_command(Call& call) {
  return call.session.name.empty() ? Reply::nil() : Reply::bulk(call.session.name);
}

Reply client_setname_command(Call& call) {
  return set_client_name(call.session, call.word(2)).value_or(Reply::ok());
}

Reply client_no_evict_command(Call& call) {
  return switch_setting(call.word(2), call.session.no_evict);
}

Reply client_tracking_command(Call& call) {
  if (call.size() > 3) return call.db.unsupported("CLIENT TRACKING " + uppercase(call.word(3)));
  if (call.session.resp3 && equal_ignoring_case(call.word(2), "on")) {
    return call.db.unsupported(tracking_in_resp3);
  }
  return switch_setting(call.word(2), call.session.tracking);
}

Reply client_reply_command(Call& call) {
  if (call.db.in_exec()) return call.db.unsupported("CLIENT REPLY inside MULTI");
  Session& session = call.session;
  const std::string mode = lowercase(call.word(2));
  if (mode == "skip") {
    session.replies_to_skip = 2;  // this one and the next
  } else if (mode == "on" || mode == "off") {
    session.replies_off = mode == "off";
    session.replies_to_skip = 0;
  } else {
    return syntax_error();
  }
  return Reply::ok();
}

Reply client_info_command(Call& call) {
  return text_reply(client_line(call.db, call.session));
}

Reply client_list_command(Call& call) {
  if (call.size() > 3 && equal_ignoring_case(call.word(2), "id")) return list_clients_by_id(call);
  std::string type;
  if (call.size() > 2) {
    if (call.size() != 4 || !equal_ignoring_case(call.word(2), "type")) return syntax_error();
    type = lowercase(call.word(3));
    if (type == "master" || type == "replica" || type == "slave") {
      return call.db.unsupported("CLIENT LIST TYPE " + type);
    }
    if (type != "normal" && type != "pubsub") {
      return Reply::error("ERR Unknown client type '" + call.word(3) + "'");
    }
  }
  std::string text;
  for (const Session* session : call.db.sessions()) {
    if (!type.empty() && session->subscribed() != (type == "pubsub")) continue;
    text += client_line(call.db, *session);
  }
  return text_reply(std::move(text));
}

}  // namespace lockstep::redis
