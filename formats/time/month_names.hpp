#pragma once
// The names of months, as logs and spreadsheets of many countries write them.

#include <optional>
#include <string_view>

namespace lockstep {

/// 12 for "Dec", "Dezember", "déc" and "декабря", in whatever case. Nothing for other words.
std::optional<int> month_named(std::string_view name);

}  // namespace lockstep
