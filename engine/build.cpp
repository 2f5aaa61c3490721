#include "engine/build.hpp"

#include <fmt/core.h>

#include "sources_digest.hpp"
#include "testing_digest.hpp"

namespace lockstep {

std::string build_identity() {
  return fmt::format("{}+{}", build_version(), LOCKSTEP_SOURCES_DIGEST);
}

std::string testing_identity() {
  return fmt::format("{}+{}", build_identity(), LOCKSTEP_TESTING_DIGEST);
}

}  // namespace lockstep
