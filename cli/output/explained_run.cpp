#include "cli/output/explained_run.hpp"

namespace lockstep {

reports::TextOptions text_options(const VerbContext& context, bool verbose) {
  const reports::Detail detail = verbose                  ? reports::Detail::full
                                 : context.terminal.quiet ? reports::Detail::headline
                                                          : reports::Detail::brief;
  return {.colour = context.terminal.colours_on_out(), .detail = detail};
}

std::string path_in(const std::string& directory, const std::string& file) {
  return directory + (directory.ends_with('/') ? "" : "/") + file;
}

}  // namespace lockstep
