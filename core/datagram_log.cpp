#include "core/datagram_log.hpp"

#include "core/sorting.hpp"

namespace lockstep {

std::vector<Arrival> arrivals_in(const DatagramLog& log) {
  std::vector<Arrival> arrivals;
  for (const SentDatagram& one : log.sent) {
    if (one.transit) arrivals.push_back({one.at + *one.transit, &one});
    if (one.transit_of_copy) arrivals.push_back({one.at + *one.transit_of_copy, &one});
  }
  sort_stably_by(arrivals, &Arrival::at);
  return arrivals;
}

}  // namespace lockstep
