#include "formats/logs/holds/pattern_report.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/sorting.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

constexpr std::size_t max_listed = 8;
constexpr std::size_t max_advised = 40;

struct Usage {
  const LineKind* first;
  std::size_t lines = 0;
};

/// Counts the lines by a name for each kind, in the order of first use. An empty name is skipped.
template <class Name>
std::vector<Usage> count_lines(const LogEvents& log, const Name& name_of) {
  std::vector<Usage> all;
  std::map<std::string_view, std::size_t> numbers;
  for (const LineKind& kind : log.kinds) {
    const std::string_view name = kind.first.act == LockAct::other ? "" : name_of(kind);
    if (name.empty()) continue;
    const auto [number, is_new] = numbers.try_emplace(name, all.size());
    if (is_new) all.push_back({&kind});
    all[number->second].lines += kind.count;
  }
  return all;
}

std::string lines_of(std::size_t count) {
  return fmt::format("{} line{}", count, count == 1 ? "" : "s");
}

void list_patterns(LogEvents& log, bool has_overlap) {
  std::vector<std::string>& notes = log.report.notes;
  for (const auto& [first, lines] : count_lines(log, [](const LineKind& kind) {
         return kind.pattern->program == nullptr ? ""
                                                 : std::string_view(kind.pattern->program->name);
       })) {
    const KnownProgram& program = *first->pattern->program;
    notes.push_back(fmt::format("{} matched the messages of {}", lines_of(lines), program.name));
    if (has_overlap && !program.note.empty()) notes.push_back(program.note);
  }
  std::vector<Usage> patterns = count_lines(log, [](const LineKind& kind) {
    const bool is_listed =
        kind.pattern->origin != EventPattern::Origin::program && kind.first.act != LockAct::unknown;
    return is_listed ? std::string_view(kind.pattern->text) : "";
  });
  sort_stably_by(patterns, [](const Usage& one) {
    const LockAct act = one.first->first.act;
    return act == LockAct::acquired                                ? 0
           : act == LockAct::released || act == LockAct::releasing ? 1
                                                                   : 2;
  });
  for (std::size_t i = 0; i < std::min(patterns.size(), max_listed); ++i) {
    const LineKind& kind = *patterns[i].first;
    const std::string owner = owner_of(kind.first);
    const std::string names =
        !kind.is_operation()
            ? ""
            : fmt::format("; the first has {} and {}",
                          owner.empty() ? "no owner" : "owner " + owner,
                          kind.first.key.empty() ? "no lock name" : "lock " + kind.first.key);
    notes.push_back(fmt::format("{} matched the {}pattern {}{}", lines_of(patterns[i].lines),
                                kind.pattern->guesses_names() ? "guessed " : "",
                                shell_quoted(kind.pattern->text), names));
  }
  if (patterns.size() > max_listed)
    notes.push_back(fmt::format("{} more patterns matched", patterns.size() - max_listed));
}

}  // namespace

void PatternReport::suggest(const EventPattern& pattern, LockAct act) {
  if (pattern.origin == EventPattern::Origin::guess && !pattern.text.empty())
    ++votes_[pattern.text][act];
}

void PatternReport::report_unknown_lines(LogEvents& log) {
  const std::vector<Usage> unknown = count_lines(log, [](const LineKind& kind) -> std::string_view {
    if (kind.first.act != LockAct::unknown) return "";
    return kind.pattern->text.empty() ? "ignore: " : std::string_view(kind.pattern->text);
  });
  const bool has_operations = std::ranges::any_of(log.kinds, &LineKind::is_operation);
  std::vector<std::string> later = std::exchange(log.report.ambiguities, {});
  std::vector<Unsettled> unsettled = std::exchange(log.report.unsettled, {});
  log.blocking_doubts = 0;
  for (std::size_t i = 0; i < unknown.size(); ++i) {
    const auto& [kind, lines] = unknown[i];
    // With nothing else to go by, the first of two messages acquires and the second releases.
    if (!has_operations && unknown.size() == 2)
      suggest(*kind->pattern, i == 0 ? LockAct::acquired : LockAct::released);
    if (!kind->pattern->text.empty())
      votes_[kind->pattern->text][kind->pattern->likely] += lines / 4;
    if (i == max_listed)
      log.doubt(fmt::format("{} more kinds of lines match no pattern", unknown.size() - i), true);
    if (i >= max_listed) continue;
    if (const LinePattern* const negated = kind->pattern->negated) {
      log.doubt(fmt::format("{} matched the pattern {} but may mean the opposite, such as {}:{}: "
                            "\"{:.100}\"; add a pattern with all of its words",
                            lines_of(lines), shell_quoted(negated->text()),
                            log.files[kind->file].path, kind->first.at.line, kind->example),
                true);
      continue;
    }
    log.doubt(fmt::format("{} about a lock matched no pattern, such as {}:{}: \"{:.100}\"",
                          lines_of(lines), log.files[kind->file].path, kind->first.at.line,
                          kind->example),
              true);
  }
  std::ranges::move(later, std::back_inserter(log.report.ambiguities));
  std::ranges::move(unsettled, std::back_inserter(log.report.unsettled));
}

void PatternReport::write(LogEvents& log, bool has_overlap) {
  list_patterns(log, has_overlap);
  report_unknown_lines(log);
  std::vector<std::string> patterns;
  for (const auto& [text, votes] : votes_) {
    const LockAct act =
        std::ranges::max_element(votes, {}, [](const auto& one) { return one.second; })->first;
    patterns.push_back(std::string(pattern_prefix(act)) + text.substr(text.find(':')));
  }
  if (patterns.empty() && has_overlap)
    std::ranges::copy_if(to_confirm_, std::back_inserter(patterns),
                         [](const std::string& one) { return !one.empty(); });
  // A pattern matches any part of a message, so it must not come before a longer one that has it.
  const auto body = [](const std::string& text) {
    return std::string_view(text).substr(text.find(':') + 1);
  };
  for (const auto& [key, known] : log.patterns) {
    const auto hides = [&, &text = known.text](const std::string& one) {
      return body(text) != body(one) && body(text).find(body(one)) != std::string_view::npos;
    };
    const bool is_guess =
        known.origin == EventPattern::Origin::guess && !votes_.contains(known.text);
    if (is_guess && known.act < LockAct::holding && std::ranges::any_of(patterns, hides))
      patterns.push_back(known.text);
  }
  sort_stably(patterns, [&](const std::string& a, const std::string& b) {
    return body(a).size() > body(b).size();
  });
  patterns.erase(std::unique(patterns.begin(), patterns.end()), patterns.end());
  patterns.resize(std::min(patterns.size(), max_advised));
  for (std::string& pattern : patterns)
    log.report.advice.insert(log.report.advice.end(), {"--message", std::move(pattern)});
}

}  // namespace lockstep
