#include "programs/deployment/cluster/server_message.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>

namespace lockstep::deployment {
namespace {

constexpr std::size_t longest_server_message = 4096;
constexpr double longest_lease_seconds = 1e8;  // three years

/// In the order of ServerMessage::Kind.
constexpr std::string_view server_message_keys[] = {"leads", "follows", "grants", "ends"};

/// Returns what is wrong with the other fields, or nothing.
std::string read_fields(const nlohmann::json& object, ServerMessage& message) {
  using Kind = ServerMessage::Kind;
  const std::string counter = message.kind == Kind::leads ? "term" : "token";
  if (const auto at = object.find(counter); at != object.end()) {
    if (!at->is_number_unsigned()) return '"' + counter + "\" must be a non-negative integer";
    message.number = at->get<std::uint64_t>();
  }
  if (const auto at = object.find("for"); at != object.end()) {
    if (!at->is_number() || at->get<double>() < 0) return "\"for\" must be a number of seconds";
    message.lasts =
        Duration(std::llround(std::min(at->get<double>(), longest_lease_seconds) * 1e9));
  }
  if (const auto at = object.find("to");
      at != object.end() && at->is_primitive() && !at->is_null()) {
    message.owner = at->is_string() ? at->get<std::string>() : at->dump();
  }
  const bool needs_owner = message.kind == Kind::grants || message.kind == Kind::ends;
  return needs_owner && message.owner.empty() ? "\"to\" must name the owner" : "";
}

}  // namespace

std::optional<ServerMessage> parse_server_message(const std::string& line) {
  if (!line.starts_with('{') || line.size() > longest_server_message) return std::nullopt;
  for (std::size_t i = 0; i < std::size(server_message_keys); ++i) {
    const std::string_view key = server_message_keys[i];
    if (line.find(key) == std::string::npos) continue;
    const nlohmann::json object = nlohmann::json::parse(line, nullptr, false);
    const auto name = object.find(key);
    if (name == object.end() || !name->is_string()) continue;
    ServerMessage message{.kind = static_cast<ServerMessage::Kind>(i),
                          .name = name->get<std::string>()};
    message.error = read_fields(object, message);
    return message;
  }
  return std::nullopt;
}

}  // namespace lockstep::deployment
