#include "formats/logs/line_shapes.hpp"

#include <charconv>

namespace lockstep {
namespace {

constexpr std::size_t max_shapes = 20'000;
constexpr std::size_t max_cached_line_size = 2'000;

bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

}  // namespace

std::optional<LineShapeCache::ParsedLine> LineShapeCache::lookup(const PlacedText& line) {
  if (line.text.size() > max_cached_line_size) return std::nullopt;
  mask_.resize(line.text.size());
  const std::string_view text = line.text;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool alone = text[i] <= '1' && is_digit(text[i]) && (i == 0 || !is_digit(text[i - 1])) &&
                       (i + 1 == text.size() || !is_digit(text[i + 1]));
    mask_[i] = is_digit(text[i]) && !alone ? '9' : text[i];
  }
  const auto known = shapes_.find(mask_);
  if (known == shapes_.end()) return std::nullopt;
  const Shape& shape = known->second;
  ParsedLine parsed;
  if (!shape.act) return parsed;
  LockEvent event{.act = *shape.act,
                  .host = shape.host.extract(line.text),
                  .who = shape.who.extract(line.text),
                  .key = shape.key.extract(line.text),
                  .topic = shape.topic.extract(line.text),
                  .thread = shape.thread.extract(line.text),
                  .shared = shape.shared,
                  .at = line.at};
  if (shape.token.size > 0) {
    const char* begin = line.text.data() + shape.token.from;
    std::from_chars(begin, begin + shape.token.size, event.token);
  }
  if (shape.time.size > 0) {
    std::optional<Timestamp> clock =
        parse_timestamp(line.text.substr(shape.time.from, shape.time.size));
    if (!clock || clock->length != shape.time.size) return std::nullopt;
    event.time = WorldTime(Duration(clock->ns));
    event.open = std::move(clock->open);
    parsed.utc_offset_minutes = clock->utc_offset_minutes;
  }
  parsed.event = std::move(event);
  return parsed;
}

std::optional<LineShapeCache::Part> LineShapeCache::locate(std::string_view line,
                                                           const std::string& text) {
  if (text.find_first_of("0123456789") == std::string::npos) return Part{.text = text};
  const std::size_t at = line.find(text);
  const bool once =
      at != std::string_view::npos && line.find(text, at + 1) == std::string_view::npos;
  return once ? std::optional(Part{at, text.size(), {}}) : std::nullopt;
}

std::optional<LineShapeCache::Part> LineShapeCache::locate_time(std::string_view line,
                                                                const LockEvent& event) {
  if (event.time == WorldTime{}) return Part{};
  for (std::size_t i = 0; i < line.size(); ++i) {
    const std::optional<Timestamp> clock = parse_timestamp(line.substr(i));
    if (!clock || clock->ns != nanos(event.time)) continue;
    const std::optional<Timestamp> alone = parse_timestamp(line.substr(i, clock->length));
    const bool same = alone && alone->ns == clock->ns && alone->length == clock->length &&
                      alone->open.zoned == event.open.zoned && alone->open.day == event.open.day &&
                      alone->open.order == event.open.order && alone->open.zone == event.open.zone;
    if (same) return Part{i, clock->length, {}};
  }
  return std::nullopt;
}

std::optional<LineShapeCache::Shape> LineShapeCache::shape_of(std::string_view line,
                                                              const LockEvent& event) {
  const std::optional<Part> host = locate(line, event.host);
  const std::optional<Part> who = locate(line, event.who);
  const std::optional<Part> key = locate(line, event.key);
  const std::optional<Part> topic = locate(line, event.topic);
  const std::optional<Part> thread = locate(line, event.thread);
  const std::optional<Part> token =
      event.token == 0 ? Part{} : locate(line, std::to_string(event.token));
  const std::optional<Part> time = locate_time(line, event);
  if (!host || !who || !key || !topic || !thread || !token || !time) return std::nullopt;
  return Shape{event.act, *host, *who, *key, *topic, *thread, event.shared, *token, *time};
}

void LineShapeCache::insert(const PlacedText& line, const std::optional<LockEvent>& event) {
  if (line.text.size() > max_cached_line_size || shapes_.size() >= max_shapes) return;
  const std::optional<Shape> shape = event ? shape_of(line.text, *event) : Shape{};
  if (shape) shapes_.try_emplace(mask_, *shape);
}

}  // namespace lockstep
