// The server itself: its clock, what it offers, and what concerns all keys at once.
#include <algorithm>

#include "backends/redis/commands.hpp"
#include "backends/redis/text.hpp"
#include "backends/redis/unsupported.hpp"

namespace lockstep::redis {

Reply time_command(Call& call) {
  const std::int64_t now = call.db.clock_us();
  return Reply::array(
      {Reply::bulk(std::to_string(now / 1'000'000)), Reply::bulk(std::to_string(now % 1'000'000))});
}

Reply ping_command(Call& call) {
  if (call.size() > 2) return wrong_arity("ping");
  if (call.session.restricted_to_pubsub()) {
    return Reply::array({Reply::bulk("pong"), Reply::bulk(call.size() == 2 ? call.word(1) : "")});
  }
  return call.size() == 2 ? Reply::bulk(call.word(1)) : Reply::status("PONG");
}

Reply echo_command(Call& call) {
  return Reply::bulk(call.word(1));
}

Reply quit_command(Call& call) {
  call.session.close = true;
  return Reply::ok();
}

Reply dbsize_command(Call& call) {
  return Reply::integer(static_cast<std::int64_t>(call.db.keys().size()));
}

Reply flushall_command(Call& call) {
  if (!is_flush_mode(call, 1)) return syntax_error();
  call.db.flush_all();
  call.db.log_as("FLUSHALL");
  return Reply::ok();
}

Reply flushdb_command(Call& call) {
  if (!is_flush_mode(call, 1)) return syntax_error();
  call.db.flush_selected();
  return Reply::ok();
}

Reply command_count_command(Call&) {
  const auto is_top_level = [](const std::string& name) {
    return name.find('|') == std::string::npos;
  };
  const auto others = std::ranges::count_if(unsupported_commands(), is_top_level);
  // COMMAND is in both lists, because only its subcommand COUNT is implemented.
  return count_reply(implemented_command_count() + static_cast<std::size_t>(others) - 1);
}

Reply module_list_command(Call&) {
  return Reply::array({});
}

Reply cluster_disabled_command(Call&) {
  return Reply::error("ERR This instance has cluster support disabled");
}

}  // namespace lockstep::redis
