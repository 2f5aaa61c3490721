#include "programs/kernel/cycle_counter.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <fstream>
#include <string>
#include <string_view>

#include "programs/descriptor.hpp"
#include "programs/kernel/memory_map.hpp"

namespace lockstep::programs {
namespace {

using namespace std::string_view_literals;

/// rdtsc and rdtscp where Go's compiler puts them: before `shl $32, %rdx` or a jump to one. In
/// their place stands `xor %eax, %eax`, as long as they are.
struct Reading {
  std::string_view code;
  std::string_view instead;
};
constexpr Reading readings[] = {{"\x0f\x31\x48\xc1\xe2\x20"sv, "\x31\xc0"sv},
                                {"\x0f\x31\xeb"sv, "\x31\xc0"sv},
                                {"\x0f\x01\xf9\x48\xc1\xe2\x20"sv, "\x31\xc0\x90"sv}};

void patch(const Descriptor& memory, std::uint64_t from, std::uint64_t to) {
  std::string text(to - from, '\0');
  const ssize_t got = ::pread(memory.number(), text.data(), text.size(), static_cast<off_t>(from));
  if (got != std::ssize(text)) return;
  for (const Reading& reading : readings) {
    std::size_t at = 0;
    while ((at = text.find(reading.code, at)) != std::string::npos) {
      (void)!::pwrite(memory.number(), reading.instead.data(), reading.instead.size(),
                      static_cast<off_t>(from + at++));
    }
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
  if (!is_go_executable(process + "/exe")) return;
  const Descriptor memory(::open((process + "/mem").c_str(), O_RDWR | O_CLOEXEC));
  for (const Mapping& code : memory_map(pid)) {
    if (code.permissions == "r-xp" && code.is_file()) patch(memory, code.begin, code.end);
  }
}

}  // namespace lockstep::programs
