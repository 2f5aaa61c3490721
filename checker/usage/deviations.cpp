#include "checker/usage/deviations.hpp"

#include <algorithm>
#include <ranges>

#include "checker/usage/lock_use.hpp"
#include "checker/work/rows.hpp"
#include "core/row_stores.hpp"
#include "core/sorting.hpp"

namespace lockstep {
namespace {

using DeviationKind = Deviation::Kind;

/// A request is missing once it is this much later than in any healthy turn.
constexpr Duration lateness = 1s;
/// What follows the start of a hold this closely completes the acquire, and renews nothing.
constexpr Duration time_to_acquire = 50ms;

enum class ReplyClass : std::uint8_t { effect, no_effect, error, none };

ReplyClass class_of(const Event& request) {
  if (request.answered == never) return ReplyClass::none;
  if (request.result.is_error()) return ReplyClass::error;
  return is_change(request) ? ReplyClass::effect : ReplyClass::no_effect;
}

bool takes_effect(const Event& request) {
  const bool has_result = request.result.is_ok() || request.result.is_error();
  return request.protocol != Protocol::unknown && has_result && is_change(request);
}

bool sets_lease(const Event& request) {
  return std::ranges::any_of(request.locks, [](const auto& one) { return one.lease > 0s; }) ||
         std::ranges::any_of(request.accesses, [](const auto& one) { return one.ttl > 0s; });
}

const Event* last_of(const Requests& requests, const auto& fits) {
  for (const Event* request : std::views::reverse(requests)) {
    if (fits(*request)) return request;
  }
  return nullptr;
}

/// Whether `other` has an access that fits and may concern the object of `access`.
bool meets(const Event& request, const DataAccess& access, const Event& other, const auto& fits) {
  return std::ranges::any_of(other.accesses, [&](const DataAccess& one) {
    return fits(one) && may_meet({&request, &access}, {&other, &one});
  });
}

bool is_effective_write(const DataAccess& access) {
  return access.writes() && access.has_effect;
}

/// A rename may remove one name, and renew the lock under the other.
bool undoes(const Event& release, const Event& acquire) {
  const auto is_released = [&](const LockOperation& lock) {
    return std::ranges::count(release.locks, lock.lock, &LockOperation::lock) > 0;
  };
  const auto is_removed = [&](const DataAccess& access) {
    return access.writes() && meets(acquire, access, release, [](const DataAccess& one) {
             return one.kind == DataAccess::Kind::remove;
           });
  };
  const bool renames = release.protocol == Protocol::file && release.accesses.size() > 1;
  return std::ranges::any_of(acquire.accesses, is_removed) ||
         (!renames && std::ranges::any_of(acquire.locks, is_released));
}

/// One equality selects the row, and a second one is a condition on it.
bool is_unconditional(const Event& request, const DataAccess& access) {
  if (is_sql(request.protocol) || request.protocol == Protocol::mongodb)
    return access.writes() && !access.has_other_condition && access.where.size() < 2;
  return access.kind == DataAccess::Kind::overwrite && !access.is_conditional;
}

/// The changes that follow the first one like `change`; empty also if there is none like it.
Requests changes_after(const LockTurn& turn, const Event& change) {
  Requests later;
  bool has_begun = false;
  for (const Event* request : turn.requests) {
    if (!takes_effect(*request)) continue;
    if (has_begun) later.push_back(request);
    has_begun = has_begun || is_alike(*request, change);
  }
  return later;
}

class TurnComparison {
 public:
  TurnComparison(const LockTurn& turn, const LockTurn* rival, const LockData& data,
                 const TurnContext& context)
      : turn_(turn), rival_(rival), data_(data), with_(context) {
    for (const Event* request : turn.requests) {
      if (request->sent > with_.until) continue;
      own_.push_back(request);
      if (turn.hold != nullptr && request->sent <= turn.hold->from) lead_up_.push_back(request);
    }
    for (const LockTurn& other : with_.healthy) {
      if (other.hold != turn.hold) others_.push_back(&other);
    }
    if (others_.empty() && rival_ != nullptr) others_.push_back(rival_);
  }

  std::vector<Deviation> find() && {
    for (const Event* request : own_) {
      if (!may_change(*request) || request->protocol == Protocol::unknown) continue;
      compare_sender(*request);
      compare_reply(*request);
    }
    if (rival_ == nullptr) {
      find_missing_sequel();
    } else if (!lead_up_.empty()) {
      find_missing_condition(*lead_up_.back());
      find_intrusion();
      find_early_release();
      find_missing_renewal();
    }
    return std::move(found_);
  }

 private:
  /// A release belongs with the last acquire before it.
  static const Event* acquire_before(const Event& release, const LockTurn& turn) {
    return last_of(turn.requests, [&](const Event& one) {
      return one.index < release.index && takes_effect(one) && role_of(one) == RequestRole::acquire;
    });
  }

  void compare_sender(const Event& release) {
    if (role_of(release) != RequestRole::release) return;
    const Event* const acquire = acquire_before(release, turn_);
    if (acquire == nullptr) return;
    const LockOperation* const lock = operation_of(*acquire, LockOperation::Kind::acquire);
    const auto first = session_behind(*acquire, with_.log);
    const auto second = session_behind(release, with_.log);
    if (lock->scope == LockOperation::Scope::session && first && second && first != second &&
        class_of(release) == ReplyClass::no_effect && !is_made_up_for(release))
      found_.push_back({DeviationKind::session, release.sent, &release, acquire});
    // Each request of a shell script has its own process, which then ends.
    const auto stays = [&](const LockTurn* turn) {
      const Event* const last = last_of(
          turn->requests, [&](auto& one) { return is_alike(one, release) && &one != &release; });
      const Event* const own = last == nullptr ? nullptr : acquire_before(*last, *turn);
      return own != nullptr && own->sender.process == last->sender.process;
    };
    if (acquire->sender.process != release.sender.process &&
        (stays(&turn_) || std::ranges::any_of(others_, stays)))
      found_.push_back({DeviationKind::process, release.sent, &release, acquire});
  }

  /// Whether a retry, or the same request to another server, has succeeded.
  bool is_made_up_for(const Event& request) const {
    return std::ranges::any_of(own_, [&](const Event* one) {
      return is_alike(*one, request) && class_of(*one) == ReplyClass::effect &&
             (one->index > request.index || one->server != request.server);
    });
  }

  void compare_reply(const Event& request) {
    const ReplyClass own = class_of(request);
    if (own == ReplyClass::effect) return;
    // An error that hides a write misleads its client as a lost reply does.
    if (takes_effect(request) && rival_ == nullptr && role_of(request) != RequestRole::release &&
        role_of(request) != RequestRole::renew)
      return note_lost_reply(request);
    // A waiter is refused by any lock, and may then clean up what it never got.
    const bool has_lock = turn_.hold != nullptr ||
                          (!is_attempt(request) && acquire_before(request, turn_) != nullptr);
    if ((!has_lock && !ends_attempts(request)) || is_made_up_for(request)) return;
    if (own == ReplyClass::none && takes_effect(request)) return;
    const Event* usual = nullptr;
    int votes = 0;
    for (const LockTurn* other : others_) {
      const Event* const same =
          last_of(other->requests, [&](const Event& one) { return is_alike(one, request); });
      if (same == nullptr) continue;
      votes += class_of(*same) == own ? -1 : 1;
      if (class_of(*same) == ReplyClass::effect) usual = same;
    }
    // Without an example, only the purpose of a request says that it should have had an effect.
    if (usual != nullptr ? votes >= 0 : votes == 0 && role_of(request) != RequestRole::other)
      found_.push_back({DeviationKind::reply, time_of(request), &request, nullptr, nullptr, usual});
  }

  /// A waiter's only failure of this kind, after which it never sent that request again.
  bool ends_attempts(const Event& request) const {
    const ReplyClass own = class_of(request);
    return own != ReplyClass::no_effect && finished_at(request, with_.log) < turn_.death &&
           std::ranges::none_of(
               own_,
               [&](const Event* one) {
                 return one != &request && is_alike(*one, request) &&
                        (one->index > request.index || class_of(*one) == own);
               });
  }

  bool is_attempt(const Event& request) const {
    return role_of(request) == RequestRole::acquire ||
           (role_of(request) != RequestRole::release &&
            std::ranges::any_of(others_, [&](const LockTurn* other) {
              return other->admission != nullptr && is_alike(*other->admission, request);
            }));
  }

  /// Whether somebody has deleted or replaced what the request wrote.
  bool is_undone(const Event& request) const {
    const auto replaces = [](const DataAccess& later) {
      return later.has_effect &&
             (later.kind == DataAccess::Kind::remove || later.kind == DataAccess::Kind::overwrite);
    };
    return std::ranges::any_of(data_.requests(), [&](const Event* one) {
      return one->index > request.index && time_of(*one) <= with_.until && takes_effect(*one) &&
             std::ranges::any_of(request.accesses, [&](const DataAccess& access) {
               return access.writes() && meets(request, access, *one, replaces);
             });
    });
  }

  /// It counts only while its effect lasts, and if its client lived to miss the reply.
  void note_lost_reply(const Event& request) {
    const bool has_died = turn_.death <= with_.until && &request == own_.back();
    if (turn_.hold != nullptr || has_died || is_undone(request)) return;
    const auto retry = std::ranges::find_if(own_, [&](const Event* one) {
      return one->index > request.index && is_alike(*one, request) && one->answered != never;
    });
    const bool is_refused = retry != own_.end() && !is_change(**retry);
    found_.push_back({DeviationKind::lost_reply, time_of(request), &request, nullptr,
                      is_refused ? *retry : nullptr});
  }

  /// The first change that most healthy turns make after the last one of this turn.
  void find_missing_sequel() {
    const Event* const last = last_of(own_, takes_effect);
    const bool has_died = turn_.death <= with_.until;
    if (last == nullptr || (turn_.hold == nullptr && !has_died && !is_attempt(*last))) return;
    if (is_undone(*last)) return;
    std::vector<Requests> sequels;
    Duration longest{};
    for (const LockTurn* other : others_) {
      if (last_of(other->requests, [&](auto& one) { return is_alike(one, *last); }) == nullptr)
        continue;
      sequels.push_back(changes_after(*other, *last));
      longest = std::max(longest, other->requests.back()->sent - other->requests.front()->sent);
    }
    const bool has_ended = has_died || (turn_.hold != nullptr && turn_.hold->to <= with_.until);
    if (!has_ended && with_.until - last->sent < longest + lateness) return;
    for (const Event* usual : sequels | std::views::join) {
      const auto is_it = [&](const Event& one) { return is_alike(one, *usual); };
      const auto count = std::ranges::count_if(
          sequels, [&](const Requests& one) { return last_of(one, is_it) != nullptr; });
      const bool only_renews = role_of(*usual) == RequestRole::renew && sets_lease(*last);
      const bool is_work =
          role_of(*usual) == RequestRole::other && data_of(*usual) != data_of(*last);
      const bool starts_next_turn =
          role_of(*last) == RequestRole::release && role_of(*usual) == RequestRole::acquire;
      if (2 * count <= std::ssize(sequels) || only_renews || is_work || starts_next_turn) continue;
      // If it was sent and has failed, that is the deviation.
      if (const Event* const sent = last_of(own_, is_it); sent && sent->index >= last->index) {
        if (takes_effect(*sent)) continue;
        return;
      }
      const WorldTime end = std::min(turn_.death, turn_.hold == nullptr ? never : turn_.hold->to);
      const WorldTime at = std::max(time_of(*last), end <= with_.until ? end : WorldTime());
      found_.push_back({DeviationKind::missing_request, at + 1ns, last, nullptr, nullptr, usual});
      return;
    }
  }

  static const Event* last_renewal_in(const LockTurn& turn, WorldTime until) {
    return last_of(turn.requests, [&](const Event& one) {
      return role_of(one) == RequestRole::renew && one.sent > turn.hold->from + time_to_acquire &&
             one.sent <= std::min(until, turn.hold->to);
    });
  }

  /// Only the expiry of the lease shows that the next renewal was overdue.
  void find_missing_renewal() {
    const Event* const own = last_renewal_in(turn_, with_.until);
    const Event* usual = own;
    for (const LockTurn* other : others_) {
      if (usual == nullptr) usual = last_renewal_in(*other, never);
    }
    if (usual == nullptr || turn_.hold->from >= rival_->hold->from) return;
    const Event* const last = own != nullptr ? own : lead_up_.back();
    found_.push_back({DeviationKind::missing_request, with_.until, last, nullptr, nullptr, usual});
  }

  void find_missing_condition(const Event& write) {
    for (const DataAccess& access : write.accesses) {
      if (!is_change(write) || !is_unconditional(write, access)) continue;
      const Event* const read = last_of(lead_up_, [&](const Event& one) {
        return &one != &write && meets(write, access, one, std::not_fn(&DataAccess::writes));
      });
      const Event* const rivals = last_of(rival_->requests, [&](const Event& one) {
        return read != nullptr && &one != &write && one.sent <= rival_->hold->from &&
               time_of(one) >= time_of(*read) && time_of(one) <= time_of(write) &&
               meets(write, access, one, is_effective_write);
      });
      if (rivals == nullptr) continue;
      found_.push_back({DeviationKind::missing_condition, time_of(*rivals), &write, read, rivals});
      return;
    }
  }

  /// Some locks remove a helper during each hold, such as a temporary file.
  void find_early_release() {
    for (const Event* release : own_) {
      if (release->sent <= turn_.hold->from || role_of(*release) != RequestRole::release ||
          !takes_effect(*release) || turn_.hold->to <= with_.until)
        continue;
      const Event* const acquire = last_of(
          lead_up_, [&](const Event& one) { return takes_effect(one) && undoes(*release, one); });
      const auto has_it_too = [&](const LockTurn* other) {
        const auto is_within = [&](const Event& one) {
          return is_alike(one, *release) && one.sent > other->hold->from &&
                 one.sent + time_to_acquire < other->hold->to;
        };
        return other != rival_ && last_of(other->requests, is_within) != nullptr;
      };
      if (acquire != nullptr && std::ranges::none_of(others_, has_it_too))
        found_.push_back({DeviationKind::early_release, release->sent, release, acquire});
    }
  }

  /// From its successful acquire on, a key belongs to the client alone.
  void find_intrusion() {
    const Event* const acquire = acquire_before(*lead_up_.back(), turn_);
    if (acquire == nullptr || turn_.hold->permits > 1 || turn_.hold->shared) return;
    const auto intrudes = [&](const Event* one) {
      return one->client != turn_.client && one->server == acquire->server &&
             time_of(*one) > time_of(*acquire) && time_of(*one) < time_of(*lead_up_.back()) &&
             std::ranges::any_of(
                 acquire->accesses,
                 [&](const DataAccess& access) {
                   return is_effective_write(access) &&
                          meets(*acquire, access, *one, is_effective_write);
                 });
    };
    const auto first = std::ranges::find_if(data_.requests(), intrudes);
    if (first != data_.requests().end())
      found_.push_back(
          {DeviationKind::intrusion, time_of(**first), lead_up_.back(), acquire, *first});
  }

  const LockTurn& turn_;
  const LockTurn* rival_;  // whose hold overlapped
  const LockData& data_;
  const TurnContext& with_;
  Requests own_;
  Requests lead_up_;
  std::vector<const LockTurn*> others_;
  std::vector<Deviation> found_;
};

Deviation with_consequences(Deviation one, const LockTurn& turn) {
  one.turn = &turn;
  const auto ends = [&](const Event* own) {
    const bool is_of_session =
        is_coordination(own->protocol) || std::ranges::any_of(own->locks, [](const auto& lock) {
          return lock.scope >= LockOperation::Scope::session;
        });
    return own->sent <= one.at && is_change(*own) &&
           (sets_lease(*own) || (is_of_session && turn.death != never));
  };
  one.ends_by_itself = std::ranges::any_of(turn.requests, ends);
  if (turn.hold == nullptr) return one;
  if (one.kind == DeviationKind::intrusion) {
    one.leaves_no_grant = std::ranges::any_of(one.other->accesses, [&](const DataAccess& access) {
      return access.ttl > 0s && time_of(*one.other) + access.ttl <= turn.hold->from;
    });
  } else if (one.kind == DeviationKind::reply && role_of(*one.request) == RequestRole::acquire) {
    one.leaves_no_grant = std::ranges::none_of(turn.requests, [&](const Event* own) {
      return own->sent <= turn.hold->from && is_change(*own) && own->answered != never &&
             (own->index > one.request->index || role_of(*own) == RequestRole::acquire);
    });
  }
  return one;
}

}  // namespace

RequestRole role_of(const Event& request) {
  using LockKind = LockOperation::Kind;
  if (operation_of(request, LockKind::acquire) != nullptr) return RequestRole::acquire;
  if (release_of(request, {}) != nullptr) return RequestRole::release;
  if (operation_of(request, LockKind::renew) != nullptr) return RequestRole::renew;
  const bool removes =
      std::ranges::count(request.accesses, DataAccess::Kind::remove, &DataAccess::kind) > 0;
  return removes ? RequestRole::release : RequestRole::other;
}

std::vector<Deviation> deviations_of(const std::vector<LockTurn>& turns, const LockData& data,
                                     const TurnContext& context) {
  std::vector<Deviation> all;
  for (const LockTurn& turn : turns) {
    const LockTurn* const rival = context.overlap ? &turns[&turn == turns.data() ? 1 : 0] : nullptr;
    for (const Deviation& one : TurnComparison(turn, rival, data, context).find()) {
      all.push_back(with_consequences(one, turn));
    }
  }
  sort_stably_by(all, &Deviation::at);
  return all;
}

}  // namespace lockstep
