// The users and groups of a container. An ordinary user can map only one ID into a user namespace,
// so Lockstep keeps the IDs that an entry script switches to, as credentials(7) describes them.
#include <algorithm>
#include <array>
#include <cerrno>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs::calls {
namespace {

constexpr std::uint32_t unchanged_id = ~0u;

std::uint32_t id_in(const Thread& thread, int argument) {
  return static_cast<std::uint32_t>(thread.argument(argument));
}

/// Any process may change its groups, because setpriv does that after its user, with capabilities
/// that it has kept.
Reply change_ids(const Thread& thread, SimulatedIds& ids, const SimulatedIds& wanted) {
  const std::array known{ids.real, ids.effective, ids.saved, unchanged_id};
  const auto is_allowed = [&](std::uint32_t id) {
    return &ids == &thread.process->group || ids.effective == 0 ||
           std::ranges::count(known, id) > 0;
  };
  if (!std::ranges::all_of(std::array{wanted.real, wanted.effective, wanted.saved}, is_allowed))
    return failed(EPERM);
  if (wanted.real != unchanged_id) ids.real = wanted.real;
  if (wanted.effective != unchanged_id) ids.effective = wanted.effective;
  if (wanted.saved != unchanged_id) ids.saved = wanted.saved;
  return {};
}

Reply set_one_id(const Thread& thread, SimulatedIds& ids) {
  const std::uint32_t id = id_in(thread, 0);
  const std::uint32_t others = thread.process->user.effective == 0 ? id : unchanged_id;
  return change_ids(thread, ids, {others, id, others});
}

Reply set_two_ids(const Thread& thread, SimulatedIds& ids) {
  const std::uint32_t real = id_in(thread, 0);
  const std::uint32_t effective = id_in(thread, 1);
  const bool saves = real != unchanged_id || (effective != unchanged_id && effective != ids.real);
  const std::uint32_t saved = effective == unchanged_id ? ids.effective : effective;
  return change_ids(thread, ids, {real, effective, saves ? saved : unchanged_id});
}

Reply set_three_ids(const Thread& thread, SimulatedIds& ids) {
  return change_ids(thread, ids, {id_in(thread, 0), id_in(thread, 1), id_in(thread, 2)});
}

Reply get_three_ids(const Thread& thread, const SimulatedIds& ids) {
  thread.poke(thread.argument(0), ids.real);
  thread.poke(thread.argument(1), ids.effective);
  thread.poke(thread.argument(2), ids.saved);
  return {};
}

}  // namespace

#define LOCKSTEP_DEFINE_IDS(id, member)                   \
  Reply get##id(Kernel&, Thread& thread) {                \
    return {thread.process->member.real};                 \
  }                                                       \
  Reply gete##id(Kernel&, Thread& thread) {               \
    return {thread.process->member.effective};            \
  }                                                       \
  Reply getres##id(Kernel&, Thread& thread) {             \
    return get_three_ids(thread, thread.process->member); \
  }                                                       \
  Reply set##id(Kernel&, Thread& thread) {                \
    return set_one_id(thread, thread.process->member);    \
  }                                                       \
  Reply setre##id(Kernel&, Thread& thread) {              \
    return set_two_ids(thread, thread.process->member);   \
  }                                                       \
  Reply setres##id(Kernel&, Thread& thread) {             \
    return set_three_ids(thread, thread.process->member); \
  }
LOCKSTEP_DEFINE_IDS(uid, user)
LOCKSTEP_DEFINE_IDS(gid, group)
#undef LOCKSTEP_DEFINE_IDS

/// Entry scripts switch users with `chroot --userspec=NAME /`. Any other root is refused, because
/// Lockstep checks each path from the container's root.
Reply chroot(Kernel& kernel, Thread& thread) {
  const Location root = locate(kernel, thread, named_by(thread, 0, true));
  if (!root.is(S_IFDIR)) return failed(root.exists() ? ENOTDIR : ENOENT);
  if (thread.process->user.effective != 0) return failed(EPERM);
  const bool is_same = root.id() == kernel.files().paths().locate("/", true).id();
  return is_same ? Reply() : kernel.refuse(thread, EPERM);
}

/// Groups decide nothing, because every process owns every file.
Reply setgroups(Kernel&, Thread&) {
  return {};
}

}  // namespace lockstep::programs::calls
