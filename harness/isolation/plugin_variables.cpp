#include "harness/isolation/plugin_variables.hpp"

#include <dlfcn.h>
#include <link.h>

#include <span>
#include <string_view>
#include <vector>

#include "core/sanitized.hpp"

namespace lockstep {
namespace {

std::vector<std::string_view>& watched_segments() {
  static std::vector<std::string_view> segments;
  return segments;
}

int add_writable_segments(dl_phdr_info* library, std::size_t, void* wanted_name) {
  if (std::string_view(library->dlpi_name) != static_cast<const char*>(wanted_name)) return 0;
  for (const ElfW(Phdr) & segment : std::span(library->dlpi_phdr, library->dlpi_phnum)) {
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_W) == 0) continue;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): ELF gives addresses as numbers.
    const auto* begin = reinterpret_cast<const char*>(library->dlpi_addr + segment.p_vaddr);
    watched_segments().emplace_back(begin, segment.p_memsz);
  }
  return 1;
}

}  // namespace

void watch_variables_of_library(const void* address) {
  Dl_info library{};
  // A sanitizer forbids reading the gaps between variables.
  if (!LOCKSTEP_SANITIZED && dladdr(address, &library) != 0)
    dl_iterate_phdr(add_writable_segments, const_cast<char*>(library.dli_fname));
}

std::optional<std::string> variables_of_plugins() {
  if (watched_segments().empty()) return std::nullopt;
  std::string bytes;
  for (const std::string_view segment : watched_segments()) bytes += segment;
  return bytes;
}

}  // namespace lockstep
