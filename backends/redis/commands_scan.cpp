// SCAN, HSCAN, SSCAN and ZSCAN. Like Redis, they go through the names in the order of a hash, and
// the cursor is the hash at which to continue. So a full iteration returns every name that existed
// throughout, and a program that ignores the cursor misses names.
#include <algorithm>
#include <cmath>

#include "backends/redis/commands.hpp"
#include "core/digest.hpp"
#include "core/sorting.hpp"

namespace lockstep::redis {
namespace {

// Up to these sizes Redis stores a collection in one block, and returns all of it in one call.
constexpr std::size_t most_compact_fields = 512;
constexpr std::size_t most_compact_integers = 512;
constexpr std::size_t most_compact_scores = 128;
constexpr std::size_t longest_compact_text = 64;

struct ScanItem {
  std::string name;
  std::optional<std::string> value{};
  std::uint64_t position = 0;
};

struct ScanSource {
  std::vector<ScanItem> items;
  bool compact = false;
};

struct ScanOptions {
  std::int64_t count = 10;
  std::string pattern = "*";
  std::optional<std::string> type;
};

std::optional<std::uint64_t> parse_cursor(std::string_view text) {
  if (text.empty()) return 0;
  const bool negative = text.front() == '-';
  if (negative || text.front() == '+') text.remove_prefix(1);
  const auto cursor = parse_unsigned(text);
  return cursor && negative ? std::optional(0 - *cursor) : cursor;
}

Reply invalid_cursor() {
  return Reply::error("ERR invalid cursor");
}

tl::expected<ScanOptions, Reply> parse_scan_options(const Call& call, bool of_keys) {
  ScanOptions options;
  for (std::size_t at = of_keys ? 2 : 3; at < call.size(); at += 2) {
    if (at + 1 == call.size()) return tl::unexpected(syntax_error());
    const std::string option = lowercase(call.word(at));
    if (option == "count") {
      const auto count = parse_integer(call.word(at + 1));
      if (!count || *count < 1) return tl::unexpected(count ? syntax_error() : not_an_integer());
      options.count = *count;
    } else if (option == "match") {
      options.pattern = call.word(at + 1);
    } else if (option == "type" && of_keys) {
      options.type = lowercase(call.word(at + 1));
    } else {
      return tl::unexpected(syntax_error());
    }
  }
  return options;
}

/// Leaves the items of one call in `items`, and returns the cursor of the next call.
std::uint64_t keep_one_page(std::vector<ScanItem>& items, std::uint64_t cursor,
                            std::int64_t count) {
  for (ScanItem& item : items) {
    Digest digest;
    digest.fold(std::string_view(item.name));
    item.position = mix64(digest.value()) >> 33;  // some clients keep a cursor in 32 signed bits
  }
  std::erase_if(items, [cursor](const ScanItem& item) { return item.position < cursor; });
  if (count >= static_cast<std::int64_t>(items.size())) return 0;
  sort_stably_by(items, &ScanItem::position);
  const std::uint64_t last = items[static_cast<std::size_t>(count) - 1].position;
  std::erase_if(items, [last](const ScanItem& item) { return item.position > last; });
  return last + 1;
}

Reply page_reply(std::uint64_t cursor, const std::vector<ScanItem>& items,
                 const std::string& pattern) {
  std::vector<std::string> found;
  for (const ScanItem& item : items) {
    if (!matches(pattern, item.name)) continue;
    found.push_back(item.name);
    if (item.value) found.push_back(*item.value);
  }
  return Reply::array({Reply::bulk(std::to_string(cursor)), strings_reply(found)});
}

ScanSource source_of(const Hash& hash) {
  ScanSource source{{}, hash.fields().size() <= most_compact_fields};
  for (const auto& [name, value] : hash.fields()) {
    source.compact &= std::max(name.size(), value.size()) <= longest_compact_text;
    source.items.push_back({name, value});
  }
  return source;
}

ScanSource source_of(const Set& set) {
  ScanSource source{{}, set.members().size() <= most_compact_integers};
  for (const std::string& member : set.members()) {
    source.compact &= parse_integer(member).has_value();
    source.items.push_back({member});
  }
  return source;
}

ScanSource source_of(const SortedSet& set) {
  ScanSource source{{}, set.members().size() <= most_compact_scores};
  for (const auto& member : set.members())
    source.compact &= member.name.size() <= longest_compact_text;
  for (const auto& [score, name] : set.members()) {
    // The compact form stores whole scores as integers, and they are shown without an exponent.
    const bool whole = source.compact && std::floor(score) == score && std::fabs(score) <= 0x1p62;
    source.items.push_back(
        {name, whole ? std::to_string(static_cast<std::int64_t>(score)) : format_score(score)});
  }
  return source;
}

template <class T>
Reply scan_collection(Call& call) {
  const auto cursor = parse_cursor(call.word(2));
  if (!cursor) return invalid_cursor();
  const auto found = read_as<T>(call);
  if (found.wrong()) return wrong_type();
  if (found.absent()) return page_reply(0, {}, "");
  const auto options = parse_scan_options(call, false);
  if (!options) return options.error();
  ScanSource source = source_of(*found.value);
  const std::uint64_t next =
      source.compact ? 0 : keep_one_page(source.items, *cursor, options->count);
  return page_reply(next, source.items, options->pattern);
}

}  // namespace

Reply scan_command(Call& call) {
  const auto cursor = parse_cursor(call.word(1));
  if (!cursor) return invalid_cursor();
  const auto options = parse_scan_options(call, true);
  if (!options) return options.error();
  std::vector<ScanItem> items;
  for (const auto& [key, entry] : call.db.keys()) items.push_back({key});
  const std::uint64_t next = keep_one_page(items, *cursor, options->count);
  std::erase_if(items, [&](const ScanItem& item) {
    const Entry* const entry = call.db.peek(item.name);
    return !entry || (options->type && *options->type != type_name(entry->value));
  });
  return page_reply(next, items, options->pattern);
}

Reply hscan_command(Call& call) {
  return scan_collection<Hash>(call);
}
Reply sscan_command(Call& call) {
  return scan_collection<Set>(call);
}
Reply zscan_command(Call& call) {
  return scan_collection<SortedSet>(call);
}

}  // namespace lockstep::redis
