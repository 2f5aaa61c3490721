#include "reports/text/violation_words.hpp"

#include "findings/diagnosis/property_words.hpp"

namespace lockstep::reports {

std::string describe_violation(std::string_view property) {
  return violation_text(property, Tense::present);
}

std::string capitalised(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z')
    text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

}  // namespace lockstep::reports
