// Streams without consumer groups: queues append their events to one, and listeners read it.
#include <algorithm>
#include <limits>

#include "backends/redis/commands.hpp"

namespace lockstep::redis {
namespace {

constexpr std::uint64_t largest_part = std::numeric_limits<std::uint64_t>::max();
constexpr StreamId largest_id{largest_part, largest_part};

Reply invalid_id() {
  return Reply::error("ERR Invalid stream ID specified as stream command argument");
}

/// "ms-sequence", or "ms" alone, which gets `default_sequence`.
std::optional<StreamId> parse_id(std::string_view text, std::uint64_t default_sequence = 0) {
  const std::size_t dash = text.find('-');
  const auto ms = parse_unsigned(text.substr(0, dash));
  const auto sequence =
      dash == std::string_view::npos ? default_sequence : parse_unsigned(text.substr(dash + 1));
  if (!ms || !sequence) return std::nullopt;
  return StreamId{*ms, *sequence};
}

/// Not for the largest ID.
StreamId id_after(StreamId id) {
  return {id.ms + (id.sequence == largest_part), id.sequence + 1};
}

/// One end of a range as an inclusive ID. "(" in front of an ID excludes it.
tl::expected<StreamId, Reply> parse_range_end(std::string_view text, bool is_start) {
  if (text == "-" || text == "+") return text == "-" ? StreamId{} : largest_id;
  const bool exclusive = text.starts_with('(');
  const auto id = parse_id(text.substr(exclusive), is_start ? 0 : largest_part);
  if (!id) return tl::unexpected(invalid_id());
  if (!exclusive) return *id;
  if (*id == (is_start ? largest_id : StreamId{})) {
    return tl::unexpected(Reply::error(is_start ? "ERR invalid start ID for the interval"
                                                : "ERR invalid end ID for the interval"));
  }
  return is_start ? id_after(*id) : StreamId{id->ms - (id->sequence == 0), id->sequence - 1};
}

/// A `count` of 0 means all.
Reply entries_reply(const Stream& stream, StreamId first, StreamId last, std::int64_t count,
                    bool reverse) {
  std::vector<Reply> found;
  const std::size_t size = stream.entries.size();
  for (std::size_t i = 0; i < size; ++i) {
    const StreamEntry& entry = stream.entries[reverse ? size - 1 - i : i];
    if (entry.id < first || entry.id > last) continue;
    found.push_back(Reply::array({Reply::bulk(entry.id.text()), strings_reply(entry.fields)}));
    if (static_cast<std::int64_t>(found.size()) == count) break;
  }
  return Reply::array(std::move(found));
}

Reply read_range(Call& call, bool reverse) {
  const auto first = parse_range_end(call.word(reverse ? 3 : 2), true);
  if (!first) return first.error();
  const auto last = parse_range_end(call.word(reverse ? 2 : 3), false);
  if (!last) return last.error();
  std::optional<std::int64_t> count;
  for (std::size_t at = 4; at < call.size(); at += 2) {
    if (at + 1 == call.size() || !equal_ignoring_case(call.word(at), "count"))
      return syntax_error();
    count = parse_integer(call.word(at + 1));
    if (!count) return not_an_integer();
  }
  const auto stream = read_as<Stream>(call);
  if (stream.wrong()) return wrong_type();
  if (stream.absent()) return Reply::array({});
  if (count && *count <= 0) return Reply::nil_array();
  return entries_reply(*stream.value, *first, *last, count.value_or(0), reverse);
}

struct TrimOptions {
  std::optional<std::int64_t> max_length;
  std::optional<StreamId> min_id;
  bool approximate = false;
  std::optional<std::int64_t> limit;
  bool creates = true;
  std::size_t end = 2;  // the first word that is not an option

  bool trims() const { return max_length || min_id; }
};

/// Reads what follows MAXLEN or MINID, and leaves `end` at the threshold.
std::optional<Reply> parse_threshold(const Call& call, bool by_length, TrimOptions& options) {
  if (options.trims()) {
    return Reply::error(
        "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
  }
  const std::string& sign = call.word(++options.end);
  if ((sign == "~" || sign == "=") && options.end + 1 < call.size()) {
    options.approximate = sign == "~";
    ++options.end;
  }
  if (!by_length) {
    options.min_id = parse_id(call.word(options.end));
    return options.min_id ? std::nullopt : std::optional(invalid_id());
  }
  options.max_length = parse_integer(call.word(options.end));
  if (!options.max_length) return not_an_integer();
  if (*options.max_length < 0) return Reply::error("ERR The MAXLEN argument must be >= 0.");
  return std::nullopt;
}

std::optional<Reply> parse_trim_options(const Call& call, bool adding, TrimOptions& options) {
  for (; options.end < call.size(); ++options.end) {
    const std::string option = lowercase(call.word(options.end));
    const bool has_value = options.end + 1 < call.size();
    if ((option == "maxlen" || option == "minid") && has_value) {
      if (auto refusal = parse_threshold(call, option == "maxlen", options)) return refusal;
    } else if (option == "limit" && has_value) {
      options.limit = parse_integer(call.word(++options.end));
      if (!options.limit) return not_an_integer();
      if (*options.limit < 0) return Reply::error("ERR The LIMIT argument must be >= 0.");
    } else if (!adding) {
      return syntax_error();
    } else if (option == "nomkstream") {
      options.creates = false;
    } else {
      break;
    }
  }
  if (options.limit.value_or(0) > 0 && !options.trims()) {
    return Reply::error(
        "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
  }
  if (!adding && !options.trims()) {
    return Reply::error("ERR syntax error, XTRIM must be called with a trimming strategy");
  }
  if (options.limit && !options.approximate) {
    return Reply::error("ERR syntax error, LIMIT cannot be used without the special ~ option");
  }
  return std::nullopt;
}

/// Removes the oldest entries and returns their number. The caller reports the change of the key.
Reply trim_stream(Call& call, Stream& stream, const TrimOptions& options) {
  auto& entries = stream.entries;
  std::ptrdiff_t excess = 0;
  if (options.max_length && *options.max_length < std::ssize(entries)) {
    excess = std::ssize(entries) - static_cast<std::ptrdiff_t>(*options.max_length);
  } else if (options.min_id) {
    excess =
        std::ranges::lower_bound(entries, *options.min_id, {}, &StreamEntry::id) - entries.begin();
  }
  if (excess == 0) return Reply::integer(0);
  // How many entries Redis removes depends on how they are laid out in its memory.
  if (options.approximate) {
    return call.db.unsupported(uppercase(call.word(0)) + " with ~ on a stream that needs trimming");
  }
  entries.erase(entries.begin(), entries.begin() + excess);
  call.db.announce(event_stream, "xtrim", call.key());
  return Reply::integer(excess);
}

/// The ID for "*", "ms-*" or a whole ID, in a stream that ends at `last`.
std::optional<StreamId> new_entry_id(const Call& call, std::string_view text, StreamId last) {
  if (text == "*") {
    return std::max(StreamId{static_cast<std::uint64_t>(call.db.clock_ms()), 0}, id_after(last));
  }
  if (!text.ends_with("-*")) return parse_id(text);
  const auto ms = parse_unsigned(text.substr(0, text.size() - 2));
  if (!ms) return std::nullopt;
  return StreamId{*ms, *ms == last.ms ? last.sequence + 1 : 0};
}

struct ReadOptions {
  std::int64_t count = 0;
  std::optional<std::int64_t> block_ms;
  std::size_t first_key = 0;
};

std::optional<Reply> parse_read_options(const Call& call, ReadOptions& options) {
  for (std::size_t at = 1; at < call.size(); at += 2) {
    const std::string option = lowercase(call.word(at));
    const std::size_t left = call.size() - at - 1;
    if (option == "noack" || (option == "group" && left >= 2)) {
      return Reply::error("ERR The " + uppercase(option) +
                          " option is only supported by XREADGROUP. You called XREAD instead.");
    }
    if (left == 0) break;
    if (option == "streams") {
      options.first_key = at + 1;
      if (left % 2 == 0) return std::nullopt;
      return Reply::error(
          "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be "
          "specified.");
    }
    const auto number = parse_integer(call.word(at + 1));
    if (option == "count") {
      if (!number) return not_an_integer();
      options.count = std::max<std::int64_t>(*number, 0);
      continue;
    }
    if (option != "block") break;
    if (call.db.in_script()) {
      return Reply::error("ERR " + call.word(0) +
                          " command is not allowed with BLOCK option from scripts");
    }
    if (!number) return Reply::error("ERR timeout is not an integer or out of range");
    if (*number < 0) return Reply::error("ERR timeout is negative");
    options.block_ms = number;
  }
  return syntax_error();
}

}  // namespace

Reply xadd_command(Call& call) {
  TrimOptions options;
  if (auto refusal = parse_trim_options(call, true, options)) return *std::move(refusal);
  if (options.end == call.size()) return wrong_arity("xadd");
  const std::string& asked_id = call.word(options.end);
  const auto first_id = new_entry_id(call, asked_id, {});
  if (!first_id) return invalid_id();
  const std::size_t field_words = call.size() - options.end - 1;
  if (field_words == 0 || field_words % 2 == 1) return wrong_arity("xadd");
  if (*first_id == StreamId{}) {
    return Reply::error("ERR The ID specified in XADD must be greater than 0-0");
  }
  const auto found = options.creates ? modify_or_create<Stream>(call) : modify_as<Stream>(call);
  if (found.wrong()) return wrong_type();
  if (found.absent()) return Reply::nil();
  Stream& stream = *found.value;
  if (stream.last_id == largest_id) {
    return Reply::error(
        "ERR The stream has exhausted the last possible ID, unable to add more items");
  }
  const StreamId id = new_entry_id(call, asked_id, stream.last_id).value_or(StreamId{});
  if (id <= stream.last_id) {
    return Reply::error(
        "ERR The ID specified in XADD is equal or smaller than the target stream top item");
  }
  const auto fields = call.words.end() - static_cast<std::ptrdiff_t>(field_words);
  stream.entries.push_back({id, {fields, call.words.end()}});
  stream.last_id = id;
  call.db.announce(event_stream, "xadd", call.key());
  const Reply trimmed = trim_stream(call, stream, options);
  call.db.changed(call.key(), *found.entry);
  call.db.mark_ready(call.key());
  Words effect = call.words;
  effect[options.end] = id.text();
  call.db.log_words_as(std::move(effect));
  return trimmed.is_error() ? trimmed : Reply::bulk(id.text());
}

Reply xtrim_command(Call& call) {
  TrimOptions options;
  if (auto refusal = parse_trim_options(call, false, options)) return *std::move(refusal);
  const auto stream = modify_as<Stream>(call);
  if (stream.wrong()) return wrong_type();
  if (stream.absent()) return Reply::integer(0);
  Reply trimmed = trim_stream(call, *stream.value, options);
  if (trimmed.number > 0) call.db.changed(call.key(), *stream.entry);
  return trimmed;
}

Reply xdel_command(Call& call) {
  const auto stream = modify_as<Stream>(call);
  if (stream.wrong()) return wrong_type();
  if (stream.absent()) return Reply::integer(0);
  std::vector<StreamId> ids;
  for (std::size_t at = 2; at < call.size(); ++at) {
    const auto id = parse_id(call.word(at));
    if (!id) return invalid_id();
    ids.push_back(*id);
  }
  const std::size_t deleted = std::erase_if(stream.value->entries, [&](const StreamEntry& entry) {
    return std::ranges::find(ids, entry.id) != ids.end();
  });
  if (deleted > 0) {
    call.db.changed(call.key(), *stream.entry);
    call.db.announce(event_stream, "xdel", call.key());
  }
  return count_reply(deleted);
}

Reply xlen_command(Call& call) {
  const auto stream = read_as<Stream>(call);
  if (stream.wrong()) return wrong_type();
  return count_reply(stream.value ? stream.value->entries.size() : 0);
}

Reply xrange_command(Call& call) {
  return read_range(call, false);
}
Reply xrevrange_command(Call& call) {
  return read_range(call, true);
}

Reply xread_command(Call& call) {
  constexpr std::int64_t count_when_unblocked = 1000;
  ReadOptions options;
  if (auto refusal = parse_read_options(call, options)) return *std::move(refusal);
  const std::size_t streams = (call.size() - options.first_key) / 2;
  std::vector<Reply> found;
  std::vector<Session::Wait> waits;
  for (std::size_t at = options.first_key; at < options.first_key + streams; ++at) {
    const std::string& key = call.word(at);
    const std::string& position = call.word(at + streams);
    const auto stream = as<Stream>(call.db.read(key));
    if (stream.wrong()) return wrong_type();
    if (position == ">") {
      return Reply::error(
          "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> "
          "<consumer> option.");
    }
    const StreamId last = stream.value ? stream.value->last_id : StreamId{};
    const auto seen = position == "$" ? last : parse_id(position);
    if (!seen) return invalid_id();
    const std::int64_t count = options.count > 0 ? options.count : count_when_unblocked;
    waits.push_back({key, words("XREAD", "COUNT", count, "STREAMS", key, seen->text())});
    if (stream.absent() || *seen >= last) continue;
    Reply entries = entries_reply(*stream.value, id_after(*seen), largest_id, options.count, false);
    if (entries.elements.empty()) continue;
    found.push_back(Reply::bulk(key));
    found.push_back(std::move(entries));
  }
  if (found.empty()) {
    if (options.block_ms) block(call, "stream", std::move(waits), *options.block_ms);
    return Reply::nil_array();
  }
  if (call.session.resp3) return Reply::array(std::move(found)).in_form(Reply::Form::map);
  return pairs_reply(std::move(found), true);
}

}  // namespace lockstep::redis
