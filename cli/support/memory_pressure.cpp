// The files are described in proc(5) and cgroups(7).
#include "cli/support/memory_pressure.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "cli/support/descriptor.hpp"

namespace lockstep {
namespace {

using KernelText = std::array<char, 4096>;

constexpr std::uint64_t no_memory_limit = std::numeric_limits<std::int64_t>::max();

/// Reads into `buffer`. Returns an empty text if the file cannot be read.
std::string_view read_kernel_file(KernelText& buffer, std::string_view root,
                                  std::string_view directory, std::string_view group = "",
                                  std::string_view name = "") {
  std::size_t length = 0;
  for (const std::string_view part : {root, directory, group, name}) {
    length += part.copy(buffer.data() + length, buffer.size() - 1 - length);
  }
  buffer.at(length) = '\0';
  const Descriptor file(::open(buffer.data(), O_RDONLY | O_CLOEXEC));
  const ssize_t size = file.number() < 0 ? 0 : ::read(file.number(), buffer.data(), buffer.size());
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

std::optional<std::string_view> rest_of_line_after(std::string_view text, std::string_view label) {
  const std::size_t at = text.find(label);
  if (at == std::string_view::npos) return std::nullopt;
  text.remove_prefix(at + label.size());
  return text.substr(0, text.find('\n'));
}

std::optional<std::uint64_t> number_after_label(std::string_view text, std::string_view label) {
  std::string_view digits = rest_of_line_after(text, label).value_or("");
  digits.remove_prefix(std::min(digits.find_first_not_of(" \t"), digits.size()));
  std::uint64_t number = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

/// The lowest limit of this process's control group and its ancestors, in bytes.
std::uint64_t control_group_limit(std::string_view root) {
  KernelText groups{};
  const std::string_view text = read_kernel_file(groups, root, "proc/self/cgroup");
  const std::optional<std::string_view> version_1 = rest_of_line_after(text, ":memory:");
  std::string_view group = version_1.value_or(rest_of_line_after(text, "0::").value_or(""));
  std::uint64_t limit = no_memory_limit;
  for (KernelText buffer{};; group = group.substr(0, group.rfind('/'))) {
    const std::string_view value =
        version_1 ? read_kernel_file(buffer, root, "sys/fs/cgroup/memory", group,
                                     "/memory.limit_in_bytes")
                  : read_kernel_file(buffer, root, "sys/fs/cgroup", group, "/memory.max");
    limit = std::min(limit, number_after_label(value, "").value_or(no_memory_limit));
    if (!group.starts_with('/')) return limit;
  }
}

}  // namespace

bool is_memory_nearly_exhausted(const char* root) {
  KernelText buffer{};
  const std::string_view status = read_kernel_file(buffer, root, "proc/self/status");
  const std::uint64_t used = number_after_label(status, "RssAnon:").value_or(0) << 10;
  if (used < std::uint64_t{64} << 20) return false;
  const std::string_view machine = read_kernel_file(buffer, root, "proc/meminfo");
  const std::optional<std::uint64_t> available = number_after_label(machine, "MemAvailable:");
  if (!available) return false;
  const std::uint64_t swap = number_after_label(machine, "SwapFree:").value_or(0) << 10;
  const std::uint64_t left_in_group = std::max(control_group_limit(root), used) - used;
  return std::min(*available << 10, left_in_group) + swap < used / 20;
}

}  // namespace lockstep
