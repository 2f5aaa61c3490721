#pragma once
// Finds all pieces of a request that are not known to be harmless. It relies on values_of only to
// keep the pieces small: whatever that leaves between two values must be mere structure.

#include <string>
#include <string_view>
#include <vector>

#include "programs/deployment/recorded/request_values.hpp"

namespace lockstep::deployment {

/// In their order within each text. They do not overlap, and have no placeholders.
std::vector<RequestValue> entered_pieces_of(const RecordedRequest& request);

/// Whether the text looks like "title" or "items[0][id]", and not like an address or a token.
bool is_field_name(std::string_view text);

/// The target, the header or the body that has the piece.
auto& text_with(auto& request, const RequestValue& piece) {
  return piece.part == RequestValue::Part::body     ? request.body
         : piece.part == RequestValue::Part::header ? request.headers[piece.header].second
                                                    : request.target;
}

}  // namespace lockstep::deployment
