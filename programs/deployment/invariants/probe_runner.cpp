#include "programs/deployment/invariants/probe_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "core/sqlite_event.hpp"
#include "formats/protocols/redis_commands.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/invariants/sqlite_query.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/text.hpp"
#include "programs/kernel/sqlite_calls.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {
namespace {

/// A constant may be a sum, such as "{succeeded} + {unknown}".
Datum constant_value(const std::string& text) {
  double sum = 0;
  for (std::string_view rest = text; has_part(text, "+");) {
    const std::size_t plus = rest.find('+');
    const std::optional<double> term = number_in<double>(stripped(rest.substr(0, plus)));
    if (!term) break;
    sum += *term;
    if (plus == std::string_view::npos) return protocols::number_value(fmt::format("{}", sum));
    rest.remove_prefix(plus + 1);
  }
  return protocols::string_value(text);
}

/// The databases in which the application has used one of the query's keys.
std::set<std::string> databases_with_keys(const EventLog& log, const Event& query,
                                          const std::string& server, bool must_be_written) {
  std::set<std::string> databases;
  for (const Event& event : log.events) {
    if (event.protocol != Protocol::redis || event.server != server) continue;
    if (!log.is_from_application(event)) continue;
    for (const DataAccess& access : event.accesses) {
      const bool counts = !must_be_written || (access.writes() && access.has_effect);
      if (counts && std::ranges::count(query.accesses, access.object, &DataAccess::object) > 0) {
        databases.insert(event.database.empty() ? "0" : event.database);
      }
    }
  }
  return databases;
}

/// Whether the reply is what the query gives for a missing key. EXISTS asks about just that.
bool finds_no_key(const Event& query, const Datum& reply) {
  const bool is_empty = reply.type == Datum::Type::list
                            ? std::ranges::all_of(reply.items, &Datum::is_null)
                            : reply == protocols::number_value("0");
  const bool names_key = !query.accesses.empty() && !query.accesses.front().object.empty();
  return reply.is_null() || (is_empty && names_key && query.name != "EXISTS");
}

/// Whether the application may have written keys that its events do not show.
bool has_hidden_writes(const EventLog& log, const std::string& server) {
  return std::ranges::any_of(log.events, [&](const Event& event) {
    return event.server == server && log.is_from_application(event) &&
           (!event.is_observed || !log.connections[event.connection.value_or(0)].is_readable);
  });
}

Datum datum_of_json(const nlohmann::json& value) {
  if (value.is_null()) return {};
  if (value.is_boolean()) return protocols::boolean_value(value.get<bool>());
  if (value.is_number_float())
    return protocols::number_value(fmt::format("{}", value.get<double>()));
  if (value.is_number()) return protocols::number_value(value.dump());
  return protocols::string_value(value.is_string() ? value.get<std::string>() : value.dump());
}

/// MongoDB's client joins the batches of a cursor, and prints each row as a JSON list.
Result<Rows> printed_rows(const ToolResult& result) {
  if (!result.succeeded()) return fail(ErrorCode::refused, "its query " + result.describe());
  Rows rows;
  for (const std::string& line : result.lines) {
    const nlohmann::json values = nlohmann::json::parse(line, nullptr, false);
    if (!values.is_array())
      return fail(ErrorCode::refused, "its query returned a document that cannot be read");
    Row& row = rows.emplace_back();
    for (const nlohmann::json& value : values) row.push_back(datum_of_json(value));
  }
  return rows;
}

}  // namespace

Protocol ProbeRunner::protocol_of(const Probe& probe) const {
  if (probe.kind == Probe::Kind::redis) return Protocol::redis;
  if (probe.kind == Probe::Kind::sqlite) return Protocol::postgres;  // which quotes alike
  if (probe.kind != Probe::Kind::sql) return Protocol::unknown;
  return deployment_.find(probe.service)->kind->protocol == "mysql" ? Protocol::mysql
                                                                    : Protocol::postgres;
}

/// An application may have URLs for several Redis databases, so its own commands decide.
std::vector<std::string> ProbeRunner::databases_of(const Probe& probe) const {
  if (probe.kind != Probe::Kind::redis || !probe.database.empty()) return {probe.database};
  const NodeGroup& service = *deployment_.find(probe.service);
  const std::vector<std::string> words = split_command(probe.text);
  if (service.names_database || words.empty()) return {service.access.database};
  const std::set<std::string> used =
      databases_with_keys(log_, protocols::redis_event(words, {}), service.node_name(1), false);
  if (used.empty()) return {service.access.database};
  return {used.begin(), used.end()};
}

std::string ProbeRunner::ask_for_database(const Probe& probe) const {
  return fmt::format("its key is in the databases {}; choose one with `database` in the service {}",
                     fmt::join(databases_of(probe), " and "), probe.service);
}

Task<Result<ToolResult>> ProbeRunner::run_command(Env& env, Probe probe, Variables counts) {
  programs::Program program = program_in(deployment_.programs.front(), fill_in(probe.text, counts));
  for (const auto& [name, count] : counts) {
    program.environment.push_back(fmt::format("LOCKSTEP_{}={}", in_upper_case(name), count));
  }
  Result<ToolResult> result = co_await tools_.run(env, std::move(program));
  co_return result;
}

Result<Rows> ProbeRunner::rows_in(const Event& query) const {
  if (query.result.is_error()) {
    return fail(ErrorCode::refused, "its query failed: " + query.result.text);
  }
  if (query.protocol != Protocol::redis) return query.result.rows;
  const Datum& reply = query.result.rows.at(0).at(0);
  // A key that the application has written and that is gone has lost its value. Any other missing
  // key may be misspelled, or the application may have done nothing.
  const std::string database = query.database.empty() ? "0" : query.database;
  if (needs_keys_ && finds_no_key(query, reply) &&
      !databases_with_keys(log_, query, query.server, true).contains(database) &&
      (reply.is_null() || !has_hidden_writes(log_, query.server))) {
    return fail(ErrorCode::refused,
                "its key does not exist, and the application never wrote it. To require that, use "
                "EXISTS with equals = 0");
  }
  if (reply.is_null()) return Rows{{protocols::number_value("0")}};
  if (reply.type != Datum::Type::list) return Rows{{reply}};
  Rows rows;
  for (const Datum& item : reply.items) rows.push_back({item});
  return rows;
}

Result<Rows> ProbeRunner::calls_in(const Probe& probe) const {
  const auto [method, path] = split_once(probe.text, ' ');
  Rows rows;
  for (const protocols::WholeHttpMessage& call : stubs_.calls_of(probe.service)) {
    if (!is_call_of(call, method, path)) continue;
    const std::optional<std::string> item =
        probe.item ? probe.item->find_in(call)
                   : std::string(stripped(call.target + " " + call.body));
    if (!item)
      return fail(ErrorCode::refused,
                  fmt::format("a call of {} has no {}", probe.text, probe.item->text()));
    rows.push_back({protocols::string_value(*item)});
  }
  return rows;
}

std::string ProbeRunner::sqlite_object_of(const Probe& probe) const {
  const auto path = sqlite_paths_.find(probe.file);
  if (path == sqlite_paths_.end()) return probe.file;
  // The application may use another file with the same name, so the whole path must match.
  const bool is_used = std::ranges::any_of(log_.events, [&](const Event& event) {
    return is_sqlite(event) && event.statement == path->second;
  });
  return is_used ? path->second.substr(path->second.rfind('/') + 1) : path->second;
}

std::string ProbeRunner::missing_sqlite_file(const Probe& probe,
                                             const std::string& directory) const {
  std::set<std::string> used;
  for (const Event& event : log_.events) {
    if (!is_sqlite(event)) continue;
    used.insert(event.statement.substr(
        event.statement.starts_with(directory + "/") ? directory.size() + 1 : 0));
  }
  return fmt::format("{} has no file {}{}{}", probe.service, probe.file,
                     used.empty() ? "" : ". The application uses ", fmt::join(used, " and "));
}

Task<Result<Rows>> ProbeRunner::query_sqlite(Env& env, Probe probe) {
  const NodeGroup* const named = deployment_.find(probe.service);
  const NodeGroup& group = named != nullptr ? *named : deployment_.group_of(probe.service);
  sim::World& world = static_cast<sim::Node&>(env).world();
  const sim::Node* const node = world.find(named != nullptr ? group.node_name(1) : probe.service);
  const std::string directory = group.image ? group.image->working_directory : group.directory;
  const std::string path = std::filesystem::path("/") / directory / probe.file;
  // Without a journal on disk, a copy from the middle of a commit could not be repaired.
  for (const SteadyTime limit = env.steady_now() + 5s; env.steady_now() < limit;) {
    co_await env.sleep_for(1ms);
    programs::PathResolver* const files = node == nullptr ? nullptr : tools_.files_of(node->id());
    if (files == nullptr || !files->locate(path, true).is(S_IFREG))
      co_return fail(ErrorCode::refused, missing_sqlite_file(probe, directory));
    const programs::Location file = files->locate(files->open(path, O_RDONLY));
    if (named != nullptr && file.is_private() && world.find(group.node_name(2)) != nullptr) {
      co_return fail(ErrorCode::invalid,
                     fmt::format("each replica has its own {}. Share it in {}, or choose one with "
                                 "service = \"{}\"",
                                 probe.file, programs::shared_dir, node->name()));
    }
    const std::string real =
        files->read_proc_link(fmt::format("/proc/self/fd/{}", file.base.number()));
    sqlite_paths_[probe.file] = real;
    if (!programs::has_sqlite_writer(file) || files->locate(real + "-wal", true).exists() ||
        files->locate(real + "-journal", true).exists())
      co_return query_sqlite_copy(*files, real, probe.text, env.wall_now());
  }
  co_return fail(ErrorCode::refused, "its SQLite file stayed locked");
}

Task<std::string> ProbeRunner::send_on_kept_connection(Env& env, NodeGroup service,
                                                       std::string text) {
  const std::string key = service.name + "/" + service.access.database;
  StoreConnection& connection =
      connections_.at(env.id()).try_emplace(key, service, tools_).first->second;
  if (service.kind->protocol == "redis") {
    const std::vector<Words> commands(1, split_command(text));
    const Result<std::vector<Datum>> replies = co_await connection.call(env, commands);
    co_return replies ? "" : replies.error().text;
  }
  const Result<Rows> rows = co_await connection.query(env, text);
  co_return rows ? "" : rows.error().text;
}

Task<Result<Rows>> ProbeRunner::value_of(Env& env, Probe probe, Variables counts) {
  Result<Rows> rows = co_await rows_of(env, probe, std::move(counts));
  if (!rows || probe.kind != Probe::Kind::calls) co_return rows;
  co_return Rows(1, Row(1, protocols::number_value(std::to_string(rows->size()))));
}

Task<Result<Rows>> ProbeRunner::rows_of(Env& env, Probe probe, Variables counts) {
  const std::string text = fill_in(probe.text, counts);
  if (probe.kind == Probe::Kind::constant) co_return Rows(1, Row(1, constant_value(text)));
  if (probe.kind == Probe::Kind::calls) co_return calls_in(probe);
  if (probe.kind == Probe::Kind::sqlite) {
    probe.text = text;
    Result<Rows> rows = co_await query_sqlite(env, probe);
    co_return rows;
  }
  if (probe.kind == Probe::Kind::command) {
    const Result<ToolResult> result = co_await run_command(env, probe, counts);
    if (!result) co_return fail(result.error());
    if (!result->succeeded()) co_return fail(ErrorCode::refused, "its query " + result->describe());
    Rows lines;
    for (const std::string& line : result->lines) {
      if (!line.empty()) lines.emplace_back(1, protocols::string_value(line));
    }
    co_return lines;
  }
  NodeGroup service = *deployment_.find(probe.service);
  if (probe.kind == Probe::Kind::redis) {
    const std::vector<std::string> databases = databases_of(probe);
    if (databases.size() > 1) co_return fail(ErrorCode::invalid, ask_for_database(probe));
    service.access.database = databases.front();
  } else if (!probe.database.empty()) {
    service.access.database = probe.database;
  }
  const std::size_t first = log_.events.size();
  std::string failure;
  // Only the client knows its own commands, and several statements may leave a session changed.
  if (connections_.contains(env.id()) && probe.kind != Probe::Kind::mongodb &&
      stripped(text, " \t\r\n;").find_first_of(";\\") == std::string_view::npos) {
    failure = co_await send_on_kept_connection(env, service, text);
  } else {
    const Variables query{{"query", text}};
    programs::Program client =
        client_program(service, service.node_name(1), service.kind->query, query);
    const Result<ToolResult> result = co_await tools_.run(env, std::move(client));
    if (!result) co_return fail(result.error());
    if (probe.kind == Probe::Kind::mongodb) co_return printed_rows(*result);
    if (!result->succeeded()) failure = "its query " + result->describe();
  }
  for (std::size_t i = log_.events.size(); i-- > first;) {
    const Event& event = log_.events[i];
    const bool has_result = event.result.is_error() || !event.result.columns.empty() ||
                            (event.protocol == Protocol::redis && event.result.is_ok());
    if (event.client == env.name() && has_result) co_return rows_in(event);
  }
  if (failure.empty()) co_return Rows();
  co_return fail(ErrorCode::refused, failure);
}

}  // namespace lockstep::deployment
