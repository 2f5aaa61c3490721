// Delivery of published messages.
#include "backends/redis/subscriptions.hpp"

#include <algorithm>

#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

Reply message_of(std::vector<std::string_view> parts) {
  std::vector<Reply> elements;
  for (const std::string_view part : parts) elements.push_back(Reply::bulk(std::string(part)));
  return Reply::array(std::move(elements)).in_form(Reply::Form::push);
}

}  // namespace

std::vector<std::string>& subscriptions_of(Session& session, Topic topic) {
  if (topic == Topic::channel) return session.channels;
  return topic == Topic::pattern ? session.patterns : session.shard_channels;
}

void Subscriptions::add(Session& session, const std::string& name, Topic topic) {
  auto& mine = subscriptions_of(session, topic);
  if (std::find(mine.begin(), mine.end(), name) != mine.end()) return;
  mine.push_back(name);
  listeners_[static_cast<std::size_t>(topic)][name].push_back(&session);
}

bool Subscriptions::remove(Session& session, const std::string& name, Topic topic) {
  if (std::erase(subscriptions_of(session, topic), name) == 0) return false;
  unlist(topic, name, session);
  return true;
}

void Subscriptions::remove_all(Session& session) {
  for (const Topic topic : {Topic::channel, Topic::pattern, Topic::shard}) {
    auto& mine = subscriptions_of(session, topic);
    for (const std::string& name : mine) unlist(topic, name, session);
    mine.clear();
  }
}

void Subscriptions::unlist(Topic topic, std::string_view name, const Session& session) {
  Listeners& listeners = listeners_[static_cast<std::size_t>(topic)];
  const auto found = listeners.find(name);
  if (found == listeners.end()) return;
  std::erase(found->second, &session);
  if (found->second.empty()) listeners.erase(found);
}

std::int64_t Subscriptions::publish(Topic topic, std::string_view channel, std::string_view message,
                                    const std::function<void(Session&)>& wake) {
  std::int64_t receivers = 0;
  const auto deliver = [&](Session& session, Reply push) {
    session.pushes.push_back(std::move(push));
    wake(session);
    ++receivers;
  };
  const bool shard = topic == Topic::shard;
  if (const auto found = listeners(topic).find(channel); found != listeners(topic).end()) {
    for (Session* session : found->second) {
      deliver(*session, message_of({shard ? "smessage" : "message", channel, message}));
    }
  }
  if (shard) return receivers;
  for (const auto& [pattern, sessions] : listeners(Topic::pattern)) {
    if (!matches(pattern, channel)) continue;
    for (Session* session : sessions) {
      deliver(*session, message_of({"pmessage", pattern, channel, message}));
    }
  }
  return receivers;
}

}  // namespace lockstep::redis
