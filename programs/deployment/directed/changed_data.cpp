#include "programs/deployment/directed/changed_data.hpp"

#include <nlohmann/json.hpp>
#include <set>

#include "core/point.hpp"
#include "core/without_ids.hpp"
#include "formats/syntax/json_writer.hpp"
#include "programs/deployment/directed/change_queries.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t keys_per_query = 100;
constexpr int deepest_field = 32;

/// Each part of a JSON value is a field, so that one timestamp does not hide the other parts.
void add_json_fields(DataItem& item, const std::string& name, const nlohmann::json& value,
                     int depth) {
  if (depth == deepest_field) return;
  if (value.is_structured()) {
    for (const auto& part : value.items()) {
      const std::string prefix = name.empty() ? "" : name + ".";
      add_json_fields(item, value.is_array() ? name : prefix + part.key(), part.value(), depth + 1);
    }
    return;
  }
  const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
  const auto [field, is_new] = item.fields.try_emplace(name, text);
  if (!is_new) field->second += " " + text;
}

void add_data_field(DataItem& item, const std::string& name, const std::string& text) {
  const nlohmann::json value = nlohmann::json::parse(text, nullptr, false);
  if (value.is_structured()) return add_json_fields(item, name, value, 0);
  if (!text.empty()) item.fields[name] = stripped(text);
}

void add_key_items(const Rows& rows, std::vector<DataItem>& items) {
  for (std::size_t i = 0; i + 2 < rows.size(); i += 3) {
    const std::string& key = rows[i].at(0).bytes;
    const std::string& field = rows[i + 1].at(0).bytes;
    DataItem& item = items.emplace_back(DataItem{without_ids(key)});
    if (item.object != key) item.fields["key"] = key;
    const bool is_name = !field.empty() && without_ids(field) == field;
    if (!is_name) add_data_field(item, "field", field);
    add_data_field(item, is_name ? field : "value", rows[i + 2].at(0).bytes);
  }
}

/// A query for each collection that was written, with the columns of `changed_rows_query`.
void add_collection_queries(const Deployment& deployment, const EventLog& log,
                            std::vector<Probe>& probes) {
  std::set<Words> seen;
  for (const Event& event : log.events) {
    if (event.protocol != Protocol::mongodb || !log.is_from_application(event)) continue;
    const NodeGroup* const service = deployment.find(group_of_node(event.server));
    if (service == nullptr || service->kind == nullptr) continue;
    for (const DataAccess& access : event.accesses) {
      if (!access.writes() || !seen.insert({service->name, event.database, access.object}).second)
        continue;
      const std::string query = fill_in(R"({"aggregate": {name}, "pipeline": [{"$replaceWith":
          {"name": {"$literal": {name}}, "item": "$$ROOT", "n": 1}}]})",
                                        {{"name", json_quoted(access.object)}});
      probes.push_back({Probe::Kind::mongodb, query, service->name, event.database});
    }
  }
}

}  // namespace

std::vector<Probe> ChangedData::sql_databases() const {
  std::vector<Probe> probes;
  for (const NodeGroup& service : deployment_.services) {
    if (service.kind == nullptr || !is_any_of(service.kind->protocol, {"postgres", "mysql"}))
      continue;
    probes.push_back({.kind = Probe::Kind::sql, .service = service.name});
    for (const std::string& database : service.access.other_databases)
      probes.push_back({.kind = Probe::Kind::sql, .service = service.name, .database = database});
  }
  return probes;
}

std::map<std::string, bool> ChangedData::read_services() const {
  std::map<std::string, bool> is_read;
  for (const NodeGroup& service : deployment_.services) {
    is_read[service.name] = service.stub || (service.kind != nullptr &&
                                             is_any_of(service.kind->protocol,
                                                       {"postgres", "mysql", "redis", "mongodb"}));
  }
  return is_read;
}

Task<Result<void>> ChangedData::begin(Env& env, std::size_t skipped_ids) {
  const std::vector<Probe> databases = sql_databases();
  for (Probe probe : databases) {
    Words scripts(1, postgres_triggers(skipped_ids));
    if (probes_.protocol_of(probe) == Protocol::mysql) {
      probe.text = mysql_tables_query();
      const Result<Rows> tables = co_await probes_.rows_of(env, probe, Variables());
      if (!tables) co_return fail(tables.error());
      scripts = mysql_triggers(*tables, skipped_ids);
    }
    for (const std::string& script : scripts) {
      probe.text = script;
      const Result<Rows> done = co_await probes_.rows_of(env, probe, Variables());
      if (!done) co_return fail(done.error());
    }
  }
  co_return Result<void>();
}

std::vector<Probe> ChangedData::queries_for_keys() const {
  std::map<std::pair<std::string, std::string>, std::set<std::string>> written;
  for (const Event& event : log_.events) {
    if (event.protocol != Protocol::redis || !log_.is_from_application(event)) continue;
    const NodeGroup* const service = deployment_.find(group_of_node(event.server));
    if (service == nullptr || service->kind == nullptr) continue;
    for (const DataAccess& access : event.accesses) {
      if (access.writes())
        written[{service->name, event.database.empty() ? "0" : event.database}].insert(
            access.object);
    }
  }
  std::vector<Probe> probes;
  for (const auto& [place, keys] : written) {
    Words some;
    for (const std::string& key : keys) {
      some.push_back(key);
      if (some.size() == keys_per_query || key == *keys.rbegin())
        probes.push_back({Probe::Kind::redis, redis_keys_query(std::exchange(some, {})),
                          place.first, place.second});
    }
  }
  return probes;
}

Task<Result<std::vector<DataItem>>> ChangedData::read(Env& env) {
  std::vector<DataItem> items;
  std::vector<Probe> probes = queries_for_keys();
  add_collection_queries(deployment_, log_, probes);
  for (Probe& probe : sql_databases()) {
    probe.text = changed_rows_query;
    // All databases of a MariaDB server share one table of changes.
    if (probe.database.empty() || probes_.protocol_of(probe) != Protocol::mysql)
      probes.push_back(probe);
  }
  for (const Probe& probe : probes) {
    const Result<Rows> rows = co_await probes_.rows_of(env, probe, Variables());
    if (!rows) co_return fail(rows.error());
    if (probe.kind == Probe::Kind::redis) {
      add_key_items(*rows, items);
      continue;
    }
    for (const Row& row : *rows) {
      items.push_back({.object = row.at(0).bytes, .count = row.at(2).bytes == "1" ? 1 : -1});
      add_data_field(items.back(), "", row[1].bytes);
    }
  }
  for (const NodeGroup& service : deployment_.services) {
    for (const protocols::WholeHttpMessage& call : stubs_.calls_of(service.name)) {
      if (is_any_of(call.method, {"GET", "HEAD"})) continue;
      items.emplace_back(DataItem{service.name}).fields["call"] = call.method + " " + call.target;
      add_data_field(items.back(), "body", call.body);
    }
  }
  for (const LoadGenerator::Origin& origin : load_.origins()) {
    DataItem& item = items.emplace_back(DataItem{std::string(responses_object)});
    item.fields[request_field] = std::to_string(origin.unit.request);
    item.fields["status"] = origin.status.empty() ? "none" : origin.status;
    add_data_field(item, "body", origin.body);
  }
  co_return items;
}

}  // namespace lockstep::deployment
