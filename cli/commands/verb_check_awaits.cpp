// lockstep __check-awaits FILE: a step of a plugin's build (cmake/checked_compile.sh).
#include <fmt/core.h>

#include "cli/verbs.hpp"
#include "formats/history/detect.hpp"
#include "formats/text/cpp_source.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {

Checked<ExitCode> check_awaits(const CheckAwaitsRequest& request, const VerbContext& context) {
  const FileResult<std::string> text = read_file(request.file);
  if (!text) return bad_file(request.file, {}, text.error());
  const auto found = cpp_source::miscompiled_awaits_in_unit(*text);
  for (const cpp_source::MiscompiledAwait& one : found) {
    context.terminal.err << fmt::format("{}:{}: error: {}\n", printable(one.file), one.line,
                                        one.what);
  }
  return found.empty() ? ExitCode::met : ExitCode::violation;
}

}  // namespace lockstep
