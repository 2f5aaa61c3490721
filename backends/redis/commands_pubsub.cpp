// Publishing and subscribing. A subscribing command answers once per name: the first answer is
// its reply, the others are pushes.
#include "backends/redis/commands.hpp"

namespace lockstep::redis {
namespace {

Reply confirmation(Call& call, Topic topic, std::string_view verb,
                   std::optional<std::string> name) {
  const Session& session = call.session;
  std::string kind(verb);
  std::size_t count = session.channels.size() + session.patterns.size();
  if (topic == Topic::pattern) kind.insert(0, "p");
  if (topic == Topic::shard) {
    kind.insert(0, "s");
    count = session.shard_channels.size();
  }
  return Reply::array({Reply::bulk(std::move(kind)),
                       name ? Reply::bulk(*std::move(name)) : Reply::nil(), count_reply(count)})
      .in_form(Reply::Form::push);
}

/// The first is the reply; the rest follow it.
Reply send_all(Call& call, std::vector<Reply> confirmations) {
  // Redis puts them all into the reply of EXEC, which then has more elements than it announces.
  if (call.db.in_exec() && confirmations.size() > 1) {
    return call.db.unsupported(uppercase(call.word(0)) + " of several channels inside MULTI");
  }
  Reply first = std::move(confirmations.front());
  auto& pushes = call.session.pushes;
  pushes.insert(pushes.end(), std::make_move_iterator(confirmations.begin() + 1),
                std::make_move_iterator(confirmations.end()));
  return first;
}

Reply subscribe(Call& call, Topic topic) {
  std::vector<Reply> confirmations;
  for (std::size_t i = 1; i < call.size(); ++i) {
    call.db.subscriptions().add(call.session, call.word(i), topic);
    confirmations.push_back(confirmation(call, topic, "subscribe", call.word(i)));
  }
  return send_all(call, std::move(confirmations));
}

Reply unsubscribe(Call& call, Topic topic) {
  std::vector<std::string> names(call.words.begin() + 1, call.words.end());
  if (names.empty()) names = subscriptions_of(call.session, topic);
  if (names.empty()) return confirmation(call, topic, "unsubscribe", std::nullopt);
  std::vector<Reply> confirmations;
  for (const std::string& name : names) {
    call.db.subscriptions().remove(call.session, name, topic);
    confirmations.push_back(confirmation(call, topic, "unsubscribe", name));
  }
  return send_all(call, std::move(confirmations));
}

Reply list_channels(Call& call, Topic topic) {
  if (call.size() > 3) return subcommand_syntax_error(call);
  std::vector<std::string> names;
  for (const auto& [name, sessions] : call.db.subscriptions().listeners(topic)) {
    if (call.size() == 2 || matches(call.word(2), name)) names.push_back(name);
  }
  return strings_reply(names);
}

Reply count_subscribers(Call& call, Topic topic) {
  const Subscriptions::Listeners& listeners = call.db.subscriptions().listeners(topic);
  std::vector<Reply> counts;
  for (std::size_t i = 2; i < call.size(); ++i) {
    const auto found = listeners.find(call.word(i));
    counts.push_back(Reply::bulk(call.word(i)));
    counts.push_back(count_reply(found == listeners.end() ? 0 : found->second.size()));
  }
  return Reply::array(std::move(counts));
}

}  // namespace

Reply subscribe_command(Call& call) {
  return subscribe(call, Topic::channel);
}
Reply psubscribe_command(Call& call) {
  return subscribe(call, Topic::pattern);
}
Reply ssubscribe_command(Call& call) {
  if (call.db.in_exec()) {
    return Reply::error("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client");
  }
  return subscribe(call, Topic::shard);
}
Reply unsubscribe_command(Call& call) {
  return unsubscribe(call, Topic::channel);
}
Reply punsubscribe_command(Call& call) {
  return unsubscribe(call, Topic::pattern);
}
Reply sunsubscribe_command(Call& call) {
  return unsubscribe(call, Topic::shard);
}

Reply publish_command(Call& call) {
  return Reply::integer(call.db.publish(Topic::channel, call.word(1), call.word(2)));
}
Reply spublish_command(Call& call) {
  return Reply::integer(call.db.publish(Topic::shard, call.word(1), call.word(2)));
}

Reply pubsub_channels_command(Call& call) {
  return list_channels(call, Topic::channel);
}
Reply pubsub_shardchannels_command(Call& call) {
  return list_channels(call, Topic::shard);
}
Reply pubsub_numsub_command(Call& call) {
  return count_subscribers(call, Topic::channel);
}
Reply pubsub_shardnumsub_command(Call& call) {
  return count_subscribers(call, Topic::shard);
}
Reply pubsub_numpat_command(Call& call) {
  return count_reply(call.db.subscriptions().listeners(Topic::pattern).size());
}

}  // namespace lockstep::redis
