#include "reports/diagnosis/data_race.hpp"

#include <algorithm>
#include <cctype>
#include <map>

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
bool is_atomic_update(const WireStatement& write) {
  const std::string& text = write.text;
  const bool is_relative =
      text.find(" + ") != std::string::npos || text.find(" - ") != std::string::npos;
  return is_relative || text.find("INCR") < 2 || text.find("DECR") < 2;
}

}  // namespace

bool has_whole_word(std::string_view text, std::string_view word) {
  const auto is_in_name = [&](std::size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  for (std::size_t at = text.find(word); !word.empty() && at != text.npos;
       at = text.find(word, at + 1)) {
    if ((at == 0 || !is_in_name(at - 1)) && !is_in_name(at + word.size())) return true;
  }
  return false;
}

std::vector<const WireStatement*> writes_behind(const ApplicationLog& log,
                                                const std::string& queries) {
  std::vector<const WireStatement*> all;
  std::vector<const WireStatement*> named;
  for (const WireStatement& statement : log.statements) {
    if (statement.kind != WireStatementKind::write || statement.committed == WorldTime::max())
      continue;
    all.push_back(&statement);
    if (has_whole_word(queries, statement.object)) named.push_back(&statement);
  }
  return named.empty() ? all : named;
}

std::optional<DataRace> find_data_race(const ApplicationLog& log,
                                       const std::vector<const WireStatement*>& writes) {
  const std::map<const WireStatement*, Reads> reads = reads_before_writes(log);
  for (std::size_t later = 0; later < writes.size(); ++later) {
    const WireStatement* const second = writes[later];
    if (reads.at(second).empty() || is_atomic_update(*second)) continue;
    const WireStatement* const second_read = reads.at(second).front();
    for (std::size_t earlier = later; earlier-- > 0 && later - earlier <= most_rivals;) {
      const WireStatement* const first = writes[earlier];
      if (first->object != second->object || first->committed < second_read->sent) continue;
      const Reads& candidates = reads.at(first);
      const auto first_read = std::ranges::find_if(candidates, [&](const WireStatement* read) {
        return read != second_read && read->text == second_read->text &&
               read->reply == second_read->reply;
      });
      if (first_read != candidates.end()) return DataRace{*first_read, first, second_read, second};
    }
  }
  return std::nullopt;
}

}  // namespace lockstep::reports
