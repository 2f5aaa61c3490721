#include "formats/time/zone_names.hpp"

#include <algorithm>
#include <array>

namespace lockstep {
namespace {

struct Zone {
  std::string_view name;
  int offset_minutes;
};

constexpr auto zones = std::to_array<Zone>({
    {"WET", 0},    {"WEST", 60},  {"CET", 60},   {"CEST", 120},  {"MEZ", 60},    {"MESZ", 120},
    {"EET", 120},  {"EEST", 180}, {"MSK", 180},  {"TRT", 180},   {"SAST", 120},  {"EAT", 180},
    {"CAT", 120},  {"WAT", 60},   {"PKT", 300},  {"NPT", 345},   {"ICT", 420},   {"WIB", 420},
    {"HKT", 480},  {"SGT", 480},  {"AWST", 480}, {"JST", 540},   {"KST", 540},   {"ACST", 570},
    {"ACDT", 630}, {"AEST", 600}, {"AEDT", 660}, {"NZST", 720},  {"NZDT", 780},  {"NST", -210},
    {"NDT", -150}, {"ADT", -180}, {"EST", -300}, {"EDT", -240},  {"CDT", -300},  {"MST", -420},
    {"MDT", -360}, {"PST", -480}, {"PDT", -420}, {"AKST", -540}, {"AKDT", -480}, {"HST", -600},
    {"BRT", -180}, {"ART", -180}, {"CLT", -240}, {"COT", -300},
});

}  // namespace

std::optional<int> zone_offset_minutes(std::string_view name) {
  const auto* found =
      std::find_if(zones.begin(), zones.end(), [&](const Zone& one) { return one.name == name; });
  return found == zones.end() ? std::nullopt : std::optional(found->offset_minutes);
}

bool looks_like_zone(std::string_view name) {
  constexpr auto words = std::to_array<std::string_view>(
      {"POST", "TEST", "HOST", "REST", "LIST", "LAST", "BEST", "COST", "MUST", "JUST", "DIST"});
  const bool is_word = std::find(words.begin(), words.end(), name) != words.end();
  return !is_word && (name.size() == 3 || name.size() == 4) &&
         (name.ends_with("ST") || name.ends_with("DT"));
}

}  // namespace lockstep
