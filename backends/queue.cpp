#include "backends/queue.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

namespace lockstep {
namespace {

std::string_view cut(std::string_view& text, char at) {
  const std::size_t end = std::min(text.find(at), text.size());
  const std::string_view piece = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return piece;
}

/// A contender as it stands in the text of a line.
struct ContenderRow {
  explicit ContenderRow(std::string_view row) : owner(cut(row, '\t')) {
    const std::string_view number = cut(row, '\t');
    std::uint32_t index = index_of(no_node);
    std::from_chars(number.data(), number.data() + number.size(), index);
    client = NodeId{index};
    kind = row;
  }
  bool reads() const { return kind == "read"; }

  std::string_view owner;
  NodeId client = no_node;
  std::string_view kind;
};

std::string_view rows_in(const std::optional<std::string>& text) {
  return text ? std::string_view(*text) : std::string_view();
}

/// The first rows of a line: those who hold.
std::string_view holders(std::string_view line, std::int64_t permits) {
  std::string_view rest = line;
  bool only_readers = true;
  for (std::int64_t place = 0; !rest.empty(); ++place) {
    std::string_view behind = rest;
    const std::string_view row = cut(behind, '\n');
    only_readers = only_readers && row.ends_with("\tread");
    if (place >= permits && !only_readers) break;
    rest = behind;
  }
  return line.substr(0, line.size() - rest.size());
}

/// Tells those rows of `line`, in their order, that `other` lacks. A line that nobody leaves grows
/// long, and most changes are at its end: equal beginnings cost one comparison each.
template <class Hear>
void only_in(std::string_view line, std::string_view other, Hear hear) {
  constexpr std::size_t short_line = 256;
  std::set<std::string_view> of_long_line;
  const auto has = [&](std::string_view row) {
    std::string_view rest = other;
    if (other.size() <= short_line) {
      while (!rest.empty()) {
        if (cut(rest, '\n') == row) return true;
      }
      return false;
    }
    if (of_long_line.empty()) {
      while (!rest.empty()) of_long_line.insert(cut(rest, '\n'));
    }
    return of_long_line.contains(row);
  };
  while (!line.empty()) {
    std::string_view behind = other;
    std::string_view rest = line;
    if (cut(rest, '\n') != cut(behind, '\n')) break;
    line = rest;
    other = behind;
  }
  while (!line.empty()) {
    const std::string_view row = cut(line, '\n');
    if (!has(row)) hear(ContenderRow(row));
  }
}

}  // namespace

void join_queue_text(std::optional<std::string>& text, const Contender& one) {
  if (text) {
    *text += '\n';
  } else {
    constexpr std::size_t usual_size = 96;
    text.emplace().reserve(usual_size);
  }
  std::array<char, 10> number{};
  char* const end =
      std::to_chars(number.data(), number.data() + number.size(), index_of(one.client)).ptr;
  *text += one.owner;
  *text += '\t';
  text->append(number.data(), static_cast<std::size_t>(end - number.data()));
  *text += '\t';
  *text += one.kind;
}

std::optional<std::string> queue_text(const std::vector<Contender>& line) {
  std::optional<std::string> text;
  for (const Contender& one : line) join_queue_text(text, one);
  return text;
}

std::vector<Contender> queue_in(const std::optional<std::string>& text) {
  std::vector<Contender> line;
  for (std::string_view rest = rows_in(text); !rest.empty();) {
    const ContenderRow row(cut(rest, '\n'));
    line.push_back({std::string(row.owner), row.client, std::string(row.kind)});
  }
  return line;
}

void interpret_line(const KeyChange& change, std::string_view prefix, std::int64_t permits,
                    std::vector<GrantNote>& out) {
  if (!change.key.starts_with(prefix)) return;
  const std::string lock = change.key.substr(prefix.size());
  const std::string_view before = holders(rows_in(change.before), permits);
  const std::string_view after = holders(rows_in(change.after), permits);
  const auto note = [&](GrantChange what) {
    return [&out, &lock, what](const ContenderRow& one) {
      out.push_back({lock, what, std::string(one.owner), one.client, one.reads()});
    };
  };
  const bool by_itself = change.cause != ChangeCause::command;
  only_in(before, after, note(by_itself ? GrantChange::expired : GrantChange::released));
  only_in(after, before, note(GrantChange::granted));
}

void interpret_line_queue(const KeyChange& change, std::string_view prefix,
                          std::vector<QueueNote>& out) {
  if (!change.key.starts_with(prefix)) return;
  const std::string lock = change.key.substr(prefix.size());
  const auto note = [&](bool joined) {
    return [&out, &lock, joined](const ContenderRow& one) {
      out.push_back({lock, std::string(one.owner), joined});
    };
  };
  only_in(rows_in(change.before), rows_in(change.after), note(false));
  only_in(rows_in(change.after), rows_in(change.before), note(true));
}

}  // namespace lockstep
