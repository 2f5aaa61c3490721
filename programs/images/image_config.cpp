// Reads what an unpacked image says about itself: its configuration and its users.
#include <fcntl.h>
#include <fmt/core.h>
#include <linux/openat2.h>
#include <sys/syscall.h>

#include <charconv>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "programs/descriptor.hpp"
#include "programs/images/image.hpp"

namespace lockstep::programs {
namespace {

std::optional<std::uint32_t> leading_number(std::string_view text, std::string_view rest = {}) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_whole =
      error == std::errc() && std::string_view(end, text.data() + text.size()) == rest;
  return is_whole ? std::optional(number) : std::nullopt;
}

/// The fields of the line in /etc/passwd or /etc/group that has this name or number.
std::vector<std::string> account_in(const Image& image, const char* file, const std::string& name) {
  std::ifstream lines(image.find(file));
  for (std::string line; std::getline(lines, line);) {
    std::vector<std::string> fields;
    std::istringstream parts(line);
    for (std::string field; std::getline(parts, field, ':');) fields.push_back(field);
    if (fields.size() >= 3 && (fields[0] == name || fields[2] == name)) return fields;
  }
  return {};
}

}  // namespace

std::string Image::find(const std::string& path) const {
  const Descriptor top(::open(root.c_str(), O_PATH | O_CLOEXEC));
  open_how how{.flags = O_PATH | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_IN_ROOT};
  long opened = 0;
  do {
    opened = ::syscall(SYS_openat2, top.number(), path.c_str(), &how, sizeof how);
  } while (opened < 0 && errno == EAGAIN);
  const Descriptor file(static_cast<int>(opened));
  std::error_code absent;
  const std::filesystem::path found =
      std::filesystem::read_symlink(fmt::format("/proc/self/fd/{}", file.number()), absent);
  const bool is_plain = std::filesystem::is_regular_file(found, absent) ||
                        std::filesystem::is_directory(found, absent);
  return is_plain ? found.string() : "";
}

Result<Image> parse_image_config(std::string_view json) {
  try {
    const nlohmann::json whole = nlohmann::json::parse(json);
    const nlohmann::json none = nlohmann::json::object();
    const nlohmann::json& config = whole.contains("config") ? whole["config"] : none;
    const auto member = [&config]<class Value>(const char* name, Value& value) {
      if (config.contains(name) && !config[name].is_null()) config[name].get_to(value);
    };
    const auto keys_of = [&config](const char* name) {
      std::vector<std::string> keys;
      if (!config.contains(name) || !config[name].is_object()) return keys;
      for (const auto& entry : config[name].items()) keys.push_back(entry.key());
      return keys;
    };
    Image image{.volumes = keys_of("Volumes")};
    member("Entrypoint", image.entrypoint);
    member("Cmd", image.command);
    member("Env", image.environment);
    member("User", image.user);
    member("WorkingDir", image.working_directory);
    const nlohmann::json::json_pointer test("/Healthcheck/Test");
    if (config.contains(test) && config[test].is_array()) config[test].get_to(image.health_check);
    for (const std::string& port : keys_of("ExposedPorts")) {
      const auto number = leading_number(port, port.ends_with("/tcp") ? "/tcp" : "").value_or(0);
      if (number > 0 && number <= UINT16_MAX)
        image.ports.push_back(static_cast<std::uint16_t>(number));
    }
    return image;
  } catch (const nlohmann::json::exception&) {
    return fail(ErrorCode::invalid, "its configuration is not valid");
  }
}

Result<ImageUser> user_in(const Image& image, const std::string& name) {
  const std::size_t colon = name.find(':');
  const std::string user = name.empty() ? "0" : name.substr(0, colon);
  std::vector<std::string> account = account_in(image, "/etc/passwd", user);
  if (account.empty()) account = {"", "", user};
  account.resize(7);
  const std::optional<std::uint32_t> id = leading_number(account[2]);
  if (!id) return fail(ErrorCode::invalid, fmt::format("the image has no user \"{}\"", user));
  ImageUser found{*id, leading_number(account[3]).value_or(0),
                  account[5].empty() ? "/" : account[5]};
  if (colon == std::string::npos) return found;
  const std::string group = name.substr(colon + 1);
  const std::vector<std::string> entry = account_in(image, "/etc/group", group);
  const std::optional<std::uint32_t> group_id = leading_number(entry.empty() ? group : entry[2]);
  if (!group_id)
    return fail(ErrorCode::invalid, fmt::format("the image has no group \"{}\"", group));
  found.group = *group_id;
  return found;
}

}  // namespace lockstep::programs
