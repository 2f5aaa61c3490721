#include "checker/work/footprint.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <span>

#include "checker/work/rows.hpp"
#include "core/lower_case.hpp"
#include "core/point.hpp"
#include "core/without_ids.hpp"

namespace lockstep {

bool calls_routine(const Event& event, const SqlSchema& schema) {
  if (event.name == "CALL" || event.name == "DO") return true;
  if (schema.routines.empty()) return false;
  const std::string statement = in_lower_case(event.statement);
  return std::ranges::any_of(schema.routines, [&](const std::string& routine) {
    return statement.find(routine + "(") != std::string::npos ||
           statement.find(routine + " (") != std::string::npos ||
           statement.find(routine + "\"(") != std::string::npos;
  });
}

bool replaces_resource(std::string_view method) {
  return method == "PUT" || method == "PATCH" || method == "DELETE";
}

std::string channel_of(const Event& event) {
  if (event.protocol == Protocol::redis) {
    const bool publishes = event.name == "PUBLISH" || event.name == "SPUBLISH";
    return publishes && !event.parameters.empty() ? event.parameters.front().bytes : "";
  }
  const bool notifies = event.protocol == Protocol::postgres &&
                        (event.name == "NOTIFY" ||
                         in_lower_case(event.statement).find("pg_notify") != std::string::npos);
  return notifies ? "notifications" : "";
}

std::vector<UnitStatement> statements_of(const EventLog& log,
                                         const std::vector<std::size_t>& visits) {
  std::vector<UnitStatement> statements;
  std::map<std::string, std::size_t> counts;
  for (const std::size_t visit : visits) {
    const std::string name = statement_at(log.visits[visit].point);
    statements.push_back({name, ++counts[name]});
  }
  return statements;
}

namespace {

using UseKind = DataUse::Kind;

class FootprintReader {
 public:
  FootprintReader(const Outcome& outcome, std::size_t unit)
      : log_(*outcome.record.events),
        units_(*log_.units),
        run_(units_.units.at(unit)),
        unnamed_(run_.changed) {
    footprint_.log = outcome.record.events;
    for (UnitStatement& place : statements_of(log_, run_.visits))
      footprint_.statements.push_back({std::move(place)});
    if (footprint_.statements.empty()) footprint_.statements.emplace_back();
    for (const std::size_t index : run_.events) {
      for (const DataAccess& access : log_.events[index].accesses) {
        if (!access.writes()) continue;
        unnamed_.erase(in_lower_case(access.object));
        unnamed_.erase(in_lower_case(without_ids(access.object)));
      }
    }
  }

  Footprint read() && {
    for (const std::size_t index : run_.events) {
      const Event& event = log_.events[index];
      if (is_preamble(event)) continue;
      for (const DataUse& use : uses_of(event)) place(use, event);
    }
    return std::move(footprint_);
  }

 private:
  FootprintStatement& statement_of(const Event& event) {
    const auto next = std::ranges::upper_bound(
        run_.visits, event.sent, {}, [this](std::size_t visit) { return log_.visits[visit].at; });
    return footprint_.statements[static_cast<std::size_t>(
        std::max<std::ptrdiff_t>(next - run_.visits.begin() - 1, 0))];
  }

  void place(DataUse use, const Event& event) {
    FootprintStatement& own = statement_of(event);
    if (reads_first_snapshot(event) && event.transaction && event.transaction != event.index) {
      const auto first = std::ranges::find_if(run_.events, [&](std::size_t index) {
        return log_.events[index].transaction == event.transaction &&
               !log_.events[index].accesses.empty();
      });
      if (first != run_.events.end() && *first < event.index)
        statement_of(log_.events[*first]).uses.push_back({UseKind::read, use.store, use.object});
    }
    if (use.kind != UseKind::read && event.transaction && is_sql(event.protocol)) {
      FootprintStatement* const commit =
          event.committed_by ? &statement_of(log_.events[*event.committed_by]) : nullptr;
      if (commit != nullptr && commit != &own) commit->uses.push_back(use);
      use.is_visible = commit == &own;
      own.commits_write |= commit == &own && !run_.changed.empty();
    }
    own.uses.push_back(std::move(use));
  }

  void add_sql_uses(const Event& event, const DataAccess& access, const std::string& store,
                    std::vector<DataUse>& uses) const {
    const SqlSchema& schema = *units_.schema;
    const std::string table = in_lower_case(access.object);
    DataUse use{access.writes() || !event.locks.empty() ? UseKind::write : UseKind::read, store,
                table};
    // The conditions of a join do not say which of its tables they concern.
    if (event.accesses.size() == 1 && !access.server_picks_rows) {
      use.event = &event;
      use.access = &access;
    }
    if (access.kind == DataAccess::Kind::create && !access.is_conditional && access.has_effect)
      use.kind = UseKind::insert;
    if (schema.views.contains(table)) use = {use.kind, store};
    uses.push_back(use);
    if (!access.writes()) return;
    if (schema.tables_with_triggers.contains(table)) uses.push_back({UseKind::read, store, table});
    if (schema.tables_with_triggers.contains(table) || access.kind == DataAccess::Kind::remove) {
      for (const std::string& other : unnamed_) uses.push_back({UseKind::write, store, other});
    }
    const auto children = schema.children.find(table);
    if (access.kind != DataAccess::Kind::remove || children == schema.children.end()) return;
    for (const std::string& child : children->second)
      uses.push_back({UseKind::write, store, child});
  }

  std::vector<DataUse> uses_of(const Event& event) const {
    const std::string store = event.connection ? log_.connections[*event.connection].store : "";
    const auto service = units_.is_read.find(group_of_node(store));
    // The statements of another program belong to the unit. Other calls to a stub have no order.
    if (is_over_http(event.protocol) && service == units_.is_read.end()) return {};
    std::vector<DataUse> uses;
    if (event.protocol == Protocol::http && service->second) {
      if (replaces_resource(event.name)) uses.push_back({UseKind::write, store, event.statement});
      return uses;
    }
    const bool is_opaque = event.protocol == Protocol::unknown || is_over_http(event.protocol) ||
                           !event.is_understood || is_coordination(event.protocol) ||
                           event.protocol == Protocol::nats ||
                           (is_sql(event.protocol) && calls_routine(event, *units_.schema));
    if (is_opaque) uses = {{UseKind::read, store}, {UseKind::write, store}};
    const bool reads_any_key = event.name == "KEYS" || event.name == "SCAN" ||
                               event.name == "DBSIZE" || event.name == "RANDOMKEY" ||
                               event.name.starts_with("SORT");
    if (event.protocol == Protocol::redis && reads_any_key) uses.push_back({UseKind::read, store});
    if (const std::string channel = channel_of(event); !channel.empty())
      uses.push_back({UseKind::write, store + " channels", channel});
    for (const LockOperation& lock : event.locks) {
      if (lock.scope != LockOperation::Scope::key && event.accesses.empty())
        uses.push_back({UseKind::write, store + " locks", lock.is_identified ? lock.lock : ""});
    }
    for (const DataAccess& access : event.accesses) {
      if (is_sql(event.protocol)) {
        add_sql_uses(event, access, store, uses);
      } else {
        // A script may take another branch, and the call that locks a file writes nothing.
        const bool may_write =
            access.writes() || !event.script.empty() || event.action == Event::Action::lock;
        uses.push_back({may_write ? UseKind::write : UseKind::read, store, access.object});
      }
    }
    return uses;
  }

  const EventLog& log_;
  const UnitLog& units_;
  const UnitRun& run_;
  std::set<std::string> unnamed_;  // the tables that only a trigger or a cascade has changed
  Footprint footprint_;
};

/// A collation may ignore case and trailing spaces, and a UUID has several spellings.
bool selects_other_spelling(const DataAccess& one, const DataAccess& other) {
  const auto plain = [](const Field& field) {
    std::string text = in_lower_case(field.value.bytes);
    std::erase_if(text, [](unsigned char c) { return std::ispunct(c) != 0 || c == ' '; });
    return text;
  };
  return std::ranges::any_of(one.where, [&](const Field& field) {
    return std::ranges::any_of(row_key_of(other), [&](const Field& rival) {
      return rival.name == field.name && rival.value.bytes != field.value.bytes &&
             plain(rival) == plain(field);
    });
  });
}

bool conflict(const DataUse& own, const DataUse& other, RowMatch rows) {
  if (own.store != other.store || (own.kind == other.kind && own.kind != UseKind::write) ||
      (!own.is_visible && other.kind == UseKind::read))
    return false;
  if (own.object.empty() || other.object.empty()) return true;
  if (rows == RowMatch::any_rows) return without_ids(own.object) == without_ids(other.object);
  return own.object == other.object &&
         (own.access == nullptr || other.access == nullptr ||
          may_meet({own.event, own.access}, {other.event, other.access}) ||
          selects_other_spelling(*own.access, *other.access) ||
          selects_other_spelling(*other.access, *own.access));
}

bool conflicts_with(const DataUse& use, const std::vector<Footprint>& rivals, RowMatch rows) {
  for (const Footprint& rival : rivals) {
    for (const FootprintStatement& statement : rival.statements) {
      for (const DataUse& other : statement.uses) {
        if (conflict(use, other, rows)) return true;
      }
    }
  }
  return false;
}

/// An insert draws its ID or its time before the commit shows it, so a reader may see the rival's
/// later row first, and then skip this one.
bool may_be_overtaken(const FootprintStatement& statement, const std::vector<Footprint>& rivals,
                      RowMatch rows) {
  return std::ranges::any_of(statement.uses, [&](const DataUse& use) {
    return use.kind == UseKind::insert && !use.is_visible &&
           conflicts_with({UseKind::insert, use.store, use.object}, rivals, rows) &&
           conflicts_with({UseKind::read, use.store, use.object}, rivals, rows);
  });
}

}  // namespace

bool Footprint::writes() const {
  return std::ranges::any_of(statements, [](const FootprintStatement& one) {
    return std::ranges::any_of(one.uses,
                               [](const DataUse& use) { return use.kind != UseKind::read; });
  });
}

Footprint footprint_of(const Outcome& outcome, std::size_t unit) {
  return FootprintReader(outcome, unit).read();
}

std::set<std::string> tables_with_refused_inserts(const std::vector<Footprint>& units) {
  std::set<std::string> tables;
  for (const Footprint& unit : units) {
    for (const FootprintStatement& statement : unit.statements) {
      for (const DataUse& use : statement.uses) {
        if (use.access != nullptr && use.access->kind == DataAccess::Kind::create &&
            use.event->result.is_error())
          tables.insert(use.object);
      }
    }
  }
  return tables;
}

void let_inserts_conflict(const std::set<std::string>& tables, Footprint& unit) {
  for (FootprintStatement& statement : unit.statements) {
    for (DataUse& use : statement.uses) {
      if (use.kind == UseKind::insert && tables.contains(use.object)) use.kind = UseKind::write;
    }
  }
}

bool is_failed_write(const Event& event) {
  const auto has_failed = [&](const DataAccess& access) {
    return access.writes() && (!access.has_effect || !event.committed_by);
  };
  const auto is_refused = [](const LockOperation& lock) {
    return lock.kind == LockOperation::Kind::acquire && !lock.succeeded;
  };
  return event.result.is_error() || std::ranges::any_of(event.accesses, has_failed) ||
         std::ranges::any_of(event.locks, is_refused);
}

std::vector<std::size_t> conflicts_of(const Footprint& unit, const std::vector<Footprint>& rivals,
                                      RowMatch rows) {
  std::vector<std::size_t> found;
  for (std::size_t i = 0; i < unit.statements.size(); ++i) {
    if (std::ranges::any_of(unit.statements[i].uses,
                            [&](const DataUse& use) { return conflicts_with(use, rivals, rows); }))
      found.push_back(i);
  }
  return found;
}

std::vector<UnitStatement> stops_of(const Footprint& unit, const std::vector<Footprint>& rivals,
                                    RowMatch rows) {
  const std::vector<std::size_t> conflicts = conflicts_of(unit, rivals, rows);
  std::vector<UnitStatement> stops;
  const bool is_first_stop_needed =
      !conflicts.empty() && std::ranges::any_of(std::span(unit.statements).first(conflicts.front()),
                                                [&](const FootprintStatement& one) {
                                                  return may_be_overtaken(one, rivals, rows);
                                                });
  for (const std::size_t i : conflicts) {
    const FootprintStatement& statement = unit.statements[i];
    if (i != conflicts.front() || is_first_stop_needed) stops.push_back(statement.place);
    const auto reads_their_data = [&](const DataUse& use) {
      return use.kind == UseKind::read && conflicts_with(use, rivals, rows);
    };
    if (statement.commits_write && std::ranges::any_of(statement.uses, reads_their_data))
      stops.emplace_back(statement.place).is_inside = true;
  }
  return stops;
}

std::set<std::size_t> stops_around(const std::vector<std::size_t>& conflicts) {
  std::set<std::size_t> stops;
  for (std::size_t i = 1; i < conflicts.size(); ++i)
    stops.insert({conflicts[i - 1] + 1, conflicts[i]});
  return stops;
}

}  // namespace lockstep
