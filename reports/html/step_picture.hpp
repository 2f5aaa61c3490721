#pragma once
// Draws steps as the lessons' pictures do: a lane for each client and server, holds as ribbons,
// requests as arrows, and a numbered sentence for each row. It needs no run, so it also serves the
// merged results of shards.

#include <string>
#include <string_view>
#include <vector>

#include "findings/diagnosis/diagnosis.hpp"
#include "reports/html/template.hpp"

namespace lockstep::reports {

class StepPicture {
 public:
  /// `shown` has a flag for each of the diagnosis's steps. The diagnosis must outlive the picture.
  StepPicture(const Diagnosis& diagnosis, std::vector<bool> shown);

  /// A brief picture shortens long requests, and leaves out connections and callers.
  std::string html(bool is_brief) const;
  std::string named(std::string_view text) const;

 private:
  /// What a lane shows between two rows.
  enum class Hold : std::uint8_t { none, valid, lost };
  using Holds = std::vector<Hold>;

  std::size_t lane_named(const std::string& name) const;
  std::string color_of(const std::string& actor) const;
  void follow_holds(const StoryStep& step, Holds& holds) const;
  std::vector<TemplateData> ribbons(const Holds& before, const Holds& after) const;
  TemplateData row(const StoryStep& step, bool is_brief) const;

  const Diagnosis& diagnosis_;
  std::vector<bool> shown_;
  std::vector<std::string> actors_;  // of all steps, so that each keeps its color
  std::vector<std::string> lanes_;   // the first actor, the servers, and the other actors
  std::string lock_;                 // whose holds are drawn
};

}  // namespace lockstep::reports
