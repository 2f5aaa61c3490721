#pragma once
// Remembers the requests of real programs to the resource. Requests do not say which hold they
// belong to or which read a write is based on, so both are filled in when the run is over.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/record.hpp"
#include "programs/workers/write_basis.hpp"
#include "workloads/resource.hpp"

namespace lockstep::workers {

struct OpenHold {
  std::string lock;
  std::uint64_t section = 0;
  std::uint64_t token = 0;
};

class ResourceLog {
 public:
  struct Sender {
    std::int64_t process = 0;
    std::vector<OpenHold> holds;       // oldest first
    std::weak_ptr<void> connection{};  // expires when the program closes it
    std::uint64_t thread = 0;
  };

  /// Fills in the request's `based_on`, and a provisional `section` that identifies it.
  void add(ResourceRequest& request, std::optional<std::uint64_t> if_match, Sender sender);
  /// The program has received this answer.
  void answer(const ResourceRequest& request, const ResourceAnswer& answer);

  /// Puts the final section and basis into each event of the resource.
  void settle(Record& record);

 private:
  struct Entry {
    Sender sender;
    std::string resource;
    std::uint64_t token = 0;
    ObservedAccess access;
    std::optional<std::size_t> retry_of{};
    std::uint64_t section = 0;
    ResourceEvent* event = nullptr;  // during `settle`; null if the request never arrived
  };
  /// What one process did to one resource.
  struct Stream {
    std::vector<std::size_t> observed;      // entries, in the order that find_stale_writes needs
    std::vector<std::size_t> unanswered;    // entries
    std::optional<std::uint64_t> newest{};  // the newest version that the process has seen
    bool has_read = false;
  };

  void assign_holds();
  void mark_stale_writes(const Stream& stream);
  void mark_blind_writes(const Stream& stream, std::span<const ObservedAccess> accesses);

  std::vector<Entry> entries_;
  std::map<std::pair<std::int64_t, std::string>, Stream> streams_;
};

}  // namespace lockstep::workers
