#include "programs/deployment/directed/changed_data.hpp"

#include <algorithm>
#include <ranges>

#include "core/point.hpp"
#include "formats/syntax/json_writer.hpp"
#include "programs/deployment/directed/data_fields.hpp"
#include "programs/deployment/load/load_generator.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/entered_mask.hpp"

namespace lockstep::deployment {
namespace {

std::string protocol_of(const NodeGroup& service) {
  return service.kind == nullptr ? "" : service.kind->protocol;
}

}  // namespace

ChangedData::ChangedData(const Deployment& deployment, ToolRunner& tools, ProbeRunner& probes,
                         const EventLog& log, HttpStubs& stubs)
    : deployment_(deployment), probes_(probes), log_(log), stubs_(stubs) {
  for (NodeGroup service : deployment.services) {
    const std::string protocol = protocol_of(service);
    if (protocol == "mysql") stores_.push_back({service.name, "", watch_mysql(service, tools)});
    if (protocol == "redis") stores_.push_back({service.name, "", watch_redis(service, tools)});
    if (protocol != "postgres") continue;
    Words databases{service.access.database};
    for (const std::string& other : service.access.other_databases) add_once(databases, other);
    for (const std::string& database : databases) {
      service.access.database = database;
      stores_.push_back({service.name, database, watch_postgres(service, tools)});
    }
  }
}

void ChangedData::describe(UnitLog& log) const {
  for (const NodeGroup& service : deployment_.services) {
    log.is_read[service.name] =
        service.stub || is_any_of(protocol_of(service), {"postgres", "mysql", "redis", "mongodb"});
  }
  log.unwatched = unwatched_;
  log.schema = schema_;
}

Task<Result<void>> ChangedData::begin(Env& env, bool will_undo) {
  for (Store& store : stores_) {
    const Result<void> done = co_await store.watched->begin(env, *schema_, will_undo);
    if (!done) co_return done;
  }
  const Result<PhaseChanges> phase = co_await end_phase(env, Audit::none);
  accept_state();
  co_return phase ? Result<void>() : fail(phase.error());
}

void ChangedData::accept_state() {
  has_lasting_change_ = false;
  unwatched_.clear();
  collections_.clear();
}

void ChangedData::note_request(const Event& event) {
  const bool is_recorded = event.client == http_load_node && is_data_store(event.protocol);
  if (!(log_.is_from_application(event) || is_recorded) || event.protocol == Protocol::output)
    return;
  const bool writes = std::ranges::any_of(event.accesses, &DataAccess::writes);
  if (!event.connection) {
    has_lasting_change_ |= writes;
    return;
  }
  if (event.replied == never && log_.connections[*event.connection].closed == never)
    unanswered_.push_back(&event);
  const NodeGroup* const service = deployment_.find(group_of_node(event.server));
  const bool is_program =
      std::ranges::count(deployment_.services, group_of_node(event.server), &NodeGroup::name) == 0;
  if (is_program || service->stub) return;
  const auto store = std::ranges::find_if(stores_, [&](const Store& one) {
    return one.service == service->name && (one.database.empty() || one.database == event.database);
  });
  if (store != stores_.end() && event.protocol != Protocol::unknown)
    return store->requests.push_back(&event);
  has_lasting_change_ |= may_change(event) || event.replied == never;
  if (writes && event.protocol == Protocol::postgres && service->kind != nullptr)
    unwatched_.insert(service->name + "/" + event.database);
  for (const DataAccess& access : event.accesses) {
    if (protocol_of(*service) == "mongodb" && access.writes() && access.has_effect)
      collections_.insert({service->name, event.database, access.object});
  }
}

void ChangedData::add_calls_to_stubs(DataItems& items) {
  std::map<std::string, std::size_t>& counts =
      calls_.emplace_back(calls_.empty() ? decltype(calls_)::value_type() : calls_.back());
  for (const NodeGroup& service : deployment_.services) {
    const std::vector<protocols::WholeHttpMessage> calls = stubs_.calls_of(service.name);
    for (const protocols::WholeHttpMessage& call :
         calls | std::views::drop(std::exchange(counts[service.name], calls.size()))) {
      if (is_any_of(call.method, {"GET", "HEAD"})) continue;
      items.emplace_back(DataItem{service.name}).fields["call"] = call.method + " " + call.target;
      add_data_field(items.back(), "body", call.body);
      for (const auto& [name, value] : call.headers) {
        if (name != "content-length") items.back().fields["header." + name] = value;
      }
    }
  }
}

Task<Result<PhaseChanges>> ChangedData::end_phase(Env& env, Audit audit) {
  // The requests are collected afterward, so they include any that a timer sends meanwhile.
  for (Store& store : stores_) {
    const Result<void> begun = co_await store.watched->begin_audit(env, audit);
    if (!begun) co_return fail(begun.error());
  }
  for (const Event* request : std::exchange(unanswered_, {})) note_request(*request);
  for (; next_event_ < log_.events.size(); ++next_event_) note_request(log_.events[next_event_]);
  PhaseChanges phase;
  for (Store& store : stores_) {
    const Requests requests = std::exchange(store.requests, {});
    const Result<void> ended = co_await store.watched->end_phase(env, requests, phase);
    if (!ended) co_return fail(ended.error());
  }
  unwatched_.insert(phase.unwatched.begin(), phase.unwatched.end());
  unexplained_.insert(phase.unexplained.begin(), phase.unexplained.end());
  has_lasting_change_ |= phase.is_lasting || !unwatched_.empty() || !unexplained_.empty();
  add_calls_to_stubs(phase.items);
  co_return phase;
}

DataItems ChangedData::keys_changed_after(std::size_t phases) const {
  DataItems items;
  for (const Store& store : stores_)
    std::ranges::move(store.watched->keys_changed_after(phases), std::back_inserter(items));
  return items;
}

Task<Result<void>> ChangedData::keep_first_phases(Env& env, std::size_t count) {
  calls_.resize(count);
  for (const auto& [stub, calls] : calls_.back()) stubs_.keep_first_calls(stub, calls);
  for (Store& store : stores_) {
    const Result<void> done = co_await store.watched->keep_first_phases(env, count);
    if (!done) co_return done;
  }
  co_return Result<void>();
}

Task<Result<void>> ChangedData::skip_ids(Env& env, Order order) {
  for (std::string& key : order.counters) {
    if (deployment_.entered_mask) key = deployment_.entered_mask->unmasked(key);
  }
  for (Store& store : stores_) {
    const Result<void> done =
        co_await store.watched->skip_ids(env, order.skipped_ids, order.counters);
    if (!done) co_return done;
  }
  co_return Result<void>();
}

Task<Result<void>> ChangedData::set_gate(Env& env, bool is_closed) {
  for (Store& store : stores_) {
    const Result<void> done = co_await store.watched->set_gate(env, is_closed);
    if (!done) co_return done;
  }
  co_return Result<void>();
}

Task<Result<DataItems>> ChangedData::read_documents(Env& env) {
  DataItems items;
  for (const Words& place : collections_) {
    const std::string query =
        fill_in(R"({"aggregate": {name}, "pipeline": [{"$replaceWith": {"item": "$$ROOT"}}]})",
                {{"name", json_quoted(place[2])}});
    const Probe probe{Probe::Kind::mongodb, query, place[0], place[1]};
    const Result<Rows> rows = co_await probes_.rows_of(env, probe, Variables());
    if (!rows) co_return fail(rows.error());
    for (const Row& row : *rows)
      add_data_field(items.emplace_back(DataItem{place[2]}), "", row.at(0).bytes);
  }
  co_return items;
}

}  // namespace lockstep::deployment
