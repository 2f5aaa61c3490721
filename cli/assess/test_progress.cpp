#include "cli/assess/test_progress.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

/// The CPU time of a process and of all its descendants, living or not. In proc(5), these are the
/// fields 14 to 17 of `stat`.
Duration cpu_time_of_tree(const std::string& pid) {
  const std::filesystem::path process = "/proc/" + pid;
  std::string text;
  std::getline(std::ifstream(process / "stat"), text);
  std::istringstream fields(text.substr(std::min(text.rfind(')'), text.size())));
  std::string skipped;
  for (int field = 2; field < 14; ++field) fields >> skipped;
  Duration total{};
  std::int64_t ticks = 0;
  for (int field = 14; field <= 17 && fields >> ticks; ++field) {
    total += Duration(1s) * ticks / ::sysconf(_SC_CLK_TCK);
  }
  std::error_code gone;
  for (std::filesystem::directory_iterator task(process / "task", gone), end; !gone && task != end;
       task.increment(gone)) {
    std::ifstream children(task->path() / "children");
    for (std::string child; children >> child;) total += cpu_time_of_tree(child);
  }
  return total;
}

}  // namespace

TestProgress::TestProgress(Terminal& terminal, Duration limit)
    : terminal_(terminal),
      display_(terminal, {}),
      limit_(limit),
      cpu_before_(cpu_time_of_tree("self")) {}

void TestProgress::update(const assess::SearchProgress& progress,
                          const std::optional<assess::Symptom>& symptom) {
  const Clock::time_point now = Clock::now();
  if (progress.is_new_round) last_round_ = now - std::exchange(round_began_, now);
  if (symptom && !found_.contains({symptom->kind, symptom->id})) {
    found_[{symptom->kind, symptom->id}] = {now - begin_, cpu_time_of_tree("self") - cpu_before_};
    if (symptom->kind == FindingKind::bug && !first_bug_) first_bug_ = now - begin_;
    if (symptom->property == assess::program_error_property && !progress.program_error.empty() &&
        !terminal_.quiet) {
      const char* const erase_line = terminal_.err_is_terminal ? "\r\x1b[K" : "";
      terminal_.err << erase_line
                    << "note: a program failed: " << reports::printable(progress.program_error)
                    << "\n";
    }
  }
  if (progress.work_planned > 0) estimate_ = now - begin_ + time_needed(progress);
  if (display_.due()) display_.show(line(progress));
}

Duration TestProgress::time_needed(const assess::SearchProgress& progress) const {
  // Until a trial has ended, the observation shows how long a short run takes.
  const Duration per_work =
      progress.work_done == 0
          ? last_round_ / 4
          : (Clock::now() - round_began_) / static_cast<std::int64_t>(progress.work_done);
  return per_work * static_cast<std::int64_t>(progress.work_planned - progress.work_done);
}

std::string TestProgress::line(const assess::SearchProgress& progress) const {
  const auto count = [this](FindingKind kind) {
    const auto found =
        std::ranges::count_if(found_, [kind](const auto& one) { return one.first.first == kind; });
    return reports::counted(static_cast<std::uint64_t>(found), name_of(kind));
  };
  std::string text = fmt::format("{}, {}, {}", reports::counted(progress.runs, "run"),
                                 count(FindingKind::bug), count(FindingKind::risk));
  if (progress.work_planned == 0) return text + ", observing";
  if (!progress.fault.empty()) text += fmt::format(", testing {}", progress.fault);
  const Duration needed = time_needed(progress);
  const Duration left = std::max<Duration>(limit_ - (Clock::now() - begin_), 0s);
  if (needed <= left) return fmt::format("{}, about {} s left", text, needed / 1s + 1);
  return fmt::format("{}, at most {} s left of about {} s needed", text, left / 1s, needed / 1s);
}

void TestProgress::show_explaining() {
  if (display_.due()) display_.show("shrinking and explaining the findings");
}

void TestProgress::show_comparing(std::uint64_t runs) {
  if (display_.due())
    display_.show(reports::counted(runs, "run") + ", comparing with serial orders");
}

std::pair<Duration, Duration> TestProgress::time_to(const assess::Symptom& symptom) const {
  return found_.at({symptom.kind, symptom.id});
}

}  // namespace lockstep
