#include "programs/kernel/cycle_counter.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "programs/arch/arch.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/memory_map.hpp"

namespace lockstep::programs {
namespace {

using namespace std::string_view_literals;

/// Searching tens of megabytes at each start of a server is slow, so the results are kept.
std::vector<arch::CodePatch> patches_for(int pid, const Descriptor& memory, const Mapping& code) {
  static std::mutex mutex;
  static std::map<std::string, std::vector<arch::CodePatch>> known;
  struct stat file{};
  const bool has_file = ::stat(fmt::format("/proc/{}/root{}", pid, code.path).c_str(), &file) == 0;
  const std::string key =
      fmt::format("{} {} {}.{} {} {}", code.path, file.st_size, file.st_ctim.tv_sec,
                  file.st_ctim.tv_nsec, code.offset, code.end - code.begin);
  const std::lock_guard lock(mutex);
  if (const auto found = known.find(key); has_file && found != known.end()) return found->second;
  std::string text(code.end - code.begin, '\0');
  const ssize_t got =
      ::pread(memory.number(), text.data(), text.size(), static_cast<off_t>(code.begin));
  if (got != std::ssize(text)) return {};
  return known[key] = arch::cycle_counter_patches(text);
}

}  // namespace

/// Go's linker writes a build ID near the start of the file, as text or as an ELF note named "Go".
bool is_go_executable(const std::string& path) {
  std::string head(8192, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(head.data(), std::ssize(head));
  return head.find("\xff Go build ID: \""sv) != std::string::npos ||
         head.find("\4\0\0\0Go\0\0"sv) != std::string::npos;
}

bool hide_cycle_counter(int pid) {
  const std::string process = "/proc/" + std::to_string(pid);
  std::error_code absent;
  const bool is_mariadb =
      std::filesystem::read_symlink(process + "/exe", absent).filename() == "mariadbd";
  if (!is_mariadb && !is_go_executable(process + "/exe")) return false;
  const Descriptor memory(::open((process + "/mem").c_str(), O_RDWR | O_CLOEXEC));
  for (const Mapping& code : memory_map(pid)) {
    if (code.permissions != "r-xp" || !code.is_file()) continue;
    for (const arch::CodePatch& change : patches_for(pid, memory, code)) {
      (void)!::pwrite(memory.number(), change.bytes.data(), change.bytes.size(),
                      static_cast<off_t>(code.begin + change.offset));
    }
  }
  return true;
}

}  // namespace lockstep::programs
