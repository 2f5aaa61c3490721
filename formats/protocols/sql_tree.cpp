#include "formats/protocols/sql_tree.hpp"

#include <pg_query.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

constexpr std::size_t deepest_tree = 1000;

const SqlNode& missing_node() {
  static const SqlNode node;
  return node;
}

/// Builds nodes from the callbacks of nlohmann's SAX parser.
class TreeBuilder {
 public:
  explicit TreeBuilder(std::string_view sql) : sql_(sql) {}

  SqlNode take() { return std::move(open_.front()); }

  bool null() { return true; }
  bool boolean(bool value) { return leaf(value ? "t" : "f"); }
  bool number_integer(std::int64_t value) { return leaf(std::to_string(value)); }
  bool number_unsigned(std::uint64_t value) { return leaf(std::to_string(value)); }
  bool number_float(double, const std::string& text) { return leaf(text); }
  bool string(std::string& value) { return leaf(std::move(value)); }
  bool binary(nlohmann::json::binary_t&) { return false; }
  bool key(std::string& name) {
    key_ = std::move(name);
    return true;
  }
  bool start_object(std::size_t) {
    open_.push_back({.key = std::exchange(key_, {}), .exists = true});
    return open_.size() < deepest_tree;
  }
  bool end_object() {
    SqlNode node = std::move(open_.back());
    open_.pop_back();
    if (node.key == "A_Const") restore_integer(node);
    open_.back().children.push_back(std::move(node));
    return true;
  }
  bool start_array(std::size_t size) { return start_object(size); }
  bool end_array() { return end_object(); }
  bool parse_error(std::size_t, const std::string&, const std::exception&) { return false; }

 private:
  bool leaf(std::string text) {
    open_.back().children.push_back({std::exchange(key_, {}), std::move(text), {}, true});
    return true;
  }

  /// libpg_query 15 leaves out integers that are not positive, so they are read from the source.
  void restore_integer(SqlNode& constant) const {
    if (!constant["ival"] || constant["ival"]["ival"]) return;
    const std::size_t at = parse_number<std::size_t>(constant["location"].text).value_or(0);
    std::string_view rest = sql_.substr(std::min(at, sql_.size()));
    const bool is_negative = rest.starts_with('-');
    rest.remove_prefix(std::min(rest.find_first_not_of("-( "), rest.size()));
    const std::string digits(rest.substr(0, rest.find_first_not_of("0123456789")));
    constant.children.front().children.push_back(
        {"ival", is_negative ? "-" + digits : "0", {}, true});
  }

  std::string_view sql_;
  std::string key_;
  std::vector<SqlNode> open_{1};
};

}  // namespace

const SqlNode& SqlNode::operator[](std::string_view name) const {
  const auto found = std::ranges::find(children, name, &SqlNode::key);
  return found == children.end() ? missing_node() : *found;
}

const SqlNode& SqlNode::front() const {
  return children.empty() ? missing_node() : children.front();
}

const std::string& SqlNode::last_name() const {
  return children.empty() ? missing_node().text : children.back()["String"]["sval"].text;
}

void SqlNode::walk(const std::function<bool(const SqlNode&)>& visit) const {
  if (!visit(*this)) return;
  for (const SqlNode& child : children) child.walk(visit);
}

bool SqlNode::contains(std::string_view name) const {
  return key == name ||
         std::ranges::any_of(children, [&](const SqlNode& child) { return child.contains(name); });
}

SqlNode parse_postgres(const std::string& sql) {
  if (sql.size() > longest_parsed_statement) return {};
  const PgQueryParseResult parsed = pg_query_parse(sql.c_str());
  TreeBuilder builder(sql);
  const bool is_valid =
      parsed.error == nullptr && nlohmann::json::sax_parse(parsed.parse_tree, &builder);
  pg_query_free_parse_result(parsed);
  if (!is_valid) return {};
  return builder.take().front()["stmts"].front()["stmt"].front();
}

std::vector<std::string> split_postgres(const std::string& sql) {
  const PgQuerySplitResult split = pg_query_split_with_parser(sql.c_str());
  std::vector<std::string> statements;
  for (int i = 0; split.error == nullptr && i < split.n_stmts; ++i) {
    statements.push_back(sql.substr(static_cast<std::size_t>(split.stmts[i]->stmt_location),
                                    static_cast<std::size_t>(split.stmts[i]->stmt_len)));
  }
  pg_query_free_split_result(split);
  return statements;
}

}  // namespace lockstep::protocols
