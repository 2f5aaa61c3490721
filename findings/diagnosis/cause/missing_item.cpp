// Follows an item that an invariant has missed through the request and the jobs that had it.
#include <algorithm>
#include <cctype>

#include "findings/diagnosis/cause/cause.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_followed_units = 3;

bool has_word(std::string_view text, const std::string& word) {
  const auto is_in_word = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = text.find(word); at != std::string_view::npos;
       at = text.find(word, at + 1)) {
    if (!is_in_word(at - 1) && !is_in_word(at + word.size())) return true;
  }
  return false;
}

bool has_item(const Datum& datum, const std::string& item) {
  return has_word(datum.bytes, item) ||
         std::ranges::any_of(datum.items, [&](const Datum& one) { return has_item(one, item); });
}

/// Only values count, because a small number also occurs as a timeout, a limit or a length.
bool carries(const Event& event, const std::string& item) {
  const auto has_it = [&](const Datum& datum) { return has_item(datum, item); };
  if (event.protocol == Protocol::http)
    return has_word(event.statement, item) || std::ranges::any_of(event.parameters, has_it);
  const bool is_sent = std::ranges::any_of(event.accesses, [&](const DataAccess& access) {
    return has_word(access.object, item) ||
           std::ranges::any_of(access.where, has_it, &Field::value) ||
           std::ranges::any_of(access.values, has_it, &Field::value);
  });
  const bool returns_data = std::ranges::any_of(event.accesses, [](const DataAccess& access) {
    return !access.writes() || access.kind == DataAccess::Kind::take;
  });
  return is_sent || (returns_data && std::ranges::any_of(event.result.rows, [&](const auto& row) {
                       return std::ranges::any_of(row, has_it);
                     }));
}

}  // namespace

Cause trail_of_missing_item(const FailedRun& run) {
  const std::vector<InvariantResult>& results = run.record().application.invariants;
  const auto broken = std::ranges::find(results, Status::violated, &InvariantResult::status);
  if (broken == results.end() || broken->missing.empty()) return {};
  const std::string& item = broken->missing;
  Cause trail{.facts = {{"item", shortened(item, 40)}}};
  const Event* last = nullptr;
  for (const Unit& unit : run.units) {
    const bool is_its_request = unit.request != nullptr && carries(*unit.request, item);
    const auto has_it = [&](const Event* event) { return carries(*event, item); };
    // The requests for other items may have the same number in another place.
    const bool counts =
        unit.request != nullptr ? is_its_request : std::ranges::any_of(unit.events, has_it);
    if (!counts) continue;
    if (trail.units.size() == most_followed_units) trail.units.pop_back();
    trail.units.push_back(&unit);
  }
  for (const Unit* unit : trail.units) {
    for (const Event* event : unit->events) {
      if (!carries(*event, item)) continue;
      trail.marks[event];
      if (last == nullptr || time_of(*event) >= time_of(*last)) last = event;
    }
  }
  if (last != nullptr) trail.marks[last] = "last seen";
  return trail;
}

}  // namespace lockstep
