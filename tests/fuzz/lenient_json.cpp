// The JSON repair must not change the meaning of valid JSON.
#include "formats/syntax/lenient_json.hpp"

#include <nlohmann/json.hpp>

#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void lenient_json(std::string_view bytes) {
  const std::string repaired = lockstep::lenient_json(bytes);
  const auto before = nlohmann::json::parse(bytes, nullptr, false);
  if (before.is_discarded()) return;
  ensure(nlohmann::json::parse(repaired, nullptr, false) == before, "valid JSON is unchanged");
}

}  // namespace lockstep::fuzz
