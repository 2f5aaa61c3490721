// Finds an image, and unpacks it into the cache. The directory `sources` there remembers the digest
// of each version of a source, so that a known image is not copied again. It also has the source's
// own configuration, because the conversion to the OCI format drops the health check.
#include <fcntl.h>
#include <fmt/core.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "core/digest.hpp"
#include "programs/cache_directory.hpp"
#include "programs/cache_entries.hpp"
#include "programs/descriptor.hpp"
#include "programs/images/host_tool.hpp"
#include "programs/images/image.hpp"

namespace lockstep::programs {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t default_image_limit_mib = 10 << 10;

struct ImageSource {
  std::vector<std::string> transports;  // to try in this order
  std::string name{};                   // what follows the transport and the file
  fs::path file{};
  std::string version{};  // changes with the content
  bool is_on_loopback = false;
  std::string engine{};  // "docker" or "podman", whose store has the image with the ID `version`
};

std::uint64_t largest_image() {
  const char* const setting = std::getenv("LOCKSTEP_MAX_IMAGE_MB");
  const std::uint64_t mebibytes = setting != nullptr ? std::strtoull(setting, nullptr, 10) : 0;
  return (mebibytes > 0 && mebibytes < (1u << 30) ? mebibytes : default_image_limit_mib) << 20;
}

tl::unexpected<Error> image_too_large() {
  return fail(ErrorCode::invalid,
              fmt::format("it is larger than the limit of {} MiB, which LOCKSTEP_MAX_IMAGE_MB sets",
                          largest_image() >> 20));
}

/// skopeo fails if it may not enter the directory of its own logins, even for a public image. That
/// happens after `su`, or without a login session once root has used Podman. Another directory lets
/// it go on to the credentials of `docker login`, which --authfile prevents in newer versions.
std::string runtime_directory_for_skopeo() {
  const char* const directory = std::getenv("XDG_RUNTIME_DIR");
  const std::string logins = directory != nullptr && *directory != '\0'
                                 ? fmt::format("{}/containers/auth.json", directory)
                                 : fmt::format("/run/containers/{}/auth.json", ::getuid());
  if (::access(logins.c_str(), F_OK) == 0 || errno != EACCES) return {};
  return "XDG_RUNTIME_DIR=" + fs::path(cache_directory("images")).string();
}

Result<std::string> image_tool(const std::vector<std::string>& words,
                               const std::string& output_file = {}) {
  const std::string assignment = words.front() == "skopeo" ? runtime_directory_for_skopeo() : "";
  Result<std::string> output = run_host_tool(words, largest_image(), output_file, assignment);
  if (!output && output.error().code == ErrorCode::invalid) return image_too_large();
  if (!output && output.error().code == ErrorCode::unsupported &&
      (words.front() == "skopeo" || words.front() == "umoci"))
    output.error().text += " (apt-get install skopeo umoci)";
  return output;
}

std::string text_of_file(const fs::path& file) {
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  return text.str();
}

bool claims_too_much(const std::string& manifest) {
  const nlohmann::json parsed = nlohmann::json::parse(manifest, nullptr, false);
  if (!parsed.contains("layers")) return false;
  double size = 0;
  for (const nlohmann::json& layer : parsed["layers"]) {
    if (layer.contains("size") && layer["size"].is_number()) size += layer["size"].get<double>();
  }
  return size > static_cast<double>(largest_image());
}

/// `path` may end in ":NAME", which selects one of several images.
Result<ImageSource> source_in_file(const std::string& path, const std::string& directory) {
  const std::size_t colon = fs::exists(fs::path(directory) / path) ? path.size() : path.find(':');
  const fs::path file = fs::absolute(fs::path(directory) / path.substr(0, colon));
  const bool is_layout = fs::is_directory(file);
  const fs::path marker = is_layout ? file / "index.json" : file;
  if (!fs::is_regular_file(marker))
    return fail(ErrorCode::invalid, marker.lexically_normal().string() + " does not exist");
  if (fs::file_size(marker) > largest_image()) return image_too_large();
  ImageSource source{
      {"docker-archive:", "oci-archive:"}, path.substr(std::min(colon, path.size())), file};
  if (is_layout) source.transports = {"oci:"};
  source.version = fmt::format("{} {} {}", fs::canonical(marker).string(), fs::file_size(marker),
                               fs::last_write_time(marker).time_since_epoch().count());
  return source;
}

Result<ImageSource> source_in_store(const std::string& tool, const std::string& name) {
  Result<std::string> id =
      image_tool({tool, "image", "inspect", "--format", "{{.Id}}", "--", name});
  if (!id) return fail(id.error());
  id->erase(id->find_last_not_of('\n') + 1);
  return ImageSource{
      .transports = {"docker-archive:", "oci-archive:"}, .version = *id, .engine = tool};
}

/// A tag can move, so the registry is asked each time. Docker too needs no TLS on the loopback
/// interface.
Result<ImageSource> source_in_registry(std::string name) {
  if (const std::size_t at = name.find('@'); at != std::string::npos) {
    const std::size_t tag = name.find(':', name.rfind('/', at) + 1);
    if (tag < at) name.erase(tag, at - tag);  // skopeo refuses a tag together with a digest.
  }
  const std::string host = name.substr(0, name.find_first_of(":/"));
  ImageSource source{{"docker://"}, name};
  source.is_on_loopback =
      name.find('/') != std::string::npos && (host == "localhost" || host == "127.0.0.1");
  if (name.find('@') != std::string::npos) return source;
  std::vector<std::string> words{"skopeo", "inspect", "--raw", "docker://" + name};
  if (source.is_on_loopback) words.insert(words.begin() + 2, "--tls-verify=false");
  const Result<std::string> manifest = image_tool(words);
  if (!manifest) return fail(manifest.error());
  if (claims_too_much(*manifest)) return image_too_large();
  source.version = *manifest;
  return source;
}

Result<ImageSource> find_source(const std::string& reference, const std::string& directory,
                                bool may_pull) {
  const std::string transport = reference.substr(0, reference.find(':') + 1);
  const std::string rest = reference.substr(transport.size());
  if (reference.starts_with("docker://")) return source_in_registry(rest.substr(2));
  if (transport == "docker-daemon:") return source_in_store("docker", rest);
  if (transport == "containers-storage:") return source_in_store("podman", rest);
  if (transport == "oci:" || transport == "oci-archive:" || transport == "docker-archive:")
    return source_in_file(rest, directory);
  if (reference.starts_with('.') || reference.starts_with('/') || reference.ends_with(".tar") ||
      reference.ends_with(".tar.gz") || reference.ends_with(".tgz")) {
    return source_in_file(reference, directory);
  }
  for (const char* tool : {"docker", "podman"}) {
    if (Result<ImageSource> local = source_in_store(tool, reference)) return local;
  }
  if (!may_pull) return fail(ErrorCode::refused, "it is not in the store of Docker or Podman");
  return source_in_registry(reference);
}

/// Makes the file available as `link`, because skopeo takes a colon for the end of a file's name.
/// Debian 12's skopeo cannot read a gzipped Docker archive either.
Result<void> link_or_decompress(const fs::path& file, const fs::path& link) {
  std::ifstream bytes(file, std::ios::binary);
  const bool is_gzipped = bytes.get() == 0x1f && bytes.get() == 0x8b;
  const std::string name = link.string() + (is_gzipped ? ".gz" : "");
  fs::create_symlink(file, name);
  if (!is_gzipped) return {};
  // gzip follows a link only with -f, and then removes the link and not the user's file.
  const Result<std::string> done = image_tool({"gzip", "-d", "-f", name});
  if (!done) return fail(done.error());
  return {};
}

/// Returns the source's own configuration, or an empty string if it has none.
Result<std::string> copy_to_layout(const ImageSource& source, const fs::path& scratch) {
  const fs::path link = source.file.empty() && source.engine.empty() ? "" : scratch / "source";
  if (!source.engine.empty()) {
    // skopeo would ask for an API version that current Docker refuses. The engine's own command
    // also knows the user's context and storage settings.
    Result<std::string> saved = image_tool({source.engine, "save", "--", source.version}, link);
    if (!saved) return saved;
  } else if (!link.empty()) {
    const Result<void> linked = link_or_decompress(source.file, link);
    if (!linked) return fail(linked.error());
  }
  Result<std::string> result;
  for (const std::string& transport : source.transports) {
    const std::string origin = transport + link.string() + source.name;
    // umoci cannot read zstd, so such layers are compressed again.
    std::vector<std::string> words{"skopeo",
                                   "--tmpdir",
                                   scratch,
                                   "copy",
                                   "--quiet",
                                   "--remove-signatures",
                                   "--dest-compress-level=1",
                                   "--dest-compress-format=gzip",
                                   origin,
                                   fmt::format("oci:{}/layout:image", scratch.string())};
    if (source.is_on_loopback) words.insert(words.end() - 2, "--src-tls-verify=false");
    const Result<std::string> copied = image_tool(words);
    if (copied) {
      words = {"skopeo", "--tmpdir", scratch, "inspect", "--raw", "--config", origin};
      if (source.is_on_loopback) words.insert(words.end() - 1, "--tls-verify=false");
      return image_tool(words);
    }
    if (result) result = fail(copied.error());
    if (copied.error().code != ErrorCode::refused) break;
  }
  return result;
}

bool is_for_this_machine(const nlohmann::json& config) {
  utsname machine{};
  ::uname(&machine);
  const std::string own = std::string_view(machine.machine) == "x86_64" ? "amd64" : "arm64";
  return config.value("architecture", own) == own && config.value("os", "linux") == "linux";
}

/// Returns the digest, without "sha256:". skopeo has verified every blob, and umoci keeps each
/// path of a layer inside the root.
Result<std::string> unpack(const ImageSource& source, const fs::path& cache,
                           const fs::path& config_file) {
  const fs::path scratch = cache / "scratch";
  const Result<std::string> original = copy_to_layout(source, scratch);
  if (!original) return fail(original.error());
  std::ofstream(scratch / "config") << *original;
  fs::rename(scratch / "config", config_file);
  const auto name_of_blob = [](const nlohmann::json& descriptor) {
    const std::string digest = descriptor.at("digest");
    return fs::path(digest.substr(digest.find(':') + 1)).filename();
  };
  const auto json_in = [](const fs::path& file) {
    return nlohmann::json::parse(text_of_file(file));
  };
  const fs::path blobs = scratch / "layout/blobs/sha256";
  const nlohmann::json index = json_in(scratch / "layout/index.json");
  const fs::path digest =
      name_of_blob(json_in(blobs / name_of_blob(index.at("manifests").at(0))).at("config"));
  if (fs::exists(cache / digest)) return digest.string();
  if (const nlohmann::json config = json_in(blobs / digest); !is_for_this_machine(config)) {
    return fail(ErrorCode::invalid,
                fmt::format("it is for {}/{}, and not for this machine", config.value("os", ""),
                            config.value("architecture", "")));
  }
  const fs::path entry = scratch / "entry";
  fs::create_directory(entry);
  const Result<std::string> unpacked =
      image_tool({"umoci", "raw", "unpack", "--rootless", "--image", scratch / "layout:image",
                  entry / "root"});
  if (!unpacked) return fail(unpacked.error());
  fs::copy_file(blobs / digest, entry / "config.json");
  ::syncfs(Descriptor(::open(entry.c_str(), O_RDONLY | O_CLOEXEC)).number());
  fs::rename(entry, cache / digest);
  return digest.string();
}

Result<Image> find_or_unpack(const ImageSource& source) {
  const fs::path cache = cache_directory("images");
  Digest key;
  key.fold(source.name);
  key.fold(source.version);
  fs::create_directories(cache / "sources");
  const fs::path known = cache / fmt::format("sources/{:016x}", key.value());
  Descriptor lock = lock_cache_parent(cache);
  Result<std::string> digest = text_of_file(known);
  const fs::path config_file = known.string() + ".json";
  const bool is_new = digest->empty() || !fs::exists(cache / *digest) || !fs::exists(config_file);
  if (is_new) {
    remove_tree(cache / "scratch");
    fs::create_directory(cache / "scratch");
    digest = unpack(source, cache, config_file);
    remove_tree(cache / "scratch");
    if (!digest) return fail(digest.error());
    std::ofstream(known) << *digest;
  }
  use_cache_entry(cache / *digest);
  lock.close();
  if (is_new) trim_cache();
  Result<Image> image = parse_image_config(text_of_file(cache / *digest / "config.json"));
  if (!image) return image;
  image->health_check =
      parse_image_config(text_of_file(config_file)).value_or(Image()).health_check;
  image->digest = "sha256:" + *digest;
  image->root = cache / *digest / "root";
  return image;
}

}  // namespace

bool is_in_local_store(const std::string& name) {
  return source_in_store("docker", name) || source_in_store("podman", name);
}

Result<Image> load_image(const std::string& reference, const std::string& directory,
                         bool may_pull) {
  try {
    return find_source(reference, directory, may_pull).and_then(find_or_unpack);
  } catch (const fs::filesystem_error& error) {
    return fail(ErrorCode::invalid, error.what());
  } catch (const nlohmann::json::exception&) {
    return fail(ErrorCode::invalid, "its manifest is not valid");
  }
}

}  // namespace lockstep::programs
