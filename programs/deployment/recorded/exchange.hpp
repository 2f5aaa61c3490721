#pragma once
// A request with its response, as a HAR file or a run of a team's tests has it.

#include <cstdint>
#include <string>
#include <vector>

#include "core/recorded_request.hpp"
#include "formats/protocols/http_message.hpp"

namespace lockstep::deployment {

/// For a statement to a store, the request's headers are its columns with their values. The
/// response has the rows as JSON arrays, and the headers "table" and "columns".
struct Exchange {
  std::string group{};
  protocols::WholeHttpMessage request{};
  protocols::WholeHttpMessage response{};
  std::size_t position = 0;  // in the recording, from 1
  /// The position of the first exchange that came after the tests had undone this one.
  std::size_t undone_at = SIZE_MAX;
  bool is_query = false;      // a statement that changes nothing
  bool drops_tables = false;  // It undoes all earlier exchanges.
  std::string prelude{};      // SQL that must come before the statement, and gets no links

  bool is_statement() const {
    return request.method == sql_method || request.method == redis_method;
  }
};

using Exchanges = std::vector<Exchange>;

}  // namespace lockstep::deployment
