#pragma once
// What a Dockerfile says about the image that it builds, as far as that can be known without
// building.

#include <string>

#include "programs/deployment/config/compose/compose_project.hpp"

namespace lockstep::deployment {

struct DockerfileFacts {
  std::string base{};     // the image that the stage starts from
  std::string command{};  // its ENTRYPOINT and CMD, as a shell takes them
  std::uint16_t port = 0;
};

/// `target` names a stage, and by default it is the last one.
DockerfileFacts parse_dockerfile(const std::string& text, const std::string& target = {});
/// All members are empty if the service is not built, or its file cannot be read.
DockerfileFacts dockerfile_of(const ComposeService& service);

/// The data store that the service's image contains; null if there is none.
const ServiceKind* kind_of(const ComposeService& service);

}  // namespace lockstep::deployment
