#pragma once
// A command in a report must load the plugins that the report was made with.

#include <string>

namespace lockstep {

/// Such as " --plugin /app/libmine.so". The paths are absolute, because these commands run in the
/// report's directory. It is set once, before any report is written.
inline std::string& plugin_flags() {
  static std::string flags;
  return flags;
}

}  // namespace lockstep
