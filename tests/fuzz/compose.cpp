// Compose files: the YAML, its variables, and the services that are made from it.
#include "programs/deployment/config/compose/compose_merge.hpp"
#include "programs/deployment/config/compose/compose_service.hpp"
#include "programs/deployment/config/compose/compose_yaml.hpp"
#include "programs/deployment/config/toml_fields.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void compose(std::string_view bytes) {
  deployment::VariableScope scope{{{"A", "a"}, {"E", ""}}, true};
  FileResult<nlohmann::json> file = deployment::parse_compose_yaml(std::string(bytes), scope);
  if (!file) return;
  try {
    for (nlohmann::json& service : file->at(0).at("services"))
      deployment::normalize_service(service, "/p");
    nlohmann::json whole;
    for (int times = 0; times < 2; ++times) deployment::merge_compose(whole, file->at(0));
    const deployment::ComposeContext context{
        whole, "p", "/p", [](const auto&, const auto&) { return deployment::Variables(); }};
    for (const auto& entry : whole.at("services").items()) {
      for (const programs::Mount& mount :
           deployment::read_compose_service(entry.key(), context, scope).mounts)
        ensure(mount.target.starts_with('/'), "a mount's target is absolute");
    }
  } catch (const nlohmann::json::exception&) {
    return;  // read_compose_project reports both as errors of the file.
  } catch (const deployment::BadValue&) {
    return;
  }
}

}  // namespace lockstep::fuzz
