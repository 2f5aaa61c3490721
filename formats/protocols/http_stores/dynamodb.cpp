// The JSON API of Amazon DynamoDB. A table is an object, and an item is one of its rows.
// https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/
#include <algorithm>

#include "formats/protocols/coordination.hpp"
#include "formats/protocols/http_stores/dynamodb_expressions.hpp"
#include "formats/protocols/http_stores/store_call.hpp"
#include "formats/protocols/http_stores/stored_fields.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep::protocols {
namespace {

bool is_dynamodb_request(const WholeHttpMessage& request, bool) {
  return request.header("x-amz-target").starts_with("DynamoDB_");
}

/// `verb` is that of a transaction's part, such as "Put", or else "Query" or "Scan".
ExpressionText add_item_access(std::string_view verb, const std::string& table,
                               const nlohmann::json& request, Event& event) {
  using Kind = DataAccess::Kind;
  const Kind kind = verb == "Put" ? Kind::overwrite : verb == "Delete" ? Kind::remove : Kind::read;
  // A table may be named by its ARN, which ends with "table/NAME".
  DataAccess access{kind, table.substr(table.rfind('/') + 1)};
  access.where = item_fields(member_of(request, "Key"), event.clock);
  access.key_fields = access.where.size();
  access.values = item_fields(member_of(request, "Item"), event.clock);
  ExpressionText all{access.object, access.object};
  const auto append = [&all](const std::string& word, const ExpressionText& part) {
    if (part.shape.empty()) return;
    all.shape += word + part.shape;
    all.text += word + part.text;
  };
  all.text += " (" + assignments(verb == "Put" ? access.values : access.where) + ")";
  if (all.text.ends_with(" ()")) all.text = access.object;
  if (verb == "Update") append(" ", read_item_update(request, event.clock, access));
  const char* const condition = verb == "Query"  ? "KeyConditionExpression"
                                : verb == "Scan" ? "FilterExpression"
                                                 : "ConditionExpression";
  append(" if ", read_item_condition(request, condition, event.clock, access));
  access.has_other_condition |= verb == "Query" && request.contains("FilterExpression");
  access.server_picks_rows = request.contains("Limit");
  event.accesses.push_back(std::move(access));
  return all;
}

/// Equal parts count once in the shape, so that it does not depend on the size of a batch.
void add_item_part(const std::string& verb, const std::string& table, const nlohmann::json& request,
                   Event& event) {
  const ExpressionText part = add_item_access(verb, table, request, event);
  if (event.shape.find(verb + " " + part.shape) == std::string::npos)
    append_item(event.shape, verb + " " + part.shape, "; ");
  append_item(event.text, verb + " " + part.text, "; ");
}

void add_batch_parts(const nlohmann::json& body, Event& event) {
  for (const nlohmann::json& item : elements_of(member_of(body, "TransactItems"))) {
    for (const auto& [verb, request] : members_of(item))
      add_item_part(verb, string_at(request, "TableName"), request, event);
  }
  for (const auto& [table, requests] : members_of(member_of(body, "RequestItems"))) {
    for (const nlohmann::json& key : elements_of(member_of(requests, "Keys")))
      add_item_part("Get", table, nlohmann::json::object({{"Key", key}}), event);
    for (const nlohmann::json& one : elements_of(requests)) {
      for (const auto& [kind, request] : members_of(one))
        add_item_part(kind == "PutRequest" ? "Put" : "Delete", table, request, event);
    }
  }
}

void describe_dynamodb_request(const WholeHttpMessage& request, Event& event) {
  const std::string_view target = request.header("x-amz-target");
  const std::string operation = dotted_bytes(target.substr(target.find('.') + 1));
  const nlohmann::json body = json_in(request.body);
  const std::string table = string_at(body, "TableName");
  ExpressionText rest{table, table};
  if (is_one_of(operation, {"GetItem", "PutItem", "UpdateItem", "DeleteItem", "Query", "Scan"})) {
    rest = add_item_access(operation.substr(0, operation.find("Item")), table, body, event);
  } else if (operation.ends_with("Item") || operation.ends_with("Items")) {
    add_batch_parts(body, event);
    rest = {event.shape, event.text};
  } else if (operation.starts_with("Describe") || operation.starts_with("List")) {
    event.action = Event::Action::setup;
  } else if (operation == "DeleteTable") {
    event.accesses.push_back({DataAccess::Kind::remove, table});
  } else if (operation.find("Execute") != std::string::npos) {
    rest.text = string_at(body, "Statement");  // PartiQL
    event.is_understood = false;
  }
  event.name = ascii_upper(operation);
  event.shape = operation + (rest.shape.empty() ? "" : " " + rest.shape);
  event.text = operation + (rest.text.empty() ? "" : " " + rest.text);
}

void read_dynamodb_error(const WholeHttpMessage& reply, const nlohmann::json& body, Event& event) {
  EventResult& result = event.result;
  const std::string type = string_at(body, "__type");
  if (type.empty()) return;
  result.text = result.code = type.substr(type.find('#') + 1);
  const bool is_refusal = result.code == "ConditionalCheckFailedException" ||
                          (result.code == "TransactionCanceledException" &&
                           reply.body.find("ConditionalCheckFailed") != std::string::npos);
  if (is_refusal) {
    result.row_count = 0;
    return set_no_effect(event);
  }
  append_item(result.text, string_at(body, body.contains("message") ? "message" : "Message"), ": ");
}

void read_dynamodb_reply(const WholeHttpMessage& reply, Event& event) {
  EventResult& result = event.result;
  const nlohmann::json body = json_in(reply.body);
  if (!result.is_ok()) return read_dynamodb_error(reply, body, event);
  const auto& items = elements_of(member_of(body, "Items"));
  const bool is_search = event.name == "QUERY" || event.name == "SCAN";
  const nlohmann::json& count = member_of(body, "Count");
  if (is_search) result.row_count = count.is_number_unsigned() ? count.get<std::size_t>() : 0;
  if (event.name == "GETITEM")
    result.row_count = members_of(member_of(body, "Item")).empty() ? 0 : 1;
  if (result.row_count == 0) {
    result.text = "no item";
    return set_no_effect(event);
  }
  const char* const member = event.name == "GETITEM" ? "Item" : "Attributes";
  set_row(item_fields(items.empty() ? member_of(body, member) : items.front(), event.clock),
          result);
  if (result.row_count > 1)
    result.text = std::to_string(*result.row_count) + " items: " + result.text;
  // The reply names the unprocessed writes, but the accesses are not matched with them.
  event.is_observed = members_of(member_of(body, "UnprocessedItems")).empty();
}

WholeHttpMessage dynamodb_error() {
  return {.status = 500,
          .headers = {{"content-type", "application/x-amz-json-1.0"}},
          .body = R"({"__type":"com.amazonaws.dynamodb.v20120810#InternalServerError",)"
                  R"("message":"Internal server error"})"};
}

}  // namespace

const StoreApi dynamodb_api{Protocol::dynamodb,        is_dynamodb_request, true,
                            describe_dynamodb_request, read_dynamodb_reply, dynamodb_error};

}  // namespace lockstep::protocols
