#include "cli/build.hpp"

#include <fmt/core.h>

#include "sources_digest.hpp"

namespace lockstep {

std::string build_identity() {
  return fmt::format("{}+{}", build_version(), LOCKSTEP_SOURCES_DIGEST);
}

}  // namespace lockstep
