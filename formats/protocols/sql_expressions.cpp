// https://www.postgresql.org/docs/current/functions-datetime.html
// https://dev.mysql.com/doc/refman/8.0/en/date-and-time-functions.html
#include "formats/protocols/sql_expressions.hpp"

#include <cmath>

#include "formats/protocols/values.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep::protocols {
namespace {

constexpr double seconds_per_day = 86'400;

/// The units of interval literals, of make_interval and of TIMESTAMPADD.
std::optional<double> seconds_in_unit(std::string unit) {
  if (unit == "ms" || unit == "s") return unit == "ms" ? 1e-3 : 1;
  if (unit.ends_with('s')) unit.pop_back();
  if (unit == "microsecond") return 1e-6;
  if (unit == "millisecond" || unit == "msec") return 1e-3;
  if (unit == "second" || unit == "sec" || unit.empty()) return 1;
  if (unit == "minute" || unit == "min" || unit == "m") return 60;
  if (unit == "hour" || unit == "h") return 3600;
  if (unit == "day" || unit == "d") return seconds_per_day;
  if (unit == "week") return 7 * seconds_per_day;
  if (unit == "month" || unit == "mon") return 30 * seconds_per_day;
  if (unit == "year") return 365.25 * seconds_per_day;
  return std::nullopt;
}

/// Reads "30", "30s", "0 days 1.5 seconds" and "00:00:30".
std::optional<double> seconds_in_interval(std::string_view text) {
  const auto take = [&text](std::string_view characters) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    const std::string_view part = text.substr(0, text.find_first_not_of(characters));
    text.remove_prefix(part.size());
    return part;
  };
  double seconds = 0;
  double sign = 1;
  double clock_unit = 3600;  // of the next part of hh:mm:ss
  do {
    // The sign of hh:mm:ss applies to all three parts.
    const bool has_minus = take("+-") == "-";
    if (clock_unit == 3600) sign = has_minus ? -1 : 1;
    const std::optional<double> count = parse_number<double>(take("0123456789."));
    const std::string unit(take("abcdefghijklmnopqrstuvwxyz"));
    const bool is_clock = !take(":").empty() || clock_unit < 3600;
    const std::optional<double> length = is_clock ? clock_unit : seconds_in_unit(unit);
    if (!count || !length) return std::nullopt;
    seconds += sign * *count * *length;
    if (is_clock) clock_unit /= 60;
  } while (!text.empty());
  return seconds;
}

std::optional<double> seconds_in_text(const std::string& text) {
  const bool has_date = text.size() >= 19 && text[4] == '-' && text[7] == '-';
  if (!has_date) return seconds_in_interval(to_lower(text));
  const std::optional<Timestamp> time = parse_timestamp(text);
  return time ? std::optional(static_cast<double>(time->ns) / 1e9) : std::nullopt;
}

const std::string& operator_of(const SqlNode& expression) {
  return expression["A_Expr"]["name"].last_name();
}

}  // namespace

const SqlNode& without_casts(const SqlNode& expression) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the parsed tree owns every node
  return expression["TypeCast"] ? without_casts(expression["TypeCast"]["arg"]) : expression;
}

std::string column_name(const SqlNode& expression) {
  return without_casts(expression)["ColumnRef"]["fields"].last_name();
}

bool mentions_column(const SqlNode& expression, const std::string& column) {
  bool is_found = false;
  expression.walk([&](const SqlNode& node) {
    // In an upsert, these mean the row that the client sent.
    const bool is_new_row = node["fields"].front()["String"]["sval"].text == "excluded" ||
                            node["funcname"].last_name() == "inserted_value";
    is_found |= !is_new_row && node.key == "ColumnRef" && node["fields"].last_name() == column;
    return !is_new_row;
  });
  return is_found;
}

std::optional<Datum> SqlExpressions::constant(const SqlNode& expression) const {
  const SqlNode& node = without_casts(expression);
  if (const SqlNode& value = node["A_Const"]) {
    if (value["ival"] || value["fval"]) return number_value(value.front().front().text);
    if (value["boolval"]) return boolean_value(value.front().front().text == "t");
    return value["isnull"] ? Datum() : string_value(value.front().front().text);
  }
  const std::size_t number = parse_number<std::size_t>(node["ParamRef"]["number"].text).value_or(0);
  if (number >= 1 && number <= parameters_.size()) return parameters_[number - 1];
  if (operator_of(node) != "||") return std::nullopt;
  const std::optional<Datum> left = constant(node["A_Expr"]["lexpr"]);
  const std::optional<Datum> right = constant(node["A_Expr"]["rexpr"]);
  return left && right ? std::optional(string_value(left->bytes + right->bytes)) : std::nullopt;
}

std::string SqlExpressions::canonical(const SqlNode& expression) const {
  if (const std::optional<Datum> value = constant(expression)) return sql_literal(*value);
  const SqlNode& node = without_casts(expression).front();
  const auto list = [this](const SqlNode& items, const std::string& separator) {
    std::string text;
    for (const SqlNode& item : items.children) {
      text += (text.empty() ? "" : separator) + canonical(item);
    }
    return text;
  };
  if (node.key == "ColumnRef") return node["fields"].last_name();
  if (node.key == "ParamRef") return "$" + node["number"].text;
  if (node.key == "FuncCall") {
    return node["funcname"].last_name() + "(" + list(node["args"], ", ") + ")";
  }
  if (node.key == "List" || node.key == "A_ArrayExpr") return "(" + list(node.front(), ", ") + ")";
  if (node.key == "NullTest") {
    return canonical(node["arg"]) +
           (node["nulltesttype"].text == "IS_NULL" ? " IS NULL" : " IS NOT NULL");
  }
  if (node.key == "BoolExpr") {
    const std::string& kind = node["boolop"].text;
    if (kind == "AND_EXPR") return list(node["args"], " AND ");
    return (kind == "NOT_EXPR" ? "NOT (" : "(") + list(node["args"], " OR ") + ")";
  }
  if (node.key == "A_Expr") {
    const bool is_in = node["kind"].text == "AEXPR_IN" && node["name"].last_name() == "=";
    return canonical(node["lexpr"]) + " " + (is_in ? "IN" : node["name"].last_name()) + " " +
           canonical(node["rexpr"]);
  }
  if (node.key == "SQLValueFunction") return "now()";
  // Other expressions are distinguished by the values in them.
  std::string values;
  node.walk([&](const SqlNode& inner) {
    const std::optional<Datum> value = constant(inner);
    if (value) values += " " + sql_literal(*value);
    return !value;
  });
  return node ? "(..." + values + ")" : "";
}

double SqlExpressions::now() const {
  return std::chrono::duration<double>(clock_.time_since_epoch()).count();
}

std::optional<SqlExpressions::Linear> SqlExpressions::combine(std::optional<Linear> left,
                                                              std::string_view sign,
                                                              std::optional<Linear> right) {
  if (!left || !right) return std::nullopt;
  if (sign == "*" && left->column.empty()) std::swap(left, right);
  if (!left || !right || (!left->column.empty() && !right->column.empty())) return std::nullopt;
  if (sign == "+" || sign == "-") {
    const double direction = sign == "+" ? 1 : -1;
    return Linear{left->offset + direction * right->offset,
                  left->factor + direction * right->factor, left->column + right->column};
  }
  const bool scales = right->column.empty() && (sign == "*" || (sign == "/" && right->offset != 0));
  if (!scales) return std::nullopt;
  const double scale = sign == "*" ? right->offset : 1 / right->offset;
  return Linear{left->offset * scale, left->factor * scale, left->column};
}

std::optional<SqlExpressions::Linear> SqlExpressions::linear(const SqlNode& expression) const {
  if (expression["TypeCast"]) return linear_cast(expression["TypeCast"]);
  if (const std::optional<Datum> value = constant(expression)) {
    const std::optional<double> seconds = seconds_in_text(value->bytes);
    return seconds ? std::optional(Linear{*seconds}) : std::nullopt;
  }
  const SqlNode& node = expression.front();
  if (node.key == "ColumnRef") return Linear{0, 1, node["fields"].last_name()};
  if (node.key == "SQLValueFunction" && node["op"].text.find("TIMESTAMP") != std::string::npos) {
    return Linear{now()};
  }
  if (node.key == "CoalesceExpr") return linear(node["args"].front());
  if (node.key == "FuncCall") return linear_call(node);
  if (node.key != "A_Expr") return std::nullopt;
  return combine(node["lexpr"] ? linear(node["lexpr"]) : Linear(), operator_of(expression),
                 linear(node["rexpr"]));
}

/// In `interval '3' minute`, the unit is a bit mask (src/include/utils/datetime.h).
std::optional<SqlExpressions::Linear> SqlExpressions::linear_cast(const SqlNode& cast) const {
  const SqlNode& type = cast["typeName"];
  const std::string& mask = type["typmods"].front()["A_Const"]["ival"]["ival"].text;
  const double unit = mask == "8"      ? seconds_per_day
                      : mask == "1024" ? 3600
                      : mask == "2048" ? 60
                                       : 1;
  return combine(linear(cast["arg"]), "*",
                 Linear{type["names"].last_name() == "interval" ? unit : 1});
}

std::optional<SqlExpressions::Linear> SqlExpressions::linear_call(const SqlNode& call) const {
  const std::string& name = call["funcname"].last_name();
  const std::vector<SqlNode>& arguments = call["args"].children;
  if (is_one_of(name, {"now", "clock_timestamp", "statement_timestamp", "transaction_timestamp",
                       "utc_timestamp", "sysdate"}) ||
      (name == "unix_timestamp" && arguments.empty())) {
    return Linear{now()};
  }
  if (arguments.empty()) return std::nullopt;
  const auto amount = [this](const std::string& unit, const SqlNode& count) {
    const std::optional<double> seconds = unit.empty() ? std::nullopt : seconds_in_unit(unit);
    return seconds ? combine(linear(count), "*", Linear{*seconds}) : std::nullopt;
  };
  if (name == "make_interval") {
    std::optional<Linear> sum = Linear();
    for (const SqlNode& argument : arguments) {
      const SqlNode& named = argument["NamedArgExpr"];
      sum = combine(sum, "+", amount(named["name"].text, named["arg"]));
    }
    return sum;
  }
  if (name == "timestampadd" && arguments.size() == 3) {
    return combine(linear(arguments[2]), "+", amount(column_name(arguments[0]), arguments[1]));
  }
  if (is_one_of(name, {"date_add", "date_sub"})) {
    return combine(linear(arguments.front()), name == "date_add" ? "+" : "-",
                   linear(arguments.back()));
  }
  const bool is_epoch = is_one_of(name, {"extract", "date_part"}) &&
                        to_lower(constant(arguments.front()).value_or(Datum()).bytes) == "epoch";
  const bool converts = is_epoch || is_one_of(name, {"timezone", "to_timestamp", "from_unixtime",
                                                     "unix_timestamp", "floor", "round"});
  return converts ? linear(arguments.back()) : std::nullopt;
}

std::optional<WallTime> SqlExpressions::near_clock(double number) const {
  for (const double per_second : {1.0, 1e3, 1e6, 1e9}) {
    const double distance = number / per_second - now();
    if (std::abs(distance) <= 366 * seconds_per_day) {
      return clock_ + std::chrono::microseconds(std::llround(distance * 1e6));
    }
  }
  return std::nullopt;
}

std::optional<WallTime> SqlExpressions::time(const SqlNode& expression) const {
  const std::optional<Linear> value = linear(expression);
  return value && value->column.empty() ? near_clock(value->offset) : std::nullopt;
}

std::optional<Field> SqlExpressions::earlier_than(const SqlNode& comparison) const {
  const std::string& sign = operator_of(comparison);
  if (!is_one_of(sign, {"<", "<=", ">", ">="})) return std::nullopt;
  const SqlNode& sides = comparison["A_Expr"];
  const bool is_less = sign.starts_with('<');
  const std::optional<Linear> difference = combine(linear(sides[is_less ? "lexpr" : "rexpr"]), "-",
                                                   linear(sides[is_less ? "rexpr" : "lexpr"]));
  if (!difference || difference->factor <= 0) return std::nullopt;
  const std::optional<WallTime> limit = near_clock(-difference->offset / difference->factor);
  return limit ? std::optional(Field{.name = difference->column, .time = limit}) : std::nullopt;
}

}  // namespace lockstep::protocols
