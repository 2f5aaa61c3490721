// Lists: fair locks queue their waiters in one.
#include <algorithm>

#include "backends/redis/commands.hpp"
#include "backends/redis/expiry.hpp"
#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

enum class End : std::uint8_t { head, tail };

Reply push(Call& call, End end, bool only_if_present) {
  auto list = modify_as<List>(call);
  if (list.wrong()) return wrong_type();
  if (list.absent() && only_if_present) return Reply::integer(0);
  if (list.absent()) list = as<List>(&call.db.create(call.key(), List()));
  for (std::size_t i = 2; i < call.size(); ++i) {
    const auto place = end == End::head ? list.value->begin() : list.value->end();
    list.value->insert(place, call.word(i));
  }
  finish_change(call, list, event_list, end == End::head ? "lpush" : "rpush");
  return Reply::integer(static_cast<std::int64_t>(list.value ? list.value->size() : 0));
}

std::string take(List& list, End end) {
  const auto place = end == End::head ? list.begin() : list.end() - 1;
  std::string element = std::move(*place);
  list.erase(place);
  return element;
}

Reply pop(Call& call, End end) {
  const bool counted = call.size() == 3;
  if (call.size() > 3) return wrong_arity(lowercase(call.word(0)));
  std::int64_t count = 1;
  if (counted) {
    const auto parsed = parse_integer(call.word(2));
    if (!parsed || *parsed < 0) return not_positive();
    count = *parsed;
  }
  auto list = modify_as<List>(call);
  if (list.absent()) return counted ? Reply::nil_array() : Reply::nil();
  if (list.wrong()) return wrong_type();
  std::vector<Reply> taken;
  for (; count > 0 && !list.value->empty(); --count) {
    taken.push_back(Reply::bulk(take(*list.value, end)));
  }
  if (!taken.empty()) finish_change(call, list, event_list, end == End::head ? "lpop" : "rpop");
  return counted ? Reply::array(std::move(taken)) : std::move(taken.front());
}

std::optional<End> parse_end(std::string_view word) {
  if (equal_ignoring_case(word, "left")) return End::head;
  return equal_ignoring_case(word, "right") ? std::optional(End::tail) : std::nullopt;
}

/// Moves an element from the first key to the second, which may be the same.
Reply move_element(Call& call, End from, End to) {
  const std::string& target_key = call.word(2);
  auto source = modify_as<List>(call);
  if (source.absent()) return Reply::nil();
  if (source.wrong()) return wrong_type();
  auto target = modify_or_create<List>(call, target_key);
  if (target.wrong()) return wrong_type();
  const bool rotates = source.entry == target.entry;
  // The database records the change of one key at a time, so the source loses its element last.
  const std::string element = from == End::head ? source.value->front() : source.value->back();
  if (rotates) take(*source.value, from);
  target.value->insert(to == End::head ? target.value->begin() : target.value->end(), element);
  finish_change(call, target_key, target, event_list, to == End::head ? "lpush" : "rpush");
  source = modify_as<List>(call);
  if (!rotates) take(*source.value, from);
  finish_change(call, source, event_list, from == End::head ? "lpop" : "rpop");
  return Reply::bulk(element);
}

Reply move_or_block(Call& call, End from, End to) {
  const auto ms = parse_timeout(call.words.back());
  if (!ms) return ms.error();
  Reply reply = move_element(call, from, to);
  if (reply.is_nil()) block(call, "list", {{call.key(), call.words}}, *ms);
  return reply;
}

Reply move_between_named_ends(Call& call, Reply (*move)(Call&, End, End)) {
  const auto from = parse_end(call.word(3));
  const auto to = parse_end(call.word(4));
  return from && to ? move(call, *from, *to) : syntax_error();
}

struct PositionOptions {
  std::int64_t rank = 1;  // which match is the first to be returned; negative: from the tail
  std::optional<std::int64_t> count;
  std::int64_t most_compared = 0;
};

std::optional<Reply> parse_position_options(const Call& call, PositionOptions& options) {
  for (std::size_t at = 3; at < call.size(); at += 2) {
    if (at + 1 == call.size()) return syntax_error();
    const std::string option = uppercase(call.word(at));
    const auto number = parse_integer(call.word(at + 1));
    if (option == "RANK") {
      if (!number) return not_an_integer();
      options.rank = *number;
      if (options.rank != 0) continue;
      return Reply::error(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or "
          "use negative to start from the end of the list");
    }
    if (option != "COUNT" && option != "MAXLEN") return syntax_error();
    if (!number || *number < 0) return Reply::error("ERR " + option + " can't be negative");
    if (option == "COUNT") {
      options.count = number;
    } else {
      options.most_compared = *number;
    }
  }
  return std::nullopt;
}

/// Removes up to `count` equal elements from one end (0: all); gives how many went.
std::int64_t remove_equal(List& list, std::int64_t count, const std::string& element) {
  const bool from_tail = count < 0;
  if (from_tail) std::reverse(list.begin(), list.end());
  const std::uint64_t most =
      from_tail ? std::uint64_t{0} - static_cast<std::uint64_t>(count)
                : (count == 0 ? ~std::uint64_t{0} : static_cast<std::uint64_t>(count));
  std::uint64_t removed = 0;
  std::erase_if(list, [&](const std::string& each) {
    const bool go = removed < most && each == element;
    removed += go;
    return go;
  });
  if (from_tail) std::reverse(list.begin(), list.end());
  return static_cast<std::int64_t>(removed);
}

/// The index that a possibly negative one means; nothing when it is out of the list.
std::optional<std::size_t> place_of(const List& list, std::int64_t index) {
  const auto size = static_cast<std::int64_t>(list.size());
  const std::int64_t place = index < 0 ? index + size : index;
  if (place < 0 || place >= size) return std::nullopt;
  return static_cast<std::size_t>(place);
}

}  // namespace

Reply lpush_command(Call& call) {
  return push(call, End::head, false);
}
Reply rpush_command(Call& call) {
  return push(call, End::tail, false);
}
Reply lpushx_command(Call& call) {
  return push(call, End::head, true);
}
Reply rpushx_command(Call& call) {
  return push(call, End::tail, true);
}
Reply lpop_command(Call& call) {
  return pop(call, End::head);
}
Reply rpop_command(Call& call) {
  return pop(call, End::tail);
}
Reply rpoplpush_command(Call& call) {
  return move_element(call, End::tail, End::head);
}
Reply brpoplpush_command(Call& call) {
  return move_or_block(call, End::tail, End::head);
}
Reply lmove_command(Call& call) {
  return move_between_named_ends(call, move_element);
}
Reply blmove_command(Call& call) {
  return move_between_named_ends(call, move_or_block);
}

Reply linsert_command(Call& call) {
  const bool after = equal_ignoring_case(call.word(2), "after");
  if (!after && !equal_ignoring_case(call.word(2), "before")) return syntax_error();
  auto list = modify_as<List>(call);
  if (list.wrong()) return wrong_type();
  if (list.absent()) return Reply::integer(0);
  const auto pivot = std::find(list.value->begin(), list.value->end(), call.word(3));
  if (pivot == list.value->end()) return Reply::integer(-1);
  list.value->insert(pivot + after, call.word(4));
  finish_change(call, list, event_list, "linsert");
  return count_reply(list.value->size());
}

Reply lpos_command(Call& call) {
  PositionOptions options;
  if (auto refusal = parse_position_options(call, options)) return *std::move(refusal);
  const auto list = read_as<List>(call);
  if (list.wrong()) return wrong_type();
  const std::int64_t size = list.value ? std::ssize(*list.value) : 0;
  const std::int64_t compared =
      options.most_compared > 0 ? std::min(options.most_compared, size) : size;
  std::int64_t to_skip = options.rank > 0 ? options.rank - 1 : -(options.rank + 1);
  std::vector<Reply> found;
  for (std::int64_t i = 0; i < compared; ++i) {
    const std::int64_t place = options.rank > 0 ? i : size - 1 - i;
    if ((*list.value)[static_cast<std::size_t>(place)] != call.word(2) || to_skip-- > 0) continue;
    found.push_back(Reply::integer(place));
    if (std::ssize(found) == options.count.value_or(1)) break;
  }
  if (options.count) return Reply::array(std::move(found));
  return found.empty() ? Reply::nil() : found.front();
}

Reply llen_command(Call& call) {
  const auto list = read_as<List>(call);
  if (list.wrong()) return wrong_type();
  return Reply::integer(list.value ? static_cast<std::int64_t>(list.value->size()) : 0);
}

Reply lrange_command(Call& call) {
  const auto first = parse_integer(call.word(2));
  const auto last = parse_integer(call.word(3));
  if (!first || !last) return not_an_integer();
  const auto list = read_as<List>(call);
  if (list.wrong()) return wrong_type();
  std::vector<Reply> out;
  if (list.value) {
    const Span span = clamp_range(*first, *last, list.value->size());
    for (std::size_t i = span.first; i < span.last; ++i) {
      out.push_back(Reply::bulk((*list.value)[i]));
    }
  }
  return Reply::array(std::move(out));
}

Reply lindex_command(Call& call) {
  const auto list = read_as<List>(call);
  if (list.absent()) return Reply::nil();
  if (list.wrong()) return wrong_type();
  const auto index = parse_integer(call.word(2));
  if (!index) return not_an_integer();
  const auto place = place_of(*list.value, *index);
  return place ? Reply::bulk((*list.value)[*place]) : Reply::nil();
}

Reply lset_command(Call& call) {
  auto list = modify_as<List>(call);
  if (list.absent()) return Reply::error("ERR no such key");
  if (list.wrong()) return wrong_type();
  const auto index = parse_integer(call.word(2));
  if (!index) return not_an_integer();
  const auto place = place_of(*list.value, *index);
  if (!place) return Reply::error("ERR index out of range");
  (*list.value)[*place] = call.word(3);
  finish_change(call, list, event_list, "lset");
  return Reply::ok();
}

Reply lrem_command(Call& call) {
  const auto count = parse_integer(call.word(2));
  if (!count) return not_an_integer();
  auto list = modify_as<List>(call);
  if (list.wrong()) return wrong_type();
  if (list.absent()) return Reply::integer(0);
  const std::int64_t removed = remove_equal(*list.value, *count, call.word(3));
  if (removed > 0) finish_change(call, list, event_list, "lrem");
  return Reply::integer(removed);
}

Reply ltrim_command(Call& call) {
  const auto first = parse_integer(call.word(2));
  const auto last = parse_integer(call.word(3));
  if (!first || !last) return not_an_integer();
  auto list = modify_as<List>(call);
  if (list.absent()) return Reply::ok();
  if (list.wrong()) return wrong_type();
  const Span span = clamp_range(*first, *last, list.value->size());
  List kept(list.value->begin() + static_cast<std::ptrdiff_t>(span.first),
            list.value->begin() + static_cast<std::ptrdiff_t>(span.last));
  *list.value = std::move(kept);
  finish_change(call, list, event_list, "ltrim");
  return Reply::ok();
}

}  // namespace lockstep::redis
