#include "programs/files/host_files.hpp"

#include <fmt/format.h>

#include <chrono>
#include <fstream>
#include <sstream>
#include <string_view>

#include "programs/files/location.hpp"
#include "programs/kernel/cycle_counter.hpp"

namespace lockstep::programs {
namespace {

using namespace std::string_view_literals;

std::chrono::nanoseconds first_run_began() {
  static const auto time = std::chrono::system_clock::now().time_since_epoch();
  return time;
}

/// Whether `code` has `instruction` with one of `uses` in the next few bytes. The instructions are
/// so short that they also occur by chance, but not together with code that uses their result.
bool has_instruction(std::string_view code, std::string_view instruction,
                     bool (*is_used)(std::string_view next)) {
  constexpr std::size_t window = 16;
  for (std::size_t at = 0; (at = code.find(instruction, at)) != std::string_view::npos;) {
    at += instruction.size();
    if (is_used(code.substr(at, window))) return true;
  }
  return false;
}

/// rdtsc leaves the high half in edx, so `shl $32, %rdx` follows.
bool combines_counter_halves(std::string_view next) {
  return next.find("\x48\xc1\xe2\x20"sv) != std::string_view::npos;
}

/// rdrand and rdseed name a register in their next byte, and report success in the carry flag.
bool checks_random_result(std::string_view next) {
  if (next.size() < 2 || static_cast<unsigned char>(next[0]) < 0xf0) return false;
  const bool jumps = next[1] == '\x72' || next[1] == '\x73';
  return jumps || next.find("\x0f\x92"sv) != std::string_view::npos ||
         next.find("\x0f\x42"sv) != std::string_view::npos;
}

std::string_view cpu_randomness_in(std::string_view image) {
  if (image.find("_ZNSt13random_device9_M_getvalEv"sv) != std::string_view::npos) {
    return "std::random_device, which reads the CPU's random number generator (rdrand or rdseed)";
  }
  if (has_instruction(image, "\x0f\x31"sv, combines_counter_halves) ||
      has_instruction(image, "\x0f\x01\xf9"sv, combines_counter_halves)) {
    return "rdtsc, which reads the CPU's cycle counter";
  }
  if (has_instruction(image, "\x0f\xc7"sv, checks_random_result)) {
    return "rdrand or rdseed, which read the CPU's random number generator";
  }
  return {};
}

}  // namespace

HostFiles::HostFiles() {
  (void)first_run_began();
}

void HostFiles::on_opened(const Location& file) {
  const statx_timestamp modified = file.status.stx_mtime;
  const auto time =
      std::chrono::seconds(modified.tv_sec) + std::chrono::nanoseconds(modified.tv_nsec);
  if (time > first_run_began() && !file.path.starts_with("/sys/")) changed_.insert(file.path);
}

std::string HostFiles::find_use_of_cpu_randomness() const {
  for (const std::string& path : executables_) {
    if (is_go_executable(path)) continue;  // Their reads of the counter are replaced.
    std::ostringstream image;
    image << std::ifstream(path, std::ios::binary).rdbuf();
    const std::string_view found = cpu_randomness_in(image.view());
    if (!found.empty()) return fmt::format("{} uses {}", path, found);
  }
  return {};
}

}  // namespace lockstep::programs
