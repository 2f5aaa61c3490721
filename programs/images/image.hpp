#pragma once
// Container images, fetched with skopeo, unpacked with umoci, and cached by their digests.
// https://github.com/opencontainers/image-spec

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/result.hpp"
#include "programs/container.hpp"

namespace lockstep::programs {

/// What an image's configuration says about running it.
struct Image {
  std::string digest{};  // of that configuration, which covers all layers: "sha256:..."
  std::string root{};    // the directory with its files
  std::vector<std::string> entrypoint{};
  std::vector<std::string> command{};
  std::vector<std::string> environment{};  // "NAME=value"
  std::string user{};
  std::string working_directory{};
  std::vector<std::uint16_t> ports{};  // TCP
  std::vector<std::string> volumes{};
  std::vector<std::string> health_check{};  // starts with "CMD", "CMD-SHELL" or "NONE"

  /// The host's path of a file, with its symbolic links resolved inside the image. Empty if there
  /// is no such file.
  std::string find(const std::string& path) const;
};

struct ImageUser {
  std::uint32_t user = 0;
  std::uint32_t group = 0;
  std::string home = "/";
};

/// `reference` is a name, the path of an archive or an OCI directory, or has a transport of
/// containers-transports(5). Paths are relative to `directory`. A name is looked up in the stores
/// of Docker and Podman, and then in its registry if `may_pull` is set.
Result<Image> load_image(const std::string& reference, const std::string& directory, bool may_pull);

/// Whether Docker or Podman has an image of this name.
bool is_in_local_store(const std::string& name);

Result<Image> parse_image_config(std::string_view json);

/// Resolves "name", "1000" or "name:group" by the image's own files. Empty means root.
Result<ImageUser> user_in(const Image& image, const std::string& name);

}  // namespace lockstep::programs
