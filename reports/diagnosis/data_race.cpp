#include "reports/diagnosis/data_race.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <tuple>

#include "core/checked_objects.hpp"

namespace lockstep::reports {
namespace {

/// Each write is compared with this many before it, which keeps the search linear.
constexpr std::size_t most_rivals = 32;

/// For each write, the reads of the same object that its client had got before, newest first.
using Reads = std::vector<const WireStatement*>;

std::map<const WireStatement*, Reads> reads_before_writes(const ApplicationLog& log) {
  std::map<const WireStatement*, Reads> before;
  std::map<std::pair<std::string, std::string>, Reads> recent;  // by client and object
  for (const WireStatement& statement : log.statements) {
    Reads& reads = recent[{statement.client, statement.object}];
    if (statement.kind == WireStatementKind::read && !statement.failed) {
      reads.insert(reads.begin(), &statement);
      reads.resize(std::min(reads.size(), most_rivals));
    }
    if (statement.kind != WireStatementKind::write) continue;
    // A client with one connection for each task has read on the connection that writes.
    Reads& own = before[&statement];
    std::ranges::copy_if(reads, std::back_inserter(own), [&](const WireStatement* read) {
      return read->connection == statement.connection && read->answered <= statement.sent;
    });
    if (own.empty()) own = reads;
  }
  return before;
}

/// `count = count + 1` does not depend on what the client has read.
bool is_atomic_update(const Event& write) {
  return std::ranges::all_of(write.accesses, [](const DataAccess& access) {
    return !access.writes() || access.kind == DataAccess::Kind::take ||
           (access.kind == DataAccess::Kind::adjust &&
            (access.values.empty() || std::ranges::any_of(access.values, &Field::is_relative)));
  });
}

bool got_same_answer(const Event& one, const Event& other) {
  return std::tie(one.name, one.statement, one.parameters, one.database, one.result.rows) ==
         std::tie(other.name, other.statement, other.parameters, other.database, other.result.rows);
}

}  // namespace

const Event& event_of(const Record& record, const WireStatement& statement) {
  const auto index = static_cast<std::size_t>(&statement - record.application.statements.data());
  return record.events->events[record.events->statements.at(index)];
}

bool writes_item(const Event& write, std::string_view item) {
  const auto is_in_name = [](std::string_view text, std::size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  const auto has_item = [&](const Field& field) {
    const std::string_view text = field.value.bytes;
    for (std::size_t at = text.find(item); at != text.npos; at = text.find(item, at + 1)) {
      if (!is_in_name(text, at - 1) && !is_in_name(text, at + item.size())) return true;
    }
    return false;
  };
  return !item.empty() && std::ranges::any_of(write.accesses, [&](const DataAccess& access) {
    return std::ranges::any_of(access.values, has_item) ||
           std::ranges::any_of(access.where, has_item);
  });
}

std::vector<const WireStatement*> committed_writes(const Record& record) {
  std::vector<const WireStatement*> writes;
  for (const WireStatement& statement : record.application.statements) {
    if (statement.kind == WireStatementKind::write && statement.committed != never) {
      writes.push_back(&statement);
    }
  }
  return writes;
}

std::vector<const WireStatement*> writes_behind_invariants(const Record& record) {
  const std::vector<const WireStatement*> all = committed_writes(record);
  if (all.empty()) return {};
  const std::set<std::string> objects = checked_objects(*record.events);
  std::vector<const WireStatement*> named;
  std::ranges::copy_if(all, std::back_inserter(named),
                       [&](const WireStatement* write) { return objects.contains(write->object); });
  return named.empty() ? all : named;
}

std::optional<DataRace> find_data_race(const Record& record,
                                       const std::vector<const WireStatement*>& writes) {
  const std::map<const WireStatement*, Reads> reads = reads_before_writes(record.application);
  for (std::size_t later = 0; later < writes.size(); ++later) {
    const WireStatement* const second = writes[later];
    if (reads.at(second).empty() || is_atomic_update(event_of(record, *second))) continue;
    const WireStatement* const second_read = reads.at(second).front();
    for (std::size_t earlier = later; earlier-- > 0 && later - earlier <= most_rivals;) {
      const WireStatement* const first = writes[earlier];
      if (first->object != second->object || first->committed < second_read->sent) continue;
      const Reads& candidates = reads.at(first);
      const auto first_read = std::ranges::find_if(candidates, [&](const WireStatement* read) {
        return read != second_read &&
               got_same_answer(event_of(record, *read), event_of(record, *second_read));
      });
      if (first_read != candidates.end()) return DataRace{*first_read, first, second_read, second};
    }
  }
  return std::nullopt;
}

}  // namespace lockstep::reports
