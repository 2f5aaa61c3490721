#pragma once
// Describes how a list has changed, including its order, without listing the part that stayed.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::deployment {

struct ListChange {
  std::string_view element;
  std::int64_t position = 0;  // from 0, in the list that has the element
  std::int64_t count = 0;     // -1 for the earlier list, and 1 for the later one
};

/// For one earlier list, different later lists have different changes. If elements are only pushed
/// at one end and popped at either, the changes are just those elements.
std::vector<ListChange> list_changes(std::span<const std::string> before,
                                     std::span<const std::string> after);

}  // namespace lockstep::deployment
