#pragma once

#include <string_view>

namespace lockstep::programs::calls {

/// Where each Java machine keeps counters for jps and jstat. It does without them when it can't
/// write there, as with -XX:+PerfDisableSharedMem.
bool is_for_monitors(std::string_view path);

}  // namespace lockstep::programs::calls
