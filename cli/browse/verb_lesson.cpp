// lockstep lesson: famous bugs of locks, each run with its fix beside it.
#include <fmt/core.h>

#include "cli/browse/lesson_pages.hpp"
#include "cli/browse/playground_location.hpp"
#include "cli/input/scenario_source.hpp"
#include "cli/output/folder.hpp"
#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "engine/named_scenarios.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/timeline.hpp"

namespace lockstep {
namespace {

void list_lessons(const LessonRequest& request, VerbContext context) {
  if (context.json) {
    JsonWriter json;
    json.object().field("schema_version", 1).field("verb", "lesson").key("lessons").array();
    for (const Lesson& one : all_lessons()) {
      json.object().field("name", one.name).field("title", one.title).end();
    }
    json.end().end();
    context.terminal.out << json.text() << "\n";
    return;
  }
  if (request.markdown) {
    context.terminal.out << lesson_list();
    return;
  }
  for (const Lesson& one : all_lessons()) {
    context.terminal.out << fmt::format("{:<32} {:>2}. {}\n", one.name, one.number, one.title);
  }
  context.terminal.out << fmt::format("\nTo start, run 'lockstep lesson {}'.\n",
                                      all_lessons().front().name);
}

Checked<const Lesson*> lesson_named(const std::string& name) {
  std::vector<std::string> names;
  for (const Lesson& one : all_lessons()) {
    if (one.name == name || std::to_string(one.number) == name) return &one;
    names.push_back(one.name);
  }
  const std::string near = did_you_mean(name, names);
  return wrong_usage(fmt::format("unknown lesson \"{}\"", name), "lesson " + name,
                     near.empty() ? "run 'lockstep lesson' to list the lessons" : near);
}

/// The circumstances of a lesson that has no saved scenario.
Checked<Scenario> scenario_of(const Lesson& lesson, const std::string& lock) {
  ScenarioRequest request;
  request.lock = lock;
  request.workload = "mutex";
  request.clients = lesson.clients;
  request.duration = "20s";
  const Checked<DrawOptions> options = drawing(request);
  if (!options) return complain(options.error());
  return options->base;
}

Checked<LessonRuns> taught(const Lesson& lesson) {
  if (lesson.scenario.empty()) {
    const Checked<Scenario> before = scenario_of(lesson, lesson.lock);
    if (!before) return complain(before.error());
    const Checked<Scenario> after = scenario_of(lesson, lesson.instead);
    if (!after) return complain(after.error());
    return LessonRuns{lesson,
                      lesson.story,
                      lesson.fix,
                      lesson.source,
                      {},
                      timed_run(*before, true).outcome,
                      std::make_shared<const Outcome>(timed_run(*after, true).outcome)};
  }
  const NamedScenario* broken = find_named_scenario(lesson.scenario);
  const NamedScenario* fixed = find_named_scenario(lesson.scenario + "-fixed");
  if (broken == nullptr || fixed == nullptr) {
    return wrong_usage(fmt::format("the lesson uses the unknown scenario \"{}\"", lesson.scenario),
                       "lesson " + lesson.name);
  }
  const ScenarioAbout& about = broken->about;
  return LessonRuns{lesson,
                    about.story,
                    about.fix,
                    about.source,
                    about.cause,
                    explained_run(broken->scenario, {.saved = broken}).outcome,
                    std::make_shared<const Outcome>(timed_run(fixed->scenario, true).outcome)};
}

std::vector<OutputFile> files_of(const LessonRuns& shown, const std::string& home = {},
                                 const std::string& playground = {}) {
  reports::Background before = background_of(shown);
  before.question = shown.lesson.question;
  reports::Background after = background_of(shown);
  after.fixed_outcome = nullptr;
  after.fixed = true;
  after.cause = shown.cause;
  after.fix = shown.fix;
  return {{"index.html", lesson_html(shown, home, playground)},
          {"broken.html", reports::timeline_page(shown.before, before)},
          {"broken.toml", write_scenario(shown.before.scenario)},
          {"fixed.html", reports::timeline_page(*shown.after, after)},
          {"fixed.toml", write_scenario(shown.after->scenario)}};
}

/// All lessons as pages that any web server can give out.
Checked<ExitCode> write_site(const LessonRequest& request, VerbContext context) {
  const std::string folder = request.output.empty() ? "out/lessons" : std::string(request.output);
  if (const Checked<void> ok = check_output(folder); !ok) return complain(ok.error());
  std::vector<OutputFile> pages = {{"index.html", lesson_index()}};
  const std::filesystem::path playground = playground_page();
  if (!playground.empty()) pages.push_back({"playground.html", read_page(playground)});
  for (const Lesson& one : all_lessons()) {
    const Checked<LessonRuns> shown = taught(one);
    if (!shown) return complain(shown.error());
    const auto kept = write_output(
        folder + "/" + one.name,
        files_of(*shown, "../index.html", playground.empty() ? "" : "../playground.html"),
        context.terminal);
    if (!kept) return complain(kept.error());
  }
  if (const auto kept = write_output(folder, pages, context.terminal); !kept) {
    return complain(kept.error());
  }
  if (context.json) {
    list_lessons(request, context);
  } else {
    context.terminal.out << fmt::format(
        "Saved {} to {}\nOpen its index.html, or copy the directory to a web server.\n",
        counted(all_lessons().size(), "lesson"), printable(folder));
  }
  return ExitCode::met;
}

}  // namespace

Checked<ExitCode> lesson(const LessonRequest& request, VerbContext context) {
  if (request.all) return write_site(request, context);
  if (request.name.empty()) {
    list_lessons(request, context);
    return ExitCode::met;
  }
  const Checked<const Lesson*> known = lesson_named(request.name);
  if (!known) return complain(known.error());
  const std::string folder =
      request.output.empty() ? "out/lesson/" + (*known)->name : std::string(request.output);
  if (!request.markdown) {
    if (const Checked<void> ok = check_output(folder); !ok) return complain(ok.error());
  }
  const Checked<LessonRuns> shown = taught(**known);
  if (!shown) return complain(shown.error());
  if (request.markdown) {
    context.terminal.out << lesson_markdown(*shown);
    return ExitCode::met;
  }
  if (const auto kept = write_output(folder, files_of(*shown), context.terminal); !kept)
    return complain(kept.error());
  context.terminal.out << (context.json ? lesson_json(*shown, folder)
                                        : lesson_text(*shown, printable(folder),
                                                      context.terminal.width, request.answer));
  return ExitCode::met;
}

}  // namespace lockstep
