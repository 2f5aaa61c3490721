// Calls that create, rename and remove directory entries. The kernel executes them, and NodeFiles
// is notified afterwards if the entry has changed.
#include <cstdio>
#include <memory>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/paths.hpp"
#include "programs/syscalls/sync.hpp"

namespace lockstep::programs::calls {
namespace {

std::optional<Reply> create_entry(Kernel& kernel, Thread& thread, const FileName& name) {
  if (is_jvm_counter_file(name.path)) return failed(EROFS);
  if (!kernel.has_disk()) return refuse_change_without_disk(kernel, thread, name);
  Location entry = locate(kernel, thread, name);
  if (kernel.must_wait_for(thread, entry)) return std::nullopt;
  if (creation_fails(kernel, entry)) return failed(ENOSPC);
  watch_creation(kernel, std::move(entry));
  return by_kernel;
}

std::optional<Reply> link_entry(Kernel& kernel, Thread& thread, const FileName& name) {
  if (!kernel.has_disk()) return refuse_change_without_disk(kernel, thread, name);
  const auto entry = std::make_shared<Location>(locate(kernel, thread, name));
  if (kernel.must_wait_for(thread, *entry)) return std::nullopt;
  if (entry->exists() || !entry->is_writable()) return by_kernel;
  if (creation_fails(kernel, *entry)) return failed(ENOSPC);
  kernel.after_call([&kernel, now = kernel.now(), entry] {
    entry->refresh();
    if (entry->exists()) kernel.files().on_linked(*entry, now);
  });
  return by_kernel;
}

std::optional<Reply> remove_entry(Kernel& kernel, Thread& thread, const FileName& name) {
  if (!kernel.has_disk()) return refuse_change_without_disk(kernel, thread, name);
  const auto entry = std::make_shared<Location>(locate(kernel, thread, name));
  if (kernel.must_wait_for(thread, *entry)) return std::nullopt;
  if (!entry->exists() || !entry->is_writable()) return by_kernel;
  const auto pin = std::make_shared<Descriptor>(entry->pin());
  kernel.after_call([&kernel, now = kernel.now(), entry, pin] {
    entry->refresh();
    if (!entry->exists()) kernel.files().on_removed(*entry, std::move(*pin), now);
  });
  return by_kernel;
}

struct Renaming {
  Location from;
  Location to;
  Descriptor replaced{};
};

std::optional<Reply> rename_entry(Kernel& kernel, Thread& thread, const FileName& from,
                                  const FileName& to, unsigned flags) {
  if (!kernel.has_disk()) return refuse_change_without_disk(kernel, thread, from);
  const auto move = std::make_shared<Renaming>(
      Renaming{locate(kernel, thread, from), locate(kernel, thread, to)});
  if (kernel.must_wait_for(thread, move->from)) return std::nullopt;
  if (!move->from.exists() || !move->from.is_writable()) return by_kernel;
  if (move->to.exists()) move->replaced = move->to.pin();
  kernel.after_call([&kernel, now = kernel.now(), move, flags] {
    const FileId before = move->from.id();
    move->from.refresh();
    move->to.refresh();
    if (!move->from.exists()) {
      kernel.files().on_renamed(move->from, move->to, std::move(move->replaced), now);
    } else if ((flags & RENAME_EXCHANGE) != 0 && move->from.id() != before) {
      kernel.files().on_exchanged(move->from, move->to, now);
    }
  });
  return by_kernel;
}

}  // namespace

std::optional<Reply> mkdir(Kernel& kernel, Thread& thread) {
  return create_entry(kernel, thread, named_by(thread, 0, false));
}
std::optional<Reply> mkdirat(Kernel& kernel, Thread& thread) {
  return create_entry(kernel, thread, named_at(thread, 1, false));
}
std::optional<Reply> mknod(Kernel& kernel, Thread& thread) {
  return create_entry(kernel, thread, named_by(thread, 0, false));
}
std::optional<Reply> mknodat(Kernel& kernel, Thread& thread) {
  return create_entry(kernel, thread, named_at(thread, 1, false));
}
std::optional<Reply> symlink(Kernel& kernel, Thread& thread) {
  return create_entry(kernel, thread, named_by(thread, 1, false));
}
std::optional<Reply> symlinkat(Kernel& kernel, Thread& thread) {
  return create_entry(kernel, thread, named_at(thread, 2, false));
}

std::optional<Reply> link(Kernel& kernel, Thread& thread) {
  return link_entry(kernel, thread, named_by(thread, 1, false));
}
std::optional<Reply> linkat(Kernel& kernel, Thread& thread) {
  return link_entry(kernel, thread, named_at(thread, 3, false));
}

std::optional<Reply> unlink(Kernel& kernel, Thread& thread) {
  return remove_entry(kernel, thread, named_by(thread, 0, false));
}
std::optional<Reply> unlinkat(Kernel& kernel, Thread& thread) {
  return remove_entry(kernel, thread, named_at(thread, 1, false));
}
std::optional<Reply> rmdir(Kernel& kernel, Thread& thread) {
  return remove_entry(kernel, thread, named_by(thread, 0, false));
}

std::optional<Reply> rename(Kernel& kernel, Thread& thread) {
  return rename_entry(kernel, thread, named_by(thread, 0, false), named_by(thread, 1, false), 0);
}
std::optional<Reply> renameat(Kernel& kernel, Thread& thread) {
  return rename_entry(kernel, thread, named_at(thread, 1, false), named_at(thread, 3, false), 0);
}
std::optional<Reply> renameat2(Kernel& kernel, Thread& thread) {
  return rename_entry(kernel, thread, named_at(thread, 1, false), named_at(thread, 3, false),
                      static_cast<unsigned>(thread.argument(4)));
}

}  // namespace lockstep::programs::calls
