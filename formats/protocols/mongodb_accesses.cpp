// The collections, documents and fields that a MongoDB command reads and writes.
// https://www.mongodb.com/docs/manual/reference/command/
#include "core/sorting.hpp"
#include "formats/protocols/mongodb_commands.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

bool has_operator(const BsonNode& node) {
  return node.front().key.starts_with('$');
}

bool refers_to(const BsonNode& expression, const std::string& path) {
  return expression.scalar.bytes == path ||
         std::ranges::any_of(expression.children,
                             [&](const BsonNode& part) { return refers_to(part, path); });
}

class DocumentAccesses {
 public:
  explicit DocumentAccesses(WallTime clock) : clock_(clock) {}

  std::vector<DataAccess> find(const std::string& name, const BsonNode& command) {
    const BsonNode& collection = command.front();
    if (name == "FIND") {
      add(Kind::read, collection, command["filter"]);
    } else if (name == "COUNT" || name == "DISTINCT") {
      add(Kind::read, collection, command["query"]);
    } else if (name == "GETMORE") {
      add(Kind::read, command["collection"]);
    } else if (name == "AGGREGATE") {
      add(Kind::read, collection, command["pipeline"].front()["$match"]);
      add_stages(command["pipeline"]);
    } else if (name == "DROP") {
      add(Kind::remove, collection);
    } else if (name == "FINDANDMODIFY") {
      DataAccess& access = add(Kind::remove, collection, command["query"]);
      if (command["update"]) read_update(command["update"], access);
      access.server_picks_rows = command["sort"] || access.where.empty();
    } else if (is_one_of(name, {"INSERT", "UPDATE", "DELETE"})) {
      add_batch(command);
    }
    return std::move(accesses_);
  }

 private:
  using Kind = DataAccess::Kind;

  DataAccess& add(Kind kind, const BsonNode& collection, const BsonNode& filter = {}) {
    DataAccess& access = accesses_.emplace_back(DataAccess{kind, collection.scalar.bytes});
    access.is_conditional = !filter.children.empty();
    read_filter(filter, access);
    sort_stably_by(access.where, &Field::name);
    return access;
  }

  void add_batch(const BsonNode& command) {
    for (const BsonNode& document : command["documents"].children) {
      DataAccess& access = add(Kind::create, command.front());
      for (const BsonNode& one : document.children) access.values.push_back(field(one.key, one));
    }
    for (const BsonNode& update : command["updates"].children) {
      DataAccess& access = add(Kind::overwrite, command.front(), update["q"]);
      read_update(update["u"], access);
      access.server_picks_rows = access.where.empty() && !is_truthy(update["multi"].scalar);
    }
    for (const BsonNode& removal : command["deletes"].children)
      add(Kind::remove, command.front(), removal["q"]);
  }

  void add_stages(const BsonNode& node) {
    const auto named = [](const BsonNode& target) {
      return target.is_nested() ? &target["coll"] : &target;
    };
    if (is_one_of(node.key, {"$lookup", "$graphLookup"}) && node["from"])
      add(Kind::read, *named(node["from"]));
    if (node.key == "$unionWith" && *named(node)) add(Kind::read, *named(node));
    if (is_one_of(node.key, {"$out", "$merge"}))
      add(Kind::overwrite, *named(node["into"] ? node["into"] : node)).server_picks_rows = true;
    for (const BsonNode& child : node.children) add_stages(child);
  }

  /// A time is a date, or a number of seconds or milliseconds.
  Field field(const std::string& name, const BsonNode& node) const {
    constexpr double year = 365 * 86400e3;
    Field result{name, node.value()};
    const auto now = static_cast<double>(clock_.time_since_epoch() / 1ms);
    const double number = parse_number<double>(node.scalar.bytes).value_or(0);
    for (const double milliseconds : {number, number * 1000}) {
      if (now > year && milliseconds > now - year && milliseconds < now + year)
        result.time = WallTime(static_cast<std::int64_t>(milliseconds) * 1ms);
    }
    return result;
  }

  void read_filter(const BsonNode& filter, DataAccess& access) const {
    for (const BsonNode& condition : filter.children) {
      if (condition.key == "$and") {
        for (const BsonNode& part : condition.children) read_filter(part, access);
      } else if (condition.key == "$or") {
        DataAccess any;
        for (const BsonNode& part : condition.children) read_filter(part, any);
        if (!access.earlier_than) access.earlier_than = any.earlier_than;
        access.has_other_condition = true;
      } else {
        read_condition(condition, access);
      }
    }
  }

  void read_condition(const BsonNode& condition, DataAccess& access) const {
    const BsonNode& operand = condition["$eq"] ? condition["$eq"] : condition;
    if (!condition.key.starts_with('$') && !has_operator(operand) &&
        operand.kind != BsonNode::Kind::pattern && !operand.value().is_null()) {
      return access.where.push_back({condition.key, operand.value()});
    }
    access.has_other_condition = true;
    Field limit = field(condition.key, condition[condition["$lt"] ? "$lt" : "$lte"]);
    if (limit.time && !access.earlier_than) access.earlier_than = std::move(limit);
  }

  void read_operator(const BsonNode& change, bool is_stage, DataAccess& access) const {
    for (const BsonNode& target : change.children) {
      if (change.key == "$currentDate" || (is_stage && target.scalar.bytes == "$$NOW")) {
        access.values.push_back({.name = target.key, .time = clock_});
      } else if (is_stage && (target.is_nested() || target.scalar.bytes.starts_with('$'))) {
        access.values.push_back(
            {.name = target.key, .is_relative = refers_to(target, "$" + target.key)});
      } else if (is_one_of(change.key, {"$set", "$addFields"})) {
        access.values.push_back(field(target.key, target));
      } else if (change.key != "$setOnInsert") {
        access.values.push_back({.name = target.key, .is_relative = change.key != "$unset"});
      }
    }
  }

  /// An update is a pipeline, a document of operators, or a replacement.
  void read_update(const BsonNode& update, DataAccess& access) const {
    for (const BsonNode& part : update.children) {
      if (update.kind == BsonNode::Kind::array) {
        read_operator(part.front(), true, access);
      } else if (has_operator(update)) {
        read_operator(part, false, access);
      } else if (part.key != "_id") {
        access.values.push_back(field(part.key, part));
      }
    }
    const auto is_chosen = [](const Field& one) { return !one.is_relative && !one.time; };
    const bool adjusts = std::ranges::any_of(access.values, &Field::is_relative) &&
                         std::ranges::none_of(access.values, is_chosen);
    access.kind = adjusts ? Kind::adjust : Kind::overwrite;
    if (!access.values.empty() || !update["$setOnInsert"]) return;
    access.kind = Kind::create;
    access.values = access.where;
    for (const BsonNode& one : update["$setOnInsert"].children)
      access.values.push_back(field(one.key, one));
  }

  WallTime clock_;
  std::vector<DataAccess> accesses_;
};

}  // namespace

std::vector<DataAccess> mongodb_accesses(const std::string& name, const BsonNode& command,
                                         WallTime clock) {
  return DocumentAccesses(clock).find(name, command);
}

}  // namespace lockstep::protocols
