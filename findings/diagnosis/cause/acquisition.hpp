#pragma once
// The datagrams with which a client acquired a lock: its request, and the replies until its hold.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/datagram_log.hpp"
#include "core/record.hpp"

namespace lockstep {

struct Acquisition {
  const Belief* hold = nullptr;
  std::string client;
  const SentDatagram* request = nullptr;  // its first sending; the client may have repeated it
  std::set<std::string> asked{};
  /// The replies that have the kind of the deciding one, in the order of their arrival.
  std::vector<Arrival> consents{};

  /// The nodes behind those consents that were sent after the request.
  std::set<std::string> voters() const;
  /// The first such consent of this node, or null.
  const Arrival* consent_of(const std::string& node) const;
};

/// Returns nothing unless the hold began right after a datagram had arrived.
std::optional<Acquisition> acquisition_of(const Record& record, const Belief& hold);

/// The round whose replies made the client send its last request, if the protocol has two phases.
std::optional<Acquisition> phase_before(const Record& record, const Acquisition& last);

}  // namespace lockstep
