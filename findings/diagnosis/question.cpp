#include "findings/diagnosis/question.hpp"

#include "checker/property.hpp"

namespace lockstep {

Question question_of(std::string_view property) {
  const Property* known = find_property(property);
  return known == nullptr ? Question::other : known->question;
}

}  // namespace lockstep
