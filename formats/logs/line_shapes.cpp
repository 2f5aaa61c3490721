#include "formats/logs/line_shapes.hpp"

#include <algorithm>

#include "formats/logs/heuristics/log_tokens.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_shapes = 10'000;
constexpr std::size_t max_cached_line_size = 2'000;

bool is_digit_at(std::string_view text, std::size_t at) {
  return at < text.size() && text[at] >= '0' && text[at] <= '9';
}

std::vector<std::size_t> find_text(std::string_view line, std::string_view text) {
  std::vector<std::size_t> starts;
  for (std::size_t at = line.find(text); at != line.npos; at = line.find(text, at + 1)) {
    const bool cuts_number =
        (is_digit_at(line, at - 1) && is_digit_at(text, 0)) ||
        (is_digit_at(line, at + text.size()) && is_digit_at(text, text.size() - 1));
    if (!cuts_number) starts.push_back(at);
  }
  return starts;
}

std::vector<std::size_t> find_time(std::string_view line, const Timestamp& time) {
  std::vector<std::size_t> starts;
  for (std::size_t at = 0; at + time.length <= line.size(); ++at) {
    if (is_digit_at(line, at - 1) || line[at] == ' ') continue;
    const std::optional<Timestamp> found = parse_timestamp(line.substr(at, time.length));
    if (found && found->ns == time.ns && found->length == time.length) starts.push_back(at);
  }
  return starts;
}

}  // namespace

const MatchedLine* LineShapeCache::lookup(std::string_view line) {
  if (line.size() > max_cached_line_size) return nullptr;
  mask_ = line;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (!is_digit_at(line, i)) continue;
    if (line[i] > '1' || is_digit_at(line, i - 1) || is_digit_at(line, i + 1)) mask_[i] = '9';
  }
  const auto known = shapes_.find(mask_);
  if (known == shapes_.end()) return nullptr;
  auto& [matched, fields] = known->second;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const auto& [starts, size] = fields[i];
    if (starts.empty()) continue;
    const std::string_view text = line.substr(starts.front(), size);
    for (std::size_t other = 1; other < starts.size(); ++other) {
      if (line.substr(starts[other], size) != text) return nullptr;
    }
    if (i < MatchedLine::text_count) {
      matched.text[i] = text;
      continue;
    }
    std::optional<Timestamp>& time = matched.time[i - MatchedLine::text_count];
    time = parse_timestamp(text);
    if (!time || time->length != size) return nullptr;
  }
  return &matched;
}

void LineShapeCache::insert(std::string_view line, const MatchedLine& matched) {
  if (line.size() > max_cached_line_size || !matched.cacheable) return;
  const auto known = shapes_.find(mask_);
  if (known == shapes_.end() && shapes_.size() >= max_shapes) return;
  Shape shape{matched};
  for (std::size_t i = 0; i < shape.fields.size(); ++i) {
    Places& places = shape.fields[i];
    if (i < MatchedLine::text_count) {
      if (!has_digit(matched.text[i])) continue;
      places = {find_text(line, matched.text[i]), matched.text[i].size()};
    } else if (const std::optional<Timestamp>& time = matched.time[i - MatchedLine::text_count]) {
      places = {find_time(line, *time), time->length};
    } else {
      continue;
    }
    if (known != shapes_.end()) {  // This line shows which of the places are not the source.
      const std::vector<std::size_t>& before = known->second.fields[i].starts;
      std::erase_if(places.starts,
                    [&](std::size_t at) { return !std::ranges::binary_search(before, at); });
    }
    if (places.starts.empty()) return;
  }
  shapes_.insert_or_assign(mask_, std::move(shape));
}

}  // namespace lockstep
