#include "programs/kernel/cycle_counter.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>

#include "programs/arch/arch.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/memory_map.hpp"

namespace lockstep::programs {
namespace {

using namespace std::string_view_literals;

void patch(const Descriptor& memory, std::uint64_t from, std::uint64_t to) {
  std::string text(to - from, '\0');
  const ssize_t got = ::pread(memory.number(), text.data(), text.size(), static_cast<off_t>(from));
  if (got != std::ssize(text)) return;
  for (const arch::CodePatch& change : arch::go_cycle_counter_patches(text)) {
    (void)!::pwrite(memory.number(), change.bytes.data(), change.bytes.size(),
                    static_cast<off_t>(from + change.offset));
  }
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

void hide_cycle_counter(int pid) {
  const std::string process = "/proc/" + std::to_string(pid);
  std::error_code absent;
  const bool is_mariadb =
      std::filesystem::read_symlink(process + "/exe", absent).filename() == "mariadbd";
  if (!is_mariadb && !is_go_executable(process + "/exe")) return;
  const Descriptor memory(::open((process + "/mem").c_str(), O_RDWR | O_CLOEXEC));
  for (const Mapping& code : memory_map(pid)) {
    if (code.permissions == "r-xp" && code.is_file()) patch(memory, code.begin, code.end);
  }
}

}  // namespace lockstep::programs
