#pragma once
// The file system and the user of a program that runs from a container image.

#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::programs {

struct Mount {
  enum class Kind : std::uint8_t {
    bind,         // `source` is a file or directory of the host. Changes are private to the node.
    volume,       // `source` names a directory in the node's data directory.
    shared,       // `source` names a directory that all nodes share.
    shared_bind,  // Like `bind`, but all nodes use one copy. `source` may not exist.
    empty,        // a new directory on the node's disk
    memory        // a directory that is empty at each start
  };
  Kind kind = Kind::bind;
  std::string source;
  std::string target;         // absolute, in the container
  bool is_read_only = false;  // It decides only whether a bind mount must be shared.

  bool is_shared() const { return kind == Kind::shared || kind == Kind::shared_bind; }
  bool has_host_files() const { return kind == Kind::bind || kind == Kind::shared_bind; }
  bool operator==(const Mount&) const = default;
};

struct Container {
  std::string root;  // the unpacked image on the host, which is never changed
  std::vector<Mount> mounts{};
  std::uint32_t user = 0;
  std::uint32_t group = 0;
  bool has_init = false;  // Without an init process, the program has the PID 1.

  bool operator==(const Container&) const = default;
  /// The host's path behind a path in the container. It resolves no symbolic links.
  std::string host_path(const std::string& path) const {
    for (auto mount = mounts.rbegin(); mount != mounts.rend(); ++mount) {
      if (mount->has_host_files() && (path + "/").starts_with(mount->target + "/"))
        return mount->source + path.substr(mount->target.size());
    }
    return root + path;
  }
};

}  // namespace lockstep::programs
