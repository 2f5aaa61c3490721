#pragma once
// The colour of each client in a picture, and its name in that colour.

#include <string>
#include <string_view>

#include "reports/html/picture/witnesses.hpp"

namespace lockstep::reports {

/// "c0" to "c3" by the client's number, so that each has its colour in every picture, and "c9" for
/// all who have no lane: classes of picture.css.
std::string colour_of(const Witnesses& witnesses, std::int64_t process);

/// Text as HTML, with the names of those clients in their colours.
std::string with_names(const Record& record, const Witnesses& witnesses, std::string_view text);

}  // namespace lockstep::reports
