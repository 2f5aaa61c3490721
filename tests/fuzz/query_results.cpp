// Answers of stores of logs: each entry has a place in the answer.
#include "formats/logs/records/query_results.hpp"

#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void query_results(std::string_view bytes) {
  read_store_answer(bytes, [&](const LogRecord& entry, std::string_view /*fields*/) {
    ensure(entry.at.byte <= bytes.size(), "an entry stands in its file");
  });
}

}  // namespace lockstep::fuzz
