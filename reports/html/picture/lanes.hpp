#pragma once
// The lanes of a picture: one for each witness, with what it shows before and after each moment,
// and the arrows between them.

#include <string>
#include <string_view>
#include <vector>

#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

class Lanes {
 public:
  /// The first client stands before the locks, all others after them, the data last. Both must
  /// outlive it.
  Lanes(const Outcome& outcome, const Scene& scene);

  std::size_t count() const { return count_; }
  /// HTML, for a grid of that many columns.
  std::string heads() const;
  std::string beside(std::size_t moment) const;

 private:
  /// One stripe of a lane within half a row. Above each other, two of one beginning are one ribbon.
  struct Ribbon {
    std::string kind{};    // classes of picture.css
    std::string colour{};  // the holder's color class; empty if the ribbon shows no holder
    WorldTime since{};
    std::string label{};
  };
  using Half = std::vector<Ribbon>;
  struct Blow {
    std::size_t lane = 0;  // 0: none is drawn
    std::string_view word{};
  };

  std::size_t lane_of(std::int64_t process) const;
  Half of_client(std::int64_t client, Instant when) const;
  Half of_client(std::int64_t client, Instant before, Instant after) const;
  Half of_lock(const std::string& lock, Instant when) const;
  Half of_lock(const Moment& moment, const std::string& lock, Instant before, Instant after) const;
  std::string_view how_it_ended(const Moment& moment) const;
  bool another_begins(std::int64_t client, Instant before, Instant after) const;
  static std::string lane(std::size_t column, const Half& was, const Half& is, const Half& next);

  Blow blow(const Moment& moment) const;
  std::string arrows(std::size_t index) const;
  bool is_granted(std::size_t index) const;
  std::string value(const Moment& moment, const ResourceEvent* write) const;
  const ResourceEvent* write_of(const Moment& moment) const;
  bool reads(const Moment& moment) const;
  bool does_harm(const ResourceEvent& write) const;

  const Outcome& outcome_;
  const Record& record_;
  const Scene& scene_;
  const Witnesses& witnesses_;
  std::size_t locks_from_ = 1;
  std::size_t data_at_ = 1;
  std::size_t count_ = 0;
  bool waits_matter_ = false;  // somebody is told to wait
};

}  // namespace lockstep::reports
