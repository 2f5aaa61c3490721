#include "cli/check/streaming.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <numeric>

#include "cli/check/incident.hpp"
#include "formats/history/stream.hpp"
#include "formats/import/recording.hpp"
#include "formats/text/decoding.hpp"

namespace lockstep {
namespace {

constexpr std::size_t piece_size = std::size_t{1} << 18;  // its events fit into the CPU cache

/// The names that a file uses for acquire and release.
class LockOperationNames {
 public:
  /// Returns nothing if `f` is not a lock operation, or is a second name for one of the two.
  std::optional<bool> is_acquire(const std::string& f) {
    for (const bool acquire : {false, true}) {
      if (names_.at(acquire ? 1 : 0) == f) return acquire;
    }
    const std::string meaning = canonical_operation(f);
    const bool acquire = meaning == "acquire";
    std::string& name = names_.at(acquire ? 1 : 0);
    if ((!acquire && meaning != "release") || !name.empty()) return std::nullopt;
    name = f;
    return acquire;
  }
  const std::string& name(bool acquire) const { return names_.at(acquire ? 1 : 0); }

 private:
  std::array<std::string, 2> names_{};
};

/// Whether the value can be ignored: it neither names a lock nor reports a failure.
bool is_plain(const OpValue& value) {
  if (const auto* text = std::get_if<std::string>(&value.held)) {
    const char first = text->empty() ? '0' : text->front();
    return ((first >= 'a' && first <= 'z') || (first >= 'A' && first <= 'Z')) && *text != "false" &&
           *text != "False" && *text != "FALSE";
  }
  return !std::holds_alternative<OpValue::List>(value.held);
}

class StreamingCheck {
 public:
  /// Returns false if the history must be read as a whole instead.
  bool read(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    std::string piece;
    do {
      piece.resize(piece_size);
      in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
      piece.resize(static_cast<std::size_t>(in.gcount()));
      if (!(piece.empty() ? stream_.end() : stream_.add(piece)) || !consume_events()) return false;
    } while (!piece.empty());
    std::optional<RunningAnswer> answer = holds_.end();
    if (!answer) return false;
    answer_ = std::move(*answer);
    return true;
  }

  /// Fills `checked` with the operations that the answer refers to, normalized as the whole history
  /// would have been. Returns false if the history must be read as a whole instead.
  bool fill_case(CheckCase& checked, const RecordingOptions& terms) {
    HistoryFile& file = checked.recorded.file;
    file.notes = std::move(stream_.file().notes);
    file.utc_offset_minutes = stream_.file().utc_offset_minutes;
    for (const ToldOperation& one : answer_.told) {
      for (const OpType type : {OpType::invoke, OpType::ok}) {
        Op op{.time = one.time, .process = one.process, .type = type};
        op.f = operation_names_.name(!one.release);
        op.key = one.lock;
        op.owner = one.owner;
        file.history.push_back(std::move(op));
      }
    }
    if (!answer_.holdings.overlaps.empty())
      locate_reported_operations(checked.request.files.front());
    file.places.resize(file.history.size());
    for (std::size_t i = 0; i < places_.size(); ++i) {
      file.places[2 * i] = file.places[2 * i + 1] = places_[i];
    }
    const bool other_names =
        operation_names_.name(true) != "acquire" || operation_names_.name(false) != "release";
    if (other_names && answer_.told.size() < 2) return false;  // each name needs a note
    if (!normalize_recording(file, terms) || !rescale_times(file, terms.unit)) return false;
    checked.discarded.has_fractions = common_divisor_ * unit_ % 1'000'000'000 != 0;
    checked.running = std::move(answer_);
    return true;
  }

  HistoryFormat format() const { return stream_.format().value_or(HistoryFormat::jsonl); }

 private:
  bool consume_events() {
    HistoryFile& file = stream_.file();
    for (std::size_t i = 0; i < file.history.size(); ++i) {
      const Op& op = file.history[i];
      common_divisor_ = std::gcd(common_divisor_, nanos(op.time) % 1'000'000'000);
      if (op.process == nemesis_process || !is_plain(op.value)) return false;
      const std::optional<bool> acquire = operation_names_.is_acquire(op.f);
      if (!acquire || !holds_.add(op, *acquire, file.places[i].byte)) return false;
    }
    file.history.clear();
    file.places.clear();
    return true;
  }

  /// Converts byte offsets to lines and columns. This second pass runs only if the output quotes
  /// lines.
  void locate_reported_operations(const std::string& path) {
    std::map<std::size_t, Place> places;
    for (const ToldOperation& one : answer_.told) places.emplace(one.at, Place{});
    std::ifstream in(path, std::ios::binary);
    std::string piece(piece_size, '\0');
    Place at{1, 1, 0};  // the start of the next piece
    std::size_t line_begin = 0;
    for (auto next = places.begin(); next != places.end();) {
      in.read(piece.data(), static_cast<std::streamsize>(piece.size()));
      const std::string_view text =
          std::string_view(piece).substr(0, static_cast<std::size_t>(in.gcount()));
      if (text.empty()) break;
      for (std::size_t begin = 0; begin < text.size();) {
        const std::size_t end = std::min(text.find('\n', begin), text.size());
        for (; next != places.end() && next->first <= at.byte + end; ++next) {
          next->second = {at.line, next->first - line_begin + 1, next->first};
        }
        begin = end + 1;
        if (end == text.size()) break;
        ++at.line;
        line_begin = at.byte + begin;
      }
      at.byte += text.size();
    }
    for (const ToldOperation& one : answer_.told) places_.push_back(places.at(one.at));
  }

  /// If normalization has changed the unit of the times, scales the times in the answer, too.
  bool rescale_times(const HistoryFile& file, std::optional<std::int64_t> requested_unit) {
    const auto timed =
        std::find_if(answer_.told.begin(), answer_.told.end(),
                     [](const ToldOperation& one) { return one.time != WorldTime{}; });
    if (timed == answer_.told.end()) return true;
    const auto place = static_cast<std::size_t>(timed - answer_.told.begin());
    const std::int64_t unit = nanos(file.history[2 * place].time) / nanos(timed->time);
    unit_ = unit;
    const bool found =
        file.utc_offset_minutes && !stream_.file().utc_offset_minutes && !requested_unit;
    if (found && (nanos(answer_.first) < 1'000'000'000'000'000'000 / unit ||
                  nanos(answer_.last) >= 4'000'000'000'000'000'000 / unit)) {
      return false;  // the guessed unit does not fit the whole history
    }
    const auto scale = [&](auto& time) {
      time = std::remove_reference_t<decltype(time)>(time * unit);
    };
    const auto move = [&](WorldTime& time) { time = WorldTime(time.time_since_epoch() * unit); };
    move(answer_.first);
    move(answer_.last);
    if (answer_.holdings.closest) scale(answer_.holdings.closest->gap);
    for (Overlap& one : answer_.holdings.overlaps) {
      move(one.from);
      move(one.to);
      scale(one.margin);
    }
    return true;
  }

  HistoryStream stream_{EdnKeys::none, true};
  LockOperationNames operation_names_;
  RunningHolds holds_{[](std::int64_t a, std::int64_t b) { return a == b; }};
  RunningAnswer answer_{};
  std::int64_t common_divisor_ = 0;  // of the times, which may not be in nanoseconds yet
  std::int64_t unit_ = 1;
  std::vector<Place> places_{};
};

}  // namespace

std::optional<PlainHistory> plain_history(const CheckRequest& request, std::uintmax_t min_size) {
  std::error_code problem;
  const std::string& path = request.files.front();
  const bool plain = request.files.size() == 1 && request.exports.empty() &&
                     request.output.empty() && request.lines.empty() && request.words.empty() &&
                     request.messages.empty() && request.fields.empty() &&
                     request.encoding.empty() && !request.clock_skew && !request.initial &&
                     !request.key && !request.keyed && !request.witness && !request.dates;
  if (!plain || !std::filesystem::is_regular_file(path, problem)) return std::nullopt;
  if (std::filesystem::file_size(path, problem) < min_size) return std::nullopt;
  std::string beginning(65536, '\0');
  std::ifstream in(path, std::ios::binary);
  in.read(beginning.data(), static_cast<std::streamsize>(beginning.size()));
  beginning.resize(static_cast<std::size_t>(in.gcount()));
  const FileResult<HistoryFormat> format = detect_history(beginning);
  if (!format || decode_text(beginning)) return std::nullopt;
  return PlainHistory{*format, std::move(beginning)};
}

std::optional<CheckCase> check_while_reading(const CheckRequest& request, const Model* model,
                                             std::uintmax_t min_size) {
  if (model == nullptr) model = find_model("owner-mutex");
  const Checked<std::optional<std::int64_t>> unit = time_unit_of(request);
  if (model->name != "owner-mutex" || !unit) return std::nullopt;
  const std::optional<PlainHistory> plain = plain_history(request, min_size);
  if (!plain || !begins_with_operation(plain->format, plain->beginning)) return std::nullopt;
  StreamingCheck running;
  if (!running.read(request.files.front())) return std::nullopt;
  CheckCase checked{request, *model, {}, {}, {}};
  if (!running.fill_case(checked, {.unit = *unit})) return std::nullopt;
  checked.recorded.sources.push_back(
      {request.files.front(), {}, std::string(name_of(running.format()))});
  // If the history is not an incident, the output needs more than the overlaps.
  const bool violated = checked.running && !checked.running->holdings.overlaps.empty();
  if (violated && !is_incident(checked)) return std::nullopt;
  return checked;
}

}  // namespace lockstep
