#include "programs/deployment/services/server_version.hpp"

#include <fmt/core.h>

#include <cctype>
#include <filesystem>
#include <sstream>

#include "programs/deployment/services/service_kinds.hpp"
#include "programs/images/host_tool.hpp"

namespace lockstep::deployment {

std::string server_version(const std::string& program) {
  constexpr std::uint64_t most_output = 4096;
  std::istringstream words(
      programs::run_host_tool({program, "--version"}, most_output).value_or(""));
  for (std::string word; words >> word;) {
    word.erase(0, word.find_first_not_of("v="));
    if (!word.empty() && std::isdigit(static_cast<unsigned char>(word.front())) != 0) return word;
  }
  return "unknown";
}

std::string describe_server(const NodeGroup& service) {
  if (service.kind == nullptr || service.image || service.kind->protocol.empty()) return {};
  const ServiceKind& product = product_behind(*service.kind);
  const std::filesystem::path path =
      find_service_program(*service.kind, service.kind->programs.front());
  return fmt::format("{} runs {} {} from {}{}{}", service.name, product.programs.front(),
                     server_version(path), path.parent_path().string(),
                     service.stands_in_for.empty() ? "" : ", which stands in for ",
                     service.stands_in_for);
}

}  // namespace lockstep::deployment
