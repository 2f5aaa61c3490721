#pragma once
// Collects the errors of a run's programs, and decides whether the run can still be trusted.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::workers {

class FailureLog {
 public:
  /// A client's program starts.
  void started(const std::string& node, WorldTime at);
  /// It printed a protocol message, used the resource, or finished successfully.
  void made_progress(const std::string& node, WorldTime at);
  /// A client or server ended with an error, although no fault had killed it.
  void failed(ProgramError error);
  /// Whether the client failed for a missing dependency before it made any progress. A restart
  /// cannot fix that, so the error is fatal.
  bool lacks_dependency(const std::string& node) const;

  /// A server of a cluster ended with an error after a fault, and was restarted. That is never
  /// fatal, because the other servers may go on.
  void restarted(ProgramError error);

  /// Each distinct error once, in the order of their first occurrence. At most one is fatal: that
  /// of a server, or else that of a client which never got going again. If `nothing_happened`, any
  /// error is fatal, because it is the likely reason.
  std::vector<ProgramError> errors(const Record& record, WorldTime now,
                                   bool nothing_happened) const;

 private:
  struct FailedStart {
    WorldTime started{};
    WorldTime failed{};
    std::size_t error = 0;
  };
  struct Client {
    WorldTime started{};
    std::optional<WorldTime> last_progress{};
    std::vector<FailedStart> failed_starts{};  // since its last progress
    bool lacks_dependency = false;
  };

  static bool is_in_crash_loop(const Client& client, const Record& record, WorldTime now);

  std::vector<ProgramError> errors_;
  std::vector<ProgramError> restarts_;
  std::map<std::string, Client> clients_;
};

}  // namespace lockstep::workers
