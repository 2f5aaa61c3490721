#include "cli/support/workflow_filter.hpp"

namespace lockstep {

std::streambuf* WorkflowFilter::bypass(std::ostream& stream) {
  const auto* filter = dynamic_cast<WorkflowFilter*>(stream.rdbuf());
  return filter == nullptr ? stream.rdbuf() : filter->target_;
}

WorkflowFilter::int_type WorkflowFilter::overflow(int_type character) {
  if (character == traits_type::eof()) return traits_type::not_eof(character);
  const char c = traits_type::to_char_type(character);
  if (after_leading_colon_ && c == ':') target_->sputc(' ');
  after_leading_colon_ = at_line_start_ && c == ':';
  at_line_start_ = c == '\n' || c == '\r' || (at_line_start_ && (c == ' ' || c == '\t'));
  return target_->sputc(c);
}

}  // namespace lockstep
