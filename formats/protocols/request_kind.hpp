#pragma once
// Some APIs have one URL for everything, and name the operation in the body.

#include <string>
#include <string_view>

namespace lockstep::protocols {

/// Equal for bodies that ask for the same operation. In JSON, it is a member such as `method`, a
/// query of GraphQL, or the name of the only member. In a form it is `Action`, and in XML the
/// elements' names. Empty for any other body.
std::string operation_in_body(std::string_view body);

}  // namespace lockstep::protocols
