// Query results from log stores: the position of each entry is inside the input.
#include "formats/logs/records/query_results.hpp"

#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void query_results(std::string_view bytes) {
  read_query_results(bytes, [&](const LogRecord& entry, std::string_view /*fields*/) {
    ensure(entry.at.byte <= bytes.size(), "an entry is inside its file");
  });
}

}  // namespace lockstep::fuzz
