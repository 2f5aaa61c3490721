// The tables, rows and columns that a parsed statement reads and writes.
#include <set>

#include "core/sorting.hpp"
#include "formats/protocols/sql_expressions.hpp"
#include "formats/protocols/sql_statement.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

bool is_data_statement(const SqlNode& node) {
  return is_one_of(node.key, {"SelectStmt", "InsertStmt", "UpdateStmt", "DeleteStmt", "MergeStmt"});
}

class AccessFinder {
 public:
  explicit AccessFinder(const Event& event)
      : event_(event), values_(event.parameters, event.clock) {}

  std::vector<DataAccess> find(const SqlNode& tree) {
    if (tree.key == "TruncateStmt") {
      for (const SqlNode& table : tree["relations"].children) {
        add(DataAccess::Kind::remove, table["RangeVar"]).has_effect = event_.result.is_ok();
      }
    } else if (tree.key == "CopyStmt" && tree["relation"]) {
      add(tree["is_from"] ? DataAccess::Kind::create : DataAccess::Kind::read, tree["relation"]);
    } else if (is_data_statement(tree)) {
      tree.walk([this](const SqlNode& node) {
        if (node.key == "ctename") own_names_.insert(node.text);
        return true;
      });
      tree.walk([&](const SqlNode& node) {
        if (node.key == "SelectStmt") add_reads(node["fromClause"], node["whereClause"]);
        if (node.key != "SelectStmt" && is_data_statement(node)) add_write(node, &node == &tree);
        return true;
      });
    }
    sort_stably_by(accesses_, [](const DataAccess& access) { return !access.writes(); });
    return std::move(accesses_);
  }

 private:
  DataAccess& add(DataAccess::Kind kind, const SqlNode& table) {
    return accesses_.emplace_back(DataAccess{
        .kind = kind, .object = table["relname"].text, .has_effect = event_.result.row_count > 0});
  }

  void add_reads(const SqlNode& from, const SqlNode& where) {
    from.walk([&](const SqlNode& node) {
      if (node.key == "RangeVar" && !own_names_.contains(node["relname"].text)) {
        read_condition(where, add(DataAccess::Kind::read, node));
      }
      return node.key != "SelectStmt";
    });
  }

  void add_write(const SqlNode& statement, bool is_outermost) {
    using Kind = DataAccess::Kind;
    DataAccess& access = add(statement.key == "InsertStmt"   ? Kind::create
                             : statement.key == "DeleteStmt" ? Kind::remove
                                                             : Kind::overwrite,
                             statement["relation"]);
    // The row count is that of the outermost statement.
    if (!is_outermost && !statement["returningList"]) access.has_effect = event_.result.is_ok();
    read_condition(statement["whereClause"], access);
    access.server_picks_rows |= statement["fromClause"] || statement["usingClause"];
    read_assignments(statement["targetList"], access);
    if (access.kind == Kind::create) read_insert(statement, access);
    const auto is_relative = [](const Field& field) { return field.is_relative; };
    const auto is_chosen = [](const Field& field) { return !field.is_relative && !field.time; };
    if (access.kind == Kind::overwrite && std::ranges::any_of(access.values, is_relative) &&
        std::ranges::none_of(access.values, is_chosen)) {
      access.kind = Kind::adjust;
    }
    add_reads(statement[statement["fromClause"] ? "fromClause" : "usingClause"], {});
  }

  void read_insert(const SqlNode& insert, DataAccess& access) const {
    const std::vector<SqlNode>& columns = insert["cols"].children;
    const SqlNode& select = insert["selectStmt"]["SelectStmt"];
    for (const SqlNode& row : select["valuesLists"].children) {
      const std::vector<SqlNode>& items = row["List"]["items"].children;
      for (std::size_t i = 0; i < items.size(); ++i) {
        access.values.push_back(field(i < columns.size() ? target_name(columns[i]) : "", items[i]));
      }
    }
    for (std::size_t i = 0; const SqlNode& item : select["targetList"].children) {
      const std::string name = i < columns.size() ? target_name(columns[i++]) : "";
      access.values.push_back(field(name, item["ResTarget"]["val"]));
    }
    const SqlNode& conflict = insert["onConflictClause"];
    access.is_conditional = conflict || select["whereClause"];
    if (conflict["action"].text != "ONCONFLICT_UPDATE") return;
    access.kind = DataAccess::Kind::overwrite;
    read_condition(conflict["whereClause"], access);
    for (const SqlNode& element : conflict["infer"]["indexElems"].children) {
      const auto key =
          std::ranges::find(access.values, element["IndexElem"]["name"].text, &Field::name);
      if (key == access.values.end()) continue;
      access.where.push_back(*key);
      access.values.erase(key);
    }
    DataAccess update;
    read_assignments(conflict["targetList"], update);
    for (Field& inserted : access.values) {
      const auto assigned = std::ranges::find(update.values, inserted.name, &Field::name);
      inserted.is_relative = assigned != update.values.end() && assigned->is_relative;
    }
  }

  /// MySQL allows `SET t.n = 1`, which the parser reads as a part of the column t.
  static std::string target_name(const SqlNode& target) {
    const SqlNode& node = target["ResTarget"];
    return node["indirection"].last_name().empty() ? node["name"].text
                                                   : node["indirection"].last_name();
  }

  Field field(const std::string& name, const SqlNode& expression) const {
    return {name, values_.constant(expression).value_or(Datum()), values_.time(expression),
            mentions_column(expression, name)};
  }

  void read_assignments(const SqlNode& targets, DataAccess& access) const {
    for (const SqlNode& target : targets.children) {
      access.values.push_back(field(target_name(target), target["ResTarget"]["val"]));
    }
  }

  void read_condition(const SqlNode& condition, DataAccess& access) const {
    if (!condition) return;
    access.is_conditional = true;
    access.server_picks_rows = condition.contains("SubLink");
    read_equalities(condition, access);
    sort_stably_by(access.where, &Field::name);
    condition.walk([&](const SqlNode& node) {
      if (!access.earlier_than) access.earlier_than = values_.earlier_than(node);
      return node["BoolExpr"]["boolop"].text != "NOT_EXPR";
    });
  }

  void read_equalities(const SqlNode& condition, DataAccess& access) const {
    if (condition["BoolExpr"]["boolop"].text == "AND_EXPR") {
      for (const SqlNode& part : condition["BoolExpr"]["args"].children) {
        read_equalities(part, access);
      }
      return;
    }
    const SqlNode& comparison = condition["A_Expr"];
    const bool is_equality =
        comparison["kind"].text == "AEXPR_OP" && comparison["name"].last_name() == "=";
    const std::size_t known = access.where.size();
    for (const auto& [column, value] : {std::pair("lexpr", "rexpr"), std::pair("rexpr", "lexpr")}) {
      const std::string name = is_equality ? column_name(comparison[column]) : "";
      if (name.empty()) continue;
      const std::optional<Datum> constant = values_.constant(comparison[value]);
      if (constant) access.where.push_back({name, *constant});
    }
    access.has_other_condition |= access.where.size() == known;
  }

  const Event& event_;
  SqlExpressions values_;
  std::set<std::string> own_names_;  // of WITH queries
  std::vector<DataAccess> accesses_;
};

}  // namespace

std::vector<DataAccess> sql_accesses(const SqlNode& tree, const Event& event) {
  return AccessFinder(event).find(tree);
}

}  // namespace lockstep::protocols
