#include "programs/workers/worker_session.hpp"

#include <algorithm>

#include "checker/usage/self_waits.hpp"
#include "programs/workers/interrupted_holds.hpp"
#include "sim/world.hpp"

namespace lockstep::workers {
namespace {

/// A child that exits sooner after its `holds` line, such as /bin/echo, printed it for its parent.
constexpr Duration shortest_hold_of_a_child = 10ms;

}  // namespace

void WorkerSession::apply(const ProtocolMessage& message, int pid) {
  using Kind = ProtocolMessage::Kind;
  speaker_ = pid;
  active_ = true;
  if (message.kind != Kind::releases && message.kind != Kind::released) {
    wanted_.erase({message.lock, message.holder});
    wanted_.erase({message.lock, ""});
    tallies_[message.lock].just_released = false;
  }
  switch (message.kind) {
    case Kind::wants:
      wanted_[{message.lock, message.holder}] = now();
      begin("acquire", message.lock, nullptr, has_lock_itself(message) ? asked_by_holder : "");
      host_.reached(env_, "acquiring");
      break;
    case Kind::holds: on_holds(message); break;
    case Kind::releases: on_releases(message); break;
    case Kind::released: on_released(message); break;
    case Kind::lost: on_lost(message); break;
    case Kind::failed: finish_if_about(message.lock, OpType::fail); break;
    case Kind::unsure: finish_if_about(message.lock, OpType::info); break;
  }
}

void WorkerSession::on_holds(const ProtocolMessage& message) {
  std::erase_if(holds_, [&](const Hold& hold) {
    return hold.lock == message.lock && hold.until && *hold.until <= env_.steady_now();
  });
  end_interrupted_hold(message);
  std::optional<SteadyTime> until;
  if (message.lasts) until = env_.steady_now() + *message.lasts;
  // A watchdog thread may renew a hold without knowing its holder's name.
  const bool anonymous = message.holder.empty();
  Hold* const held = anonymous ? hold_ended_by(message) : find_hold(message, message.holder);
  const bool has_other_mode = held != nullptr && held->is_shared != message.is_shared;
  if (held != nullptr && until && !has_other_mode) {
    held->until = until;
    tallies_[message.lock].renewed_without_name |= anonymous;
    env_.note(BeliefExtended{held->lock, held->owner, *until});
    return;
  }
  ++tallies_[message.lock].unreleased;
  // A semaphore is not reentrant, so its holder takes another permit.
  if (held == nullptr || anonymous || message.permits > 0) return begin_hold(message, until, "");
  if (has_other_mode) return begin_hold(message, until, held->owner);
  ++held->depth;
  if (awaited("acquire", message.lock) != nullptr) finish(OpType::ok);
}

/// Without a name, the hold may be that of another thread or task.
bool WorkerSession::has_lock_itself(const ProtocolMessage& message) {
  const Hold* const hold = message.holder.empty() ? nullptr : find_hold(message, message.holder);
  return hold != nullptr && !hold->until && !hold->is_shared &&
         host_.record.beliefs.at(hold->section - 1).permits == 0;
}

void WorkerSession::end_interrupted_hold(const ProtocolMessage& message) {
  const Hold* const hold = find_hold(message, message.holder);
  if (hold == nullptr || message.lasts ||
      last_interruption_of(host_.record.beliefs.at(hold->section - 1), host_.record) == never)
    return;
  host_.pen.disbelieve(hold->section);
  replaced_.push_back(hold->section);
  tallies_[message.lock].unreleased -= static_cast<std::int64_t>(hold->depth);
  forget(*hold);
}

void WorkerSession::begin_hold(const ProtocolMessage& message, std::optional<SteadyTime> until,
                               std::string owner) {
  const std::string number =
      owner.empty() ? "#" + std::to_string(host_.record.beliefs.size() + 1) : std::move(owner);
  Op* const begun = awaited("acquire", message.lock);
  Op& op = begun != nullptr ? *begun : begin("acquire", message.lock, nullptr);
  op.owner = number;
  op.token = message.token;
  Lease lease;
  lease.lock = message.lock;
  lease.owner = number;
  lease.token = message.token;
  lease.until = until;
  lease.shared = message.is_shared;
  const std::uint64_t section = host_.pen.believe(process_, lease, finish(OpType::ok));
  if (message.permits > 0) host_.declare_permits(message.permits);
  holds_.push_back({message.lock, message.holder, number, message.token, section, until, 1,
                    speaker_, now(), message.is_shared});
  tallies_[message.lock].ended_by_child = 0;
  host_.reached(env_, "granted");
}

void WorkerSession::on_releases(const ProtocolMessage& message) {
  Tally& tally = tallies_[message.lock];
  ++tally.unconfirmed;
  const bool repeated = std::exchange(tally.just_released, true);
  if (tally.unreleased > 0) {
    --tally.unreleased;
  } else if (repeated && tally.renewed_without_name) {
    ambiguous_lock_ = message.lock;
  }
  Hold* const hold = hold_ended_by(message);
  if (hold == nullptr && tally.ended_by_child != 0) {
    released_late_[std::exchange(tally.ended_by_child, 0)] = now();
  }
  if (hold == nullptr || --hold->depth > 0) return;
  begin("release", message.lock, hold);
  host_.pen.disbelieve(hold->section);
  forget(*hold);
  host_.reached(env_, "releasing");
}

/// `released` alone ends a hold. After a `releases` it must not, because another thread may hold
/// the lock by then.
void WorkerSession::on_released(const ProtocolMessage& message) {
  Tally& tally = tallies_[message.lock];
  if (tally.unconfirmed == 0) on_releases(message);
  --tally.unconfirmed;
  if (awaited("release", message.lock) != nullptr) finish(OpType::ok);
}

void WorkerSession::on_lost(const ProtocolMessage& message) {
  const Hold* const hold = hold_ended_by(message);
  if (hold == nullptr) return finish_if_about(message.lock, OpType::fail);
  env_.note(BeliefLost{hold->lock, hold->owner});
  forget(*hold);
}

WorkerSession::Hold* WorkerSession::hold_ended_by(const ProtocolMessage& message) {
  if (Hold* const named = find_hold(message, message.holder)) return named;
  if (!message.holder.empty()) return find_hold(message, "");
  const auto oldest = std::ranges::find(holds_, message.lock, &Hold::lock);
  return oldest == holds_.end() ? nullptr : &*oldest;
}

WorkerSession::Hold* WorkerSession::find_hold(const ProtocolMessage& message,
                                              const std::string& holder) {
  Hold* found = nullptr;
  for (Hold& hold : holds_) {
    if (hold.lock != message.lock || hold.holder != holder) continue;
    if (hold.is_shared == message.is_shared) return &hold;
    if (found == nullptr) found = &hold;
  }
  return found;
}

void WorkerSession::forget(const Hold& hold) {
  holds_.erase(holds_.begin() + (&hold - holds_.data()));
}

WorldTime WorkerSession::now() const {
  return static_cast<sim::Node&>(env_).world().now();
}

void WorkerSession::on_child_ended(int pid) {
  std::erase_if(holds_, [&](const Hold& hold) {
    if (hold.pid != pid || now() - hold.since < shortest_hold_of_a_child) return false;
    host_.pen.disbelieve(hold.section);
    tallies_[hold.lock].ended_by_child = hold.section;
    return true;
  });
}

WorkerSession::Want WorkerSession::oldest_want() const {
  Want oldest{"", never};
  for (const auto& [names, since] : wanted_) {
    if (since < oldest.since) oldest = {names.first, since};
  }
  return oldest;
}

std::vector<OpenHold> WorkerSession::open_holds() const {
  std::vector<OpenHold> open;
  open.reserve(holds_.size());
  for (const Hold& hold : holds_) open.push_back({hold.lock, hold.section, hold.token});
  return open;
}

std::vector<std::uint64_t> WorkerSession::end(bool successfully, const std::vector<int>& orphans) {
  if (successfully) confirm_release();
  if (pending_) finish(OpType::info, "its program ended");
  std::vector<std::uint64_t> left;
  std::erase_if(holds_, [&](const Hold& hold) {
    if (std::ranges::count(orphans, hold.pid) > 0) return false;
    host_.pen.disbelieve(hold.section);
    left.push_back(hold.section);
    return true;
  });
  wanted_.clear();
  return left;
}

void WorkerSession::begin_request(const ResourceRequest& request) {
  active_ = true;
  if (pending_ && pending_->f != "release") return;  // another thread's operation is open
  Op& op = begin(request.write ? "write" : "read", request.resource, nullptr);
  op.token = request.token;
  if (request.write) op.value.held = request.value;
}

void WorkerSession::end_request(const ResourceRequest& request, const ResourceAnswer& answer) {
  const char* const f = request.write ? "write" : "read";
  if (Op* const op = awaited(f, request.resource)) {
    if (!request.write) op->value.held = answer.value;
    finish(answer.accepted ? OpType::ok : OpType::fail, answer.refusal);
  }
  host_.reached(env_, request.write ? "wrote" : "read");
}

Op& WorkerSession::begin(std::string f, const std::string& key, const Hold* hold,
                         std::string_view remark) {
  confirm_release();
  if (pending_) finish(OpType::info, "it said no more of it");
  Op op;
  op.process = process_;
  op.type = OpType::invoke;
  op.f = std::move(f);
  op.key = key;
  op.error = remark;
  if (hold != nullptr) op.owner = hold->owner;
  if (hold != nullptr) op.token = hold->token;
  host_.pen.write(op);
  return pending_.emplace(std::move(op));
}

std::int64_t WorkerSession::finish(OpType type, std::string error) {
  Op op = std::exchange(pending_, std::nullopt).value_or(Op());
  op.type = type;
  op.error = std::move(error);
  return host_.pen.write(std::move(op));
}

void WorkerSession::finish_if_about(const std::string& lock, OpType type) {
  if (pending_ && pending_->key == lock) finish(type);
}

/// A program that continues after `releases` and reports no error has released the lock.
void WorkerSession::confirm_release() {
  if (pending_ && pending_->f == "release") finish(OpType::ok);
}

Op* WorkerSession::awaited(const std::string& f, const std::string& key) {
  return pending_ && pending_->f == f && pending_->key == key ? &*pending_ : nullptr;
}

}  // namespace lockstep::workers
