#pragma once
// The conditions and updates of one DynamoDB request, or of one part of a transaction.
// https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Expressions.html

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep::protocols {

/// An expression with the real names of its attributes.
struct ExpressionText {
  std::string shape{};  // with "?" for each value
  std::string text{};
};

/// Converts a map of attributes, such as {"id": {"S": "a"}}.
std::vector<Field> item_fields(const nlohmann::json& item, WallTime clock);

/// Adds the request's condition to an access that has its kind, key and values. `member` names the
/// expression. The older parameter `Expected` counts too.
ExpressionText read_item_condition(const nlohmann::json& request, const char* member,
                                   WallTime clock, DataAccess& access);

/// Sets the values and the kind from `UpdateExpression`, or from the older `AttributeUpdates`.
ExpressionText read_item_update(const nlohmann::json& request, WallTime clock, DataAccess& access);

}  // namespace lockstep::protocols
