#include "cli/browse/lesson_pages.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "findings/diagnosis/property_words.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/story.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/picture/causal_order.hpp"
#include "reports/text/diagnosis_text.hpp"

namespace lockstep {
namespace {


/// "critical sections overlap and an update is lost". One bug can violate six properties, so this
/// prefers those that the scenario is about, and the worst damage.
std::string failures_text(const LessonRuns& shown, std::vector<std::string> properties) {
  const auto is_secondary = [&, worst = worst_harm(properties)](const std::string& name) {
    return name != worst && std::ranges::count(shown.before.kept_for, name) == 0;
  };
  if (!std::ranges::all_of(properties, is_secondary)) std::erase_if(properties, is_secondary);
  for (std::string& property : properties) {
    property = violation_text(property, Tense::present);
  }
  return listed(properties);
}

/// "5,048 messages for 56 acquisitions (90.1 per acquisition)".
std::string cost(const Outcome& outcome) {
  const Stats& stats = outcome.stats;
  const std::uint64_t holds = std::max<std::uint64_t>(outcome.record.beliefs.size(), 1);
  return fmt::format("{} messages for {} ({}.{} per acquisition)", grouped(stats.messages),
                     counted(holds, "acquisition"), stats.messages / holds,
                     stats.messages * 10 / holds % 10);
}

std::optional<Story> lesson_story(const Outcome& outcome) {
  std::optional<Story> story = first_violation(outcome);
  if (story) reports::sort_causally(outcome, story->steps);
  return story;
}

void add_steps(JsonWriter& json, const Outcome& outcome) {
  json.key("steps").array();
  const auto story = lesson_story(outcome);
  for (const StoryStep& step : story ? story->steps : std::vector<StoryStep>()) {
    json.object().field("at", to_text(step.at)).field("who", step.who);
    json.field("text", step.text).field("mark", step.mark).end();
  }
  json.end();
}

std::string steps_markdown(const Outcome& outcome) {
  const auto story = lesson_story(outcome);
  if (!story) return "";
  std::string page = "| Time (s) | Node | Event |\n|---:|---|---|\n";
  for (const StoryStep& step : story->steps) {
    const std::string mark = step.mark.empty() ? "" : " (**" + step.mark + "**)";
    page += fmt::format("| {} | {} | {}{} |\n", to_text(step.at), step.who, step.text, mark);
  }
  return story->why.empty() ? page + "\n" : page + "\n" + wrapped(story->why, 0) + "\n\n";
}

}  // namespace

std::string result_before(const LessonRuns& shown) {
  if (shown.lesson.scenario.empty()) {
    return fmt::format("Without the fix, {} needs {}.", shown.lesson.lock, cost(shown.before));
  }
  return fmt::format("Without the fix, {}.", failures_text(shown, violated_by(shown.before)));
}

std::string result_after(const LessonRuns& shown) {
  if (shown.lesson.scenario.empty()) {
    return fmt::format("With the fix, {} needs {}.", shown.lesson.instead, cost(*shown.after));
  }
  const std::vector<std::string> remaining = violated_by(*shown.after);
  if (remaining.empty()) return "With the fix, the same run has no violations.";
  if (severity_of(remaining) == Severity::warning) {
    return fmt::format("With the fix, the same run loses no data, even though {}.",
                       failures_text(shown, remaining));
  }
  std::vector<std::string> prevented = violated_by(shown.before);
  std::erase_if(prevented, [&](const std::string& property) {
    return std::ranges::find(remaining, property) != remaining.end();
  });
  return fmt::format("The fix prevents this failure: {}. The run still fails because {}.",
                     failures_text(shown, prevented), failures_text(shown, remaining));
}

std::string lesson_text(const LessonRuns& shown, const std::string& folder, std::size_t width,
                        bool with_answer) {
  constexpr std::size_t indent = 10;
  const Lesson& lesson = shown.lesson;
  const auto field = [&](std::string_view label, const std::string& text) {
    return padded(label, indent) + wrapped(text, indent, width) + "\n\n";
  };
  std::string text = fmt::format("Lesson {}. {}\n\n{}\n\n", lesson.number, lesson.title,
                                 wrapped(lesson.text, 0, width));
  text += field("Run", shown.story + " " + result_before(shown));
  text += field("Question", lesson.question);
  text += with_answer
              ? field("Answer", lesson.answer) + field("Fix", shown.fix + " " + result_after(shown))
              : field("Answer", "To see the answer and the fix, add --answer.");
  text += field("Exercise", lesson.task);
  text += reports::labelled_command("Try", lesson.command, indent);
  if (with_answer && !lesson.solution.empty()) text += "\n" + field("Solution", lesson.solution);
  return text + padded("Timeline", indent) + folder + "/index.html\n";
}

std::string lesson_json(const LessonRuns& shown, const std::string& folder) {
  const Lesson& lesson = shown.lesson;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "lesson").field("name", lesson.name);
  json.field("title", lesson.title).field("text", lesson.text).field("story", shown.story);
  json.field("violated", violated_by(shown.before)).field("messages", shown.before.stats.messages);
  add_steps(json, shown.before);
  json.field("question", lesson.question).field("answer", lesson.answer).field("fix", shown.fix);
  json.field("violated_with_fix", violated_by(*shown.after));
  json.field("messages_with_fix", shown.after->stats.messages);
  json.field("task", lesson.task).field("solution", lesson.solution);
  json.field("try", lesson.command).field("source", shown.source).field("folder", folder).end();
  return json.text() + "\n";
}

std::string lesson_markdown(const LessonRuns& shown) {
  const Lesson& lesson = shown.lesson;
  std::string page =
      fmt::format("# {}. {}\n\n{}\n\n", lesson.number, lesson.title, wrapped(lesson.text, 0));
  page += fmt::format("    lockstep lesson {}\n\n", lesson.name);
  page +=
      fmt::format("## What happens\n\n![Timeline of the run without the fix]({}.png)\n\n{}\n\n{}",
                  lesson.name, wrapped(shown.story, 0), steps_markdown(shown.before));
  page += fmt::format("{}\n\n", wrapped(result_before(shown), 0));
  page += fmt::format("## Question\n\n{}\n\n", wrapped(lesson.question, 0));
  page += fmt::format("## Answer\n\n{}\n\n", wrapped(lesson.answer, 0));
  page += fmt::format("## The fix\n\n{}\n\n{}\n\n", wrapped(shown.fix, 0),
                      wrapped(result_after(shown), 0));
  page += fmt::format("## Try it yourself\n\n{}\n\n    {}\n\n", wrapped(lesson.task, 0),
                      lesson.command);
  if (!lesson.solution.empty()) page += "## Solution\n\n" + wrapped(lesson.solution, 0) + "\n\n";
  return page + wrapped("Source: " + shown.source, 0) + "\n";
}

std::string lesson_list() {
  std::string page =
      "# Lessons\n\n"
      "Each lesson simulates one known problem of distributed locks, explains its cause and shows\n"
      "the fix. Start with lesson 1. To teach them, see the [90-minute "
      "class](ninety-minutes.md).\n\n";
  for (const Lesson& one : all_lessons()) {
    page += fmt::format("{}. [{}]({}.md)\n", one.number, one.title, one.name);
  }
  page +=
      "\nTo run a lesson and save its interactive timeline, pass its name or number to\n"
      "`lockstep lesson`. It shows the question, and `--answer` adds the answers.\n"
      "`lockstep lesson --all -o DIR` saves all lessons as a static website.\n\n"
      "`./dev lessons` generates these pages from `data/lessons/`.\n";
  return page;
}

}  // namespace lockstep
