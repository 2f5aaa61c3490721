#pragma once
// Draws the lanes of a picture: each participant's state before and after each moment, and the
// arrows between the lanes.

#include <string>
#include <string_view>
#include <vector>

#include "reports/html/picture/moments.hpp"
#include "reports/html/picture/server_grants.hpp"

namespace lockstep::reports {

class Lanes {
 public:
  /// The lane order is: first client, locks or servers, other clients, resource. `outcome` and
  /// `scene` must outlive this object.
  Lanes(const Outcome& outcome, const Scene& scene);

  std::size_t count() const { return count_; }
  /// These return the HTML of the header row and of one moment's row, for a grid of count()
  /// columns.
  std::string header_html() const;
  std::string row_html(std::size_t moment) const;

 private:
  /// One stripe of a lane in half a row. Stripes in consecutive halves with the same color and
  /// start time are drawn as one continuous ribbon.
  struct Ribbon {
    std::string kind{};   // classes of picture.css
    std::string color{};  // the holder's color class; empty if the ribbon shows no holder
    WorldTime since{};
    std::string label{};
  };
  using Half = std::vector<Ribbon>;
  struct FaultMarker {
    std::size_t lane = 0;  // 0 if no marker is drawn
    std::string_view word{};
  };

  std::size_t lane_of(std::int64_t process) const;
  std::size_t lane_of_node(const std::string& node, const std::string& lock = {}) const;
  Half client_ribbons(std::int64_t client, Instant when) const;
  Half client_ribbons(std::int64_t client, Instant before, Instant after) const;
  /// `name` is an element of `service_lanes_`.
  ServerView service_at(const std::string& name, Instant when) const;
  Half service_ribbons(const std::string& name, Instant when) const;
  Half service_ribbons(const Moment& moment, const std::string& name, Instant before,
                       Instant after) const;
  std::string_view end_label(const Moment& moment) const;
  bool another_acquires(std::int64_t client, Instant before, Instant after) const;
  static std::string lane(std::size_t column, const Half& was, const Half& is, const Half& next);

  FaultMarker fault_marker(const Moment& moment) const;
  std::string arrows(std::size_t index) const;
  std::string message_arrows(const MessageRow& row) const;
  bool is_granted(std::size_t index) const;
  std::string value(const Moment& moment, const ResourceEvent* write) const;
  const ResourceEvent* write_of(const Moment& moment) const;
  bool reads(const Moment& moment) const;
  bool damages_data(const ResourceEvent& write) const;

  const Outcome& outcome_;
  const Record& record_;
  const Scene& scene_;
  const Participants& participants_;
  const std::vector<std::string>& service_lanes_;  // the names of the servers, or else of the locks
  std::size_t first_lock_lane_ = 1;
  std::size_t data_lane_ = 1;
  std::size_t count_ = 0;
  bool shows_waits_ = false;  // a moment shows a client waiting for a lock
};

}  // namespace lockstep::reports
