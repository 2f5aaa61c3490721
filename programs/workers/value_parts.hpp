#pragma once
// The forms in which a program may repeat a value that it was sent: as a whole, in parts, or
// encoded. The value may be a document of any format, so only its punctuation divides it.

#include <string>
#include <string_view>
#include <vector>

namespace lockstep::workers {

/// A count, an amount or an ID, with at most three digits before its point and two after it.
bool is_small_number(std::string_view text);
/// Whether a program could use the text as a name: "title", "Title", "TITLE" or "created_at".
bool is_plain_word(std::string_view text);
/// What the token encodes, if it is the Base64 of a text. Otherwise the result is empty.
std::string text_in_base64(std::string_view token);

/// The parts that a program may take out of the value, which must have no escapes.
std::vector<std::string> parts_of_value(std::string_view value);
/// The part in lower and upper case, in hexadecimal digits, and within any Base64 text.
std::vector<std::string> encodings_of(const std::string& part);

}  // namespace lockstep::workers
