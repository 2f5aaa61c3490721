#pragma once
// What the result of a run depends on, besides the files of its checkout.

#include <map>
#include <string>

#include "core/scenario.hpp"

namespace lockstep {

using Versions = std::map<std::string, std::string>;

/// Of Lockstep, the servers, the images, and the interpreters that the commands start.
Versions dependency_versions(const Scenario& scenario);

/// "redis-server was 7.0.15 and is 7.2.4"; empty if nothing differs.
std::string changed_versions(const Versions& before, const Versions& now);

}  // namespace lockstep
