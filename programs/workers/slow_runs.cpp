#include "programs/workers/slow_runs.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

#include "core/cut.hpp"
#include "core/sorting.hpp"
#include "formats/text/color_codes.hpp"

namespace lockstep::workers {
namespace {

/// A run hardly advances if one simulated second takes this long.
constexpr Duration patience_with_run = 10s;
constexpr Duration patience_at_end_of_run = 2s;
constexpr std::size_t most_quoted_nodes = 3;
constexpr std::size_t longest_last_line = 200;

struct SlowRunNotes {
  std::mutex mutex;
  std::function<void(const std::string&)> show;
  bool has_shown_running = false;
  bool has_shown_ended = false;
};

SlowRunNotes& slow_run_notes() {
  static SlowRunNotes notes;
  return notes;
}

void show_once(bool SlowRunNotes::* has_shown, const std::string& note) {
  SlowRunNotes& notes = slow_run_notes();
  const std::lock_guard lock(notes.mutex);
  if (notes.show && !std::exchange(notes.*has_shown, true)) notes.show(note);
}

}  // namespace

SlowRunListener::SlowRunListener(std::function<void(const std::string&)> show) {
  SlowRunNotes& notes = slow_run_notes();
  const std::lock_guard lock(notes.mutex);
  notes.show = std::move(show);
  notes.has_shown_running = notes.has_shown_ended = false;
}

SlowRunListener::~SlowRunListener() {
  const std::lock_guard lock(slow_run_notes().mutex);
  slow_run_notes().show = nullptr;
}

void SlowRunWatch::on_line(const std::string& node, const std::string& text, WorldTime now) {
  if (!text.empty()) last_lines_[node] = {text, now};
  on_activity(now);
}

void SlowRunWatch::on_activity(WorldTime now) {
  if (advanced_.real == RealTime{} || now - advanced_.simulated >= 1s)
    advanced_ = {real_now(), now};
  const std::string text = has_noted_ ? "" : note(now, patience_with_run);
  if (text.empty()) return;
  has_noted_ = true;
  show_once(&SlowRunNotes::has_shown_running, "a run hardly advances: " + text);
}

void SlowRunWatch::on_cut_short(WorldTime now) {
  const std::string text = note(now, patience_at_end_of_run);
  if (text.empty()) return;
  show_once(&SlowRunNotes::has_shown_ended, "a run that hardly advanced was stopped: " + text);
}

std::string SlowRunWatch::note(WorldTime now, Duration patience) const {
  if (advanced_.real == RealTime{} || now - advanced_.simulated >= 1s) return {};
  const Duration spent = real_now() - advanced_.real;
  if (spent < patience) return {};
  std::string text = fmt::format("it needed {} s to simulate the time from {} s to {} s.",
                                 spent / 1s, to_text(advanced_.simulated), to_text(now));
  if (last_lines_.empty()) return text + " Its programs printed nothing.";
  std::vector<std::pair<std::string, LastLine>> newest(last_lines_.begin(), last_lines_.end());
  sort_stably(newest, [](const auto& a, const auto& b) { return a.second.at > b.second.at; });
  newest.resize(std::min(newest.size(), most_quoted_nodes));
  for (auto& [node, line] : newest) {
    remove_color_codes(line.text);
    text += fmt::format(" {} last printed \"{}\".", node, cut(mask(line.text), longest_last_line));
  }
  return text;
}

}  // namespace lockstep::workers
