#pragma once
// Watches real servers for failures of their own: an abort, a start that keeps failing, and an
// endless storm of messages.

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/record.hpp"
#include "programs/program.hpp"
#include "sim/node.hpp"

namespace lockstep::deployment {

class ServerWatch {
 public:
  explicit ServerWatch(const Record& record) : record_(record) {}

  struct Exit {
    programs::ExitStatus ending;
    std::string text;  // its error message
    bool has_stack_trace = false;
    bool is_restarted = false;
  };
  /// A server has ended by itself.
  void on_exit(sim::Node& server, const Exit& exit);
  /// Returns why the run cannot be finished, if the messages have become too many.
  std::optional<std::string> on_message(sim::Node& from, const sim::Node& to);

  /// Whether a server has just failed or a storm is under way, so that the run must go on.
  bool is_undecided(WorldTime now) const;
  /// Whether nothing more can be learned from the run.
  bool is_hopeless() const { return storm_ || (failure_ && failure_->is_permanent); }
  void complete(ClusterLog& log) const;

 private:
  struct Exchange {
    std::uint64_t in_this_second = 0;
    std::uint64_t in_storm = 0;
    std::int64_t stormy_seconds = 0;
    std::uint64_t in_flood = 0;  // like `in_storm`, but also during faults
  };

  void end_second(WorldTime now);

  const Record& record_;
  std::map<std::string, int> failed_starts_;  // in a row, since the faults ended
  std::map<std::string, WorldTime> last_failures_;
  std::map<std::pair<std::string, std::string>, Exchange> exchanges_;
  std::uint64_t client_messages_ = 0;  // in this second
  WorldTime second_began_{};
  std::optional<ServerFailure> failure_;
  std::optional<MessageStorm> storm_;
};

}  // namespace lockstep::deployment
