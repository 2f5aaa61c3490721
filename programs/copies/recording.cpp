#include "programs/copies/recording.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "core/digest.hpp"

namespace lockstep::programs {
namespace {

std::uint64_t version_of_file(const std::string& path) {
  struct stat file{};
  ::stat(path.c_str(), &file);
  Digest digest;
  digest.fold(file.st_ino);
  for (const std::int64_t value : {file.st_size, file.st_mtim.tv_sec, file.st_mtim.tv_nsec})
    digest.fold(static_cast<std::uint64_t>(value));
  return digest.value();
}

}  // namespace

std::optional<std::size_t> Recording::best_checkpoint(WorldTime differs_from) const {
  constexpr int credit = 3;  // The first runs may all have early faults.
  for (std::size_t i = checkpoints.size(); i-- > 0;) {
    const bool pays = Duration(checkpoints[i].balance.load()) + credit * gain_of(i) >= 0s;
    if (pays && (i == 0 || checkpoints[i].at < differs_from)) return i;
  }
  return std::nullopt;
}

Duration Recording::gain_of(std::size_t checkpoint) const {
  const Duration before = checkpoint == 0 ? Duration() : checkpoints[checkpoint - 1].cpu_time;
  return checkpoints[checkpoint].cpu_time - before;
}

void Recording::add_host_file(const std::string& path) {
  if (!path.starts_with("/sys/") && !host_files_.contains(path))
    host_files_[path] = version_of_file(path);
}

bool Recording::has_changed_host_file() const {
  return std::ranges::any_of(
      host_files_, [](const auto& file) { return version_of_file(file.first) != file.second; });
}

}  // namespace lockstep::programs
