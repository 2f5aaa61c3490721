#include "core/datagram_log.hpp"

#include <algorithm>

#include "core/record.hpp"
#include "core/sorting.hpp"

namespace lockstep {

bool has_datagrams(const Record& record) {
  return record.datagrams && !record.datagrams->sent.empty();
}

bool was_streamed(const Record& record, const std::string& from, const std::string& to,
                  WorldTime at) {
  if (!record.datagrams) return false;
  return std::ranges::any_of(
      std::ranges::equal_range(record.datagrams->streamed, at, {}, &SentDatagram::at),
      [&](const SentDatagram& one) { return one.from == from && one.to == to; });
}

std::vector<Arrival> arrivals_in(const std::vector<SentDatagram>& messages) {
  std::vector<Arrival> arrivals;
  for (const SentDatagram& one : messages) {
    if (one.transit) arrivals.push_back({one.at + *one.transit, &one});
    if (one.transit_of_copy) arrivals.push_back({one.at + *one.transit_of_copy, &one});
  }
  sort_stably_by(arrivals, &Arrival::at);
  return arrivals;
}

}  // namespace lockstep
