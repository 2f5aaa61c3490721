// MySQL's and MariaDB's general query log, for GET_LOCK: who asked is in it, and who held follows,
// for the server grants a lock to one session at a time
// (dev.mysql.com/doc/refman/8.0/en/locking-functions.html).
#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>
#include <vector>

#include "formats/logs/lock_log.hpp"
#include "formats/logs/servers/lock_queue.hpp"
#include "formats/syntax/text_lines.hpp"
#include "formats/text/unicode.hpp"
#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

/// MariaDB, and MySQL before 5.7, write "261204  9:15:02".
std::optional<ClockText> clock_of_entry(std::string_view line) {
  constexpr std::size_t length = 15;
  const bool short_form = line.size() > length && line.find_first_not_of("0123456789") == 6 &&
                          line[6] == ' ' && line[9] == ':' && line[12] == ':';
  if (!short_form) return read_clock(line);
  std::optional<ClockText> clock =
      read_clock(fmt::format("20{}-{}-{} {}{}", line.substr(0, 2), line.substr(2, 2),
                             line.substr(4, 2), line[7] == ' ' ? '0' : line[7], line.substr(8, 7)));
  if (clock) clock->length = length;
  return clock;
}

/// What stands in the quotes behind this function's name.
std::optional<std::string_view> name_in(std::string_view line, const std::string& capitals,
                                        std::string_view function) {
  const std::size_t at = capitals.find(function);
  if (at == std::string::npos) return std::nullopt;
  const std::size_t open = line.find_first_of("'\"", at);
  if (open == std::string_view::npos) return std::nullopt;
  return line.substr(open + 1, line.find(line[open], open + 1) - open - 1);
}

class MysqlReader {
 public:
  MysqlReader(LockLog& log, ClockText first) : log_(log), queue_(log), time_(std::move(first)) {}

  void read(const PlacedText& line) {
    const std::optional<ClockText> clock = clock_of_entry(line.text);
    if (clock) time_ = *clock;
    std::size_t at = clock ? clock->length : 0;  // old versions tell each second once
    at = std::min(line.text.find_first_not_of(" \t", at), line.text.size());
    const std::size_t end = std::min(line.text.find_first_of(" \t", at), line.text.size());
    const std::string_view session = line.text.substr(at, end - at);
    const bool number = session.find_first_not_of("0123456789") == std::string_view::npos;
    if (session.empty() || !number) return;
    if (time_.length > 0) log_.east = time_.east.value_or(0);
    const LockEvent event{.time = WorldTime(Duration(time_.ns)),
                          .who = "session " + std::string(session),
                          .at = line.at,
                          .open = time_.open};
    give_up(event);
    std::erase_if(waiting_, [&](const Waiting& one) {  // who speaks again waits no more
      if (one.event.who != event.who) return false;
      LockEvent over = event;
      over.key = one.event.key;
      if (!queue_.holds(over)) queue_.leaves(over);
      return true;
    });
    does(event, line.text.substr(end));
  }

 private:
  struct Waiting {
    LockEvent event;
    WorldTime until;
  };

  void does(LockEvent event, std::string_view statement) {
    const std::string capitals = in_capitals(std::string(statement));
    if (capitals.find("PREPARE") < 10) return;  // its execution has a line of its own
    if (capitals.find("QUIT") < 3 || capitals.find("RELEASE_ALL_LOCKS(") != std::string::npos) {
      queue_.leaves_all(event);
    } else if (const auto let_go = name_in(statement, capitals, "RELEASE_LOCK(")) {
      event.key = *let_go;
      queue_.leaves(event);
    } else if (const auto taken = name_in(statement, capitals, "GET_LOCK(")) {
      event.key = *taken;
      const char* const name = taken->data() + taken->size();
      const std::string_view behind(name, static_cast<std::size_t>(statement.end() - name));
      const std::size_t digit = std::min(behind.find_first_of("-0123456789"), behind.size());
      int seconds = -1;  // it waits for as long as it takes
      std::from_chars(behind.data() + digit, behind.data() + behind.size(), seconds);
      if (seconds == 0) {
        queue_.tries(event);
        return;
      }
      if (seconds > 0) waiting_.push_back({event, event.time + std::chrono::seconds(seconds)});
      queue_.joins(std::move(event));
    }
  }

  /// Who has waited for as long as it said.
  void give_up(const LockEvent& now) {
    std::erase_if(waiting_, [&](Waiting& one) {
      if (one.until >= now.time) return false;
      one.event.time = one.until;
      if (!queue_.holds(one.event)) queue_.leaves(one.event);
      return true;
    });
  }

  LockLog& log_;
  LockQueue queue_;
  ClockText time_;
  std::vector<Waiting> waiting_;
};

}  // namespace

bool is_mysql_log(std::string_view beginning) {
  TextLines lines(beginning);
  while (const std::optional<PlacedText> line = lines.next()) {
    const std::size_t query = std::min(line->text.find(" Query\t"), line->text.find(" Execute\t"));
    if (query == std::string_view::npos) continue;
    if (in_capitals(std::string(line->text)).find("GET_LOCK(", query) != std::string::npos)
      return true;
  }
  return false;
}

LockLog read_mysql_log(std::string_view text) {
  LockLog log;
  std::optional<ClockText> first;  // stands for the lines above it, too
  for (TextLines lines(text); !first;) {
    const std::optional<PlacedText> line = lines.next();
    first = line ? clock_of_entry(line->text) : ClockText();
  }
  MysqlReader reader(log, *first);
  TextLines lines(text);
  while (const std::optional<PlacedText> line = lines.next()) reader.read(*line);
  return log;
}

}  // namespace lockstep
