#include "findings/diagnosis/property_words.hpp"

#include <algorithm>

namespace lockstep {
namespace {

struct PropertyWords {
  std::string_view property;
  std::string_view present;
  std::string_view past;
};
constexpr PropertyWords property_words[] = {
    {"belief-exclusion", "two clients think they hold the lock",
     "two clients thought they held the lock"},
    {"loss-detection", "a client does not detect that it has lost the lock",
     "a client did not detect that it had lost the lock"},
    {"needless-loss", "a client loses its lock needlessly", "a client lost its lock needlessly"},
    {"recovery", "the lock is unavailable after its holder crashes",
     "the lock was unavailable after its holder crashed"},
    {"service-exclusion", "the service grants the lock twice",
     "the service granted the lock twice"},
    {"token-order", "a newer holder gets no higher fencing token",
     "a newer holder got no higher fencing token"},
    {"linearizable", "the service's replies contradict each other",
     "the service's replies contradicted each other"},
    {"release-rights", "a client releases or changes a lock that it does not own",
     "a client released or changed a lock that it did not own"},
    {"leader-per-term", "one term has two leaders", "one term had two leaders"},
    {"deposed-leader", "a former leader's write is accepted",
     "a former leader's write was accepted"},
    {"effect-exclusion", "critical sections overlap", "critical sections overlapped"},
    {"fenced-safety", "fencing rejects the holder or accepts an old token",
     "fencing rejected the holder or accepted an old token"},
    {"no-lost-update", "an update is lost", "updates lost"},
    {"job-once", "a job does not run exactly once", "a job did not run exactly once"},
    {"no-overselling", "stock is oversold", "stock was oversold"},
    {"money-conserved", "the account balances do not add up",
     "the account balances did not add up"},
    {"permits-conserved", "the number of permits changes", "the number of permits changed"},
    {"no-torn-read", "a reader sees a partial update", "a reader saw a partial update"},
    {"deadlock-freedom", "the lock is stuck", "the lock was stuck"},
    {"no-left-lock", "a lock stays taken while nobody holds it",
     "the lock stayed taken while nobody held it"},
    {"no-wait-cycle", "clients wait for each other", "clients waited for each other"},
    {"no-livelock", "clients keep retrying without progress",
     "clients kept retrying without progress"},
    {"bounded-wait", "the lock is granted out of order", "the lock was granted out of order"},
    {"no-starved-writer", "readers keep a writer waiting", "readers kept a writer waiting"},
    {"invariants", "an invariant fails", "an invariant failed"},
    {"serializable", "the data matches no serial order", "the data matched no serial order"},
    {"replicas-recover", "a replica does not recover", "a replica did not recover"},
    {"single-leader", "two servers lead the cluster", "two servers led the cluster"},
    {"no-database-deadlock", "a request fails with a database deadlock",
     "a request failed with a database deadlock"},
    {"servers-survive", "a server aborts or cannot restart",
     "a server aborted or could not restart"},
    {"no-message-storm", "servers exchange messages without end",
     "servers exchanged messages without end"},
    {"program-error", "the program exits with an error", "the program exited with an error"},
};

}  // namespace

std::string violation_text(std::string_view property, Tense tense) {
  const auto* const row = std::ranges::find(property_words, property, &PropertyWords::property);
  if (row == std::end(property_words)) return std::string(property) + " is violated";
  return std::string(tense == Tense::past ? row->past : row->present);
}

}  // namespace lockstep
