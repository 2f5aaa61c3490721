#pragma once
// The values of SQL expressions, as far as the client's message determines them. A parameter and a
// literal give the same result, and casts are ignored.

#include <optional>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "formats/protocols/sql_tree.hpp"

namespace lockstep::protocols {

/// The expression inside any casts.
const SqlNode& without_casts(const SqlNode& expression);
/// Empty unless the expression is a column.
std::string column_name(const SqlNode& expression);
bool mentions_column(const SqlNode& expression, const std::string& column);

class SqlExpressions {
 public:
  /// now() has the value of `clock`.
  SqlExpressions(const std::vector<Datum>& parameters, WallTime clock)
      : parameters_(parameters), clock_(clock) {}

  /// The value of a literal or a parameter, or of a concatenation of them.
  std::optional<Datum> constant(const SqlNode& expression) const;
  /// Equal for expressions that differ only in case, spaces, casts and the use of parameters.
  std::string canonical(const SqlNode& expression) const;
  /// A timestamp, or a Unix time in seconds or smaller units, within a year of the clock.
  std::optional<WallTime> time(const SqlNode& expression) const;
  /// The column and the time, if the comparison can be rearranged to "column < time".
  std::optional<Field> earlier_than(const SqlNode& comparison) const;

 private:
  /// factor * column + offset. Times and intervals are in seconds.
  struct Linear {
    double offset = 0;
    double factor = 0;
    std::string column{};
  };

  std::optional<Linear> linear(const SqlNode& expression) const;
  std::optional<Linear> linear_cast(const SqlNode& cast) const;
  std::optional<Linear> linear_call(const SqlNode& call) const;
  static std::optional<Linear> combine(std::optional<Linear> left, std::string_view sign,
                                       std::optional<Linear> right);
  std::optional<WallTime> near_clock(double number) const;
  double now() const;

  const std::vector<Datum>& parameters_;
  WallTime clock_;
};

}  // namespace lockstep::protocols
