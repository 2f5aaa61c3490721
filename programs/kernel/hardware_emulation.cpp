#include "programs/kernel/hardware_emulation.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sstream>

#include <filesystem>
#include <map>
#include <mutex>
#include <tuple>

#include "programs/arch/machine_code.hpp"
#include "programs/kernel/elf_file.hpp"
#include "programs/kernel/memory_map.hpp"
#include "programs/kernel/time_page.hpp"
#include "programs/sandbox/exec.hpp"

namespace lockstep::programs {
namespace {

using CodeSites = std::vector<arch::CodeSite>;

/// The positions are offsets in the file.
CodeSites search_file(const std::string& path, std::uint64_t size) {
  std::ifstream file(path, std::ios::binary);
  const std::vector<Elf64_Ehdr> header = read_table<Elf64_Ehdr>(file, 0, 1);
  if (header.empty() || std::memcmp(header[0].e_ident, ELFMAG, SELFMAG) != 0) return {};
  CodeSites sites;
  for (const auto& section : read_table<Elf64_Shdr>(file, header[0].e_shoff, header[0].e_shnum)) {
    if ((section.sh_flags & SHF_EXECINSTR) == 0 || section.sh_type != SHT_PROGBITS ||
        section.sh_size > size)
      continue;
    std::string code(section.sh_size, '\0');
    file.seekg(static_cast<std::streamoff>(section.sh_offset));
    if (!file.read(code.data(), std::ssize(code))) break;
    for (const arch::CodeSite& site : arch::find_hardware_reads(code)) {
      sites.push_back({section.sh_offset + site.at, site.code});
    }
  }
  return sites;
}

/// Each file is searched once. Its device is not part of the key, because each node has its own.
CodeSites sites_in_file(const std::string& path) {
  static std::mutex mutex;
  static std::map<std::tuple<ino_t, off_t, time_t, long>, CodeSites> known;
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return {};
  const std::lock_guard lock(mutex);
  const auto [entry, is_new] =
      known.try_emplace({file.st_ino, file.st_size, file.st_ctim.tv_sec, file.st_ctim.tv_nsec});
  if (is_new) entry->second = search_file(path, static_cast<std::uint64_t>(file.st_size));
  return entry->second;
}

/// Free addresses near `code`, or 0. Linux never maps anything at the bottom of the gap under the
/// stack, so that place is preferred: the program's other addresses then stay as they are.
std::uint64_t find_room(int tid, std::uint64_t code, std::uint64_t size) {
  std::uint64_t best = 0;
  std::uint64_t gap = std::uint64_t{1} << 16;  // vm.mmap_min_addr
  for (const Mapping& next : memory_map(tid)) {
    const bool is_below = next.begin <= code;
    const std::uint64_t at = is_below ? next.begin - size : gap;
    const bool fits =
        next.begin >= gap + size && (is_below ? code - at : at - code) < arch::detour_reach;
    if (fits && (is_below || best == 0 || next.path == "[stack]")) best = at;
    gap = next.end;
  }
  return best;
}

void redirect_sites(TracedThread& thread, CodeSites sites, const Mapping& code) {
  constexpr std::uint64_t page = 4096;
  for (arch::CodeSite& site : sites) site.at += code.begin - code.offset;
  std::erase_if(sites, [&](const arch::CodeSite& site) {
    return site.at < code.begin || site.at + site.code.size() > code.end;
  });
  if (sites.empty()) return;
  const std::uint64_t size =
      (arch::detour_patches(sites, 0, 0).front().bytes.size() / page + 1) * page;
  const std::uint64_t room = find_room(thread.tid(), code.begin, size);
  const arch::SyscallArguments mapping{room, size, PROT_READ | PROT_EXEC,
                                       MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, ~0ull};
  if (room == 0 || thread.inject_syscall(SYS_mmap, mapping) != room) return;
  Elf64_Ehdr vdso{};
  arch::vdso_file().copy(reinterpret_cast<char*>(&vdso), sizeof vdso);
  for (const arch::CodePatch& patch :
       arch::detour_patches(sites, room, vdso_address + vdso.e_entry)) {
    thread.write(patch.offset, patch.bytes);
  }
}

}  // namespace

/// The dynamic loader is left out, because it reads the counter only for its statistics.
void emulate_hardware_in_executable(TracedThread& process) {
  const std::string link = fmt::format("/proc/{}/exe", process.tid());
  const CodeSites sites = sites_in_file(link);
  if (sites.empty()) return;
  std::error_code absent;
  const std::string path = std::filesystem::read_symlink(link, absent);
  for (const Mapping& code : memory_map(process.tid())) {
    if (code.permissions.ends_with("xp") && code.path == path) redirect_sites(process, sites, code);
  }
}

std::string without_emulated_code(const std::string& path) {
  std::ostringstream file;
  file << std::ifstream(path, std::ios::binary).rdbuf();
  std::string bytes = std::move(file).str();
  for (const arch::CodeSite& site : sites_in_file(path)) {
    if (site.at < bytes.size()) bytes.replace(site.at, site.code.size(), site.code.size(), '\0');
  }
  return bytes;
}

bool maps_library(const seccomp_notif& call) {
  return call.data.nr == SYS_mmap && call.data.arch == arch::audit_architecture() &&
         (call.data.args[3] & MAP_SHARED) == 0;
}

void emulate_hardware_in_library(int listener, const seccomp_notif& call) {
  const auto& arguments = call.data.args;
  const CodeSites sites =
      sites_in_file(fmt::format("/proc/{}/fd/{}", call.pid, static_cast<int>(arguments[4])));
  const seccomp_notif_resp reply{call.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  if (sites.empty()) return send_reply(listener, reply);
  const auto thread = TracedThread::stop_after(static_cast<int>(call.pid), listener, reply);
  if (!thread || thread->registers().syscall_result() < 0) return;
  const auto begin = static_cast<std::uint64_t>(thread->registers().syscall_result());
  redirect_sites(*thread, sites, {begin, begin + arguments[1], {}, arguments[5], {}});
}

}  // namespace lockstep::programs
