// What is JSON stays the same, and what is none may become so.
#include "formats/syntax/lenient_json.hpp"

#include <nlohmann/json.hpp>

#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void lenient_json(std::string_view bytes) {
  const std::string mended = lockstep::lenient_json(bytes);
  const auto before = nlohmann::json::parse(bytes, nullptr, false);
  if (before.is_discarded()) return;
  ensure(nlohmann::json::parse(mended, nullptr, false) == before, "JSON stays what it was");
}

}  // namespace lockstep::fuzz
