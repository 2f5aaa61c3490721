#include "reports/text/violation_words.hpp"

#include <algorithm>

namespace lockstep::reports {
namespace {

struct Row {
  std::string_view property;
  std::string_view words;
};
constexpr Row rows[] = {
    {"belief-exclusion", "two clients believe that they have the lock"},
    {"loss-detection", "a client does not learn that its lock is gone"},
    {"needless-loss", "a client gives up a lock that it still has"},
    {"recovery", "nobody has the lock for a while after its holder died"},
    {"service-exclusion", "the service grants the lock twice"},
    {"token-order", "a newer holder gets an older token"},
    {"linearizable", "the service contradicts itself"},
    {"release-rights", "somebody releases what is not its own"},
    {"leader-per-term", "two lead in one term"},
    {"deposed-leader", "a deposed leader is still listened to"},
    {"effect-exclusion", "two work on the data at once"},
    {"fenced-safety", "the data refuses a rightful holder, or takes an old token"},
    {"no-lost-update", "an update is lost"},
    {"job-once", "a job is not done just once"},
    {"no-overselling", "more is sold than there was"},
    {"money-conserved", "the money no longer adds up"},
    {"permits-conserved", "the permits no longer add up"},
    {"no-torn-read", "a reader sees half of a change"},
    {"deadlock-freedom", "nobody gets the lock any more"},
    {"no-wait-cycle", "clients wait for each other for ever"},
    {"no-livelock", "clients take locks and drop them again, and nobody gets all"},
    {"bounded-wait", "who asked first is overtaken"},
    {"no-starved-writer", "readers keep a writer waiting"},
};

}  // namespace

std::string describe_violation(std::string_view property) {
  const auto row = std::ranges::find(rows, property, &Row::property);
  return row != std::end(rows) ? std::string(row->words) : std::string(property) + " is violated";
}

std::string first_sentence(const std::string& text) {
  std::string sentence = text.substr(0, text.find(". "));
  if (sentence.ends_with('.')) sentence.pop_back();
  return sentence;
}

std::string capitalised(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z')
    text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

}  // namespace lockstep::reports
