#pragma once
// Which recorded requests had an effect when a later one was sent. A visit is one long history, but
// most test runners undo each test, so that the next one starts from the prepared data again.

#include <map>
#include <vector>

#include "core/program_run.hpp"

namespace lockstep::directed {

/// The requests that had an effect at the end of one test, in their order.
struct HistoryPath {
  LoadNumbers loads{};
  std::size_t shared = 0;  // So many of them are in an earlier path too.
};

class RequestHistory {
 public:
  /// Add the requests in their order. `previous` is the latest one that has not been undone, or 0.
  void add(std::size_t load, std::size_t previous);

  bool precedes(std::size_t earlier, std::size_t later) const;
  /// The loads must be the first ones of the recording.
  std::vector<HistoryPath> paths_of(const LoadNumbers& loads) const;

 private:
  LoadNumbers live_;
  std::map<std::size_t, std::size_t> undone_before_;
};

}  // namespace lockstep::directed
