#pragma once
// GitHub Actions executes any output line that starts with "::", even an indented one. Names of
// files and locks, and quoted log lines, can start that way.

#include <ostream>
#include <streambuf>

namespace lockstep {

/// Passes text on to `target`, but turns "::" at the start of a line into ": :".
class WorkflowFilter final : public std::streambuf {
 public:
  explicit WorkflowFilter(std::streambuf* target) : target_(target) {}

  /// The buffer to which `stream` finally writes, for Lockstep's own annotations.
  static std::streambuf* bypass(std::ostream& stream);

 protected:
  int_type overflow(int_type character) override;
  int sync() override { return target_->pubsync(); }

 private:
  std::streambuf* target_;
  bool at_line_start_ = true;
  bool after_leading_colon_ = false;
};

}  // namespace lockstep
