#pragma once
// Finds the values in the path, the query, the headers and the body of a recorded request.

#include <cstdint>
#include <string>
#include <vector>

#include "programs/deployment/recorded/recorded_request.hpp"

namespace lockstep::deployment {

struct RequestValue {
  enum class Part : std::uint8_t { path, query, header, body };
  enum class Encoding : std::uint8_t { none, percent, json, sql };

  Part part{};
  std::size_t header = 0;  // an index
  std::size_t offset = 0;  // in the target, the header's value or the body
  std::size_t length = 0;
  std::string name{};   // of its field, or the segment before it
  std::string value{};  // decoded
  Encoding encoding{};
  bool is_bare = false;   // It is a number without quotes.
  bool is_piece = false;  // of the value before it, as an ID in a URL is

  bool has_placeholder() const;
};

/// What a browser says about itself has no value of the application.
bool describes_client(const std::string& header);
std::string decoded(std::string_view raw, RequestValue::Encoding encoding, RequestValue::Part part);

/// Each value comes before its pieces.
std::vector<RequestValue> values_of(const RecordedRequest& request);

struct ValueChange {
  RequestValue place;
  std::string text;  // a placeholder, or a value that is not yet encoded
};

/// The changes must not overlap.
void change_values(RecordedRequest& request, std::vector<ValueChange> changes);
bool overlaps(const RequestValue& value, const std::vector<ValueChange>& changes);

/// Whether the value could be the name of a function, such as tasks.create.
bool is_identifier(std::string_view value);
/// Whether the value is unlikely to occur twice by chance.
bool is_distinctive(std::string_view value);

}  // namespace lockstep::deployment
