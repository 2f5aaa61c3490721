#include "cli/browse/lesson_pages.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/syntax/json_writer.hpp"
#include "reports/diagnosis/story.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

using reports::wrapped;

std::vector<std::string> violated(const Outcome& outcome) {
  std::vector<std::string> names;
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.status == Status::violated) names.push_back(verdict.property);
  }
  return names;
}
std::string listed_or_nothing(const std::vector<std::string>& names) {
  return names.empty() ? std::string("nothing") : reports::listed(names);
}

/// "5,048 messages for 56 holds: 90.1 each".
std::string cost(const Outcome& outcome) {
  const Stats& stats = outcome.stats;
  const std::uint64_t holds = std::max<std::uint64_t>(outcome.record.beliefs.size(), 1);
  return fmt::format("{} messages for {}: {}.{} for each", reports::grouped(stats.messages),
                     reports::counted(holds, "hold"), stats.messages / holds,
                     stats.messages * 10 / holds % 10);
}

void add_steps(JsonWriter& json, const Outcome& outcome) {
  json.key("steps").array();
  const auto story = reports::first_violation(outcome);
  for (const reports::StoryStep& step : story ? story->steps : std::vector<reports::StoryStep>()) {
    json.object().field("at", to_text(step.at)).field("who", step.who);
    json.field("text", step.text).field("mark", step.mark).end();
  }
  json.end();
}

std::string steps_markdown(const Outcome& outcome) {
  const auto story = reports::first_violation(outcome);
  if (!story) return "";
  std::string page = "| at, in s | who | what |\n|---:|---|---|\n";
  for (const reports::StoryStep& step : story->steps) {
    const std::string mark = step.mark.empty() ? "" : " (**" + step.mark + "**)";
    page += fmt::format("| {} | {} | {}{} |\n", to_text(step.at), step.who, step.text, mark);
  }
  return story->why.empty() ? page + "\n" : page + "\n" + wrapped(story->why, 0) + "\n\n";
}

}  // namespace

std::string result_before(const LessonRuns& shown) {
  if (shown.lesson.scenario.empty()) return shown.lesson.lock + ": " + cost(shown.before) + ".";
  return "Violated: " + listed_or_nothing(violated(shown.before)) + ".";
}

std::string result_after(const LessonRuns& shown) {
  if (shown.lesson.scenario.empty()) return shown.lesson.instead + ": " + cost(*shown.after) + ".";
  return "With it, the same run violates: " + listed_or_nothing(violated(*shown.after)) + ".";
}

std::string lesson_text(const LessonRuns& shown, const std::string& folder) {
  const Lesson& lesson = shown.lesson;
  std::string text = fmt::format("{}\n\n{}\n\n{}\n\n", lesson.title, wrapped(lesson.text, 0),
                                 wrapped(shown.story, 0));
  text += fmt::format("{}\n  its timeline: {}/broken.html\n\n", wrapped(result_before(shown), 0),
                      folder);
  text += fmt::format("question: {}\n\n", wrapped(lesson.question, 10));
  text += fmt::format("answer:   {}\n\n", wrapped(lesson.answer, 10));
  text += fmt::format("the fix:  {}\n\n{}\n  its timeline: {}/fixed.html\n\n",
                      wrapped(shown.fix, 10), wrapped(result_after(shown), 0), folder);
  return text + fmt::format("try it yourself: {}\n", lesson.command);
}

std::string lesson_json(const LessonRuns& shown, const std::string& folder) {
  const Lesson& lesson = shown.lesson;
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "lesson").field("name", lesson.name);
  json.field("title", lesson.title).field("text", lesson.text).field("story", shown.story);
  json.field("violated", violated(shown.before)).field("messages", shown.before.stats.messages);
  add_steps(json, shown.before);
  json.field("question", lesson.question).field("answer", lesson.answer).field("fix", shown.fix);
  json.field("violated_with_fix", violated(*shown.after));
  json.field("messages_with_fix", shown.after->stats.messages);
  json.field("try", lesson.command).field("source", shown.source).field("folder", folder).end();
  return json.text() + "\n";
}

std::string lesson_markdown(const LessonRuns& shown) {
  const Lesson& lesson = shown.lesson;
  std::string page = fmt::format("# {}\n\n{}\n\n", lesson.title, wrapped(lesson.text, 0));
  page += fmt::format("    lockstep lesson {}\n\n", lesson.name);
  page += fmt::format("## What happens\n\n![Who had the lock, step by step]({}.png)\n\n{}\n\n{}",
                      lesson.name, wrapped(shown.story, 0), steps_markdown(shown.before));
  page += fmt::format("{}\n\n", wrapped(result_before(shown), 0));
  page += fmt::format("## Question\n\n{}\n\n", wrapped(lesson.question, 0));
  page += fmt::format("## Answer\n\n{}\n\n", wrapped(lesson.answer, 0));
  page += fmt::format("## The fix\n\n{}\n\n{}\n\n", wrapped(shown.fix, 0),
                      wrapped(result_after(shown), 0));
  page += fmt::format("## Try it yourself\n\n    {}\n\n", lesson.command);
  return page + wrapped("Source: " + shown.source, 0) + "\n";
}

std::string lesson_list() {
  std::string page =
      "# Lessons\n\nEach of these is a bug that somebody met, or an argument that somebody made, "
      "run and shown\nwith its fix beside it. `lockstep lesson NAME` runs it again and writes its "
      "pages; `lockstep\nlesson --all -o DIR` writes all of them, as a site for any web server. "
      "The "
      "pages here are made of\n`data/lessons/` by `./dev lessons`.\n\n";
  for (const Lesson& one : all_lessons()) {
    page += fmt::format("- [{}]({}.md)\n", one.title, one.name);
  }
  return page;
}

}  // namespace lockstep
