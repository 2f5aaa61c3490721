// The HTML pages of lessons: the question, the failure, the fix, and a command to try.
#include <fmt/core.h>

#include "cli/browse/lesson_pages.hpp"
#include "reports/html/html.hpp"
#include "reports/html/run_summary.hpp"

namespace lockstep {
namespace {

using reports::escaped;

constexpr const char* style =
    "<style>\n.ask { font-size: 1.45rem; font-weight: 650; line-height: 1.25; }\n"
    ".lessons { padding: 0; list-style: none; }\n"
    ".lessons li { border-top: 1px solid var(--line); padding: 0.6rem 0; }\n"
    ".lessons a { font-weight: 650; font-size: 1.1rem; }\n</style>\n";

std::string link(const char* file, const std::string& text) {
  return fmt::format("<p>{} <a href=\"{}\">All details of this run</a></p>\n", escaped(text), file);
}

}  // namespace

reports::Background background_of(const LessonRuns& runs) {
  const bool fixed = !runs.lesson.scenario.empty();
  return {.title = runs.lesson.title,
          .bug = runs.bug,
          .source = runs.source,
          .mended = runs.after,
          .remedy = fixed ? "With the fix" : "With " + runs.lesson.instead};
}

std::string lesson_html(const LessonRuns& runs, const std::string& home,
                        const std::string& playground) {
  const Lesson& lesson = runs.lesson;
  const reports::Background background = background_of(runs);
  const reports::RunSummaryView summary(runs.before, background);
  std::string page = reports::page_begin(escaped(lesson.title), reports::PageMay::run_scripts) +
                     "<style>\n" + reports::run_summary_style() + "</style>\n" + style +
                     "</head>\n<body>\n<main>\n<p class=\"origin\"><b>Lockstep</b> ";
  if (!home.empty()) page += fmt::format("<a href=\"{}\">All lessons</a> ", escaped(home));
  page += fmt::format(
      "<span>After {}</span></p>\n<h1>{}</h1>\n<p class=\"lead\">{}</p>\n<h2>What do you "
      "think?</h2>\n"
      "<p class=\"ask\">{}</p>\n<h2>What happens</h2>\n",
      escaped(runs.source), escaped(lesson.title), escaped(lesson.text), escaped(lesson.question));
  page += summary.lead() + summary.drawn() + "<p>" + escaped(runs.story) + "</p>\n" +
          link("broken.html", result_before(runs));
  page +=
      fmt::format("<details><summary>The answer</summary>\n<p class=\"ask\">{}</p>\n</details>\n",
                  escaped(lesson.answer));
  page += fmt::format("<h2>What helps</h2>\n<p>{}</p>\n", escaped(runs.fix)) +
          link("fixed.html", result_after(runs));
  page += "<h2>Try it yourself</h2>\n";
  if (!playground.empty() && !lesson.scenario.empty()) {
    page += fmt::format(
        "<p><a href=\"{}#saved={}\">Pull this run about</a> until it ends otherwise, here in your "
        "browser.</p>\n",
        escaped(playground), escaped(lesson.scenario));
  }
  page += fmt::format("<p><code class=\"copy\">{}</code></p>\n</main>\n", escaped(lesson.command));
  return page + "<script>\n\"use strict\";\n" + reports::run_summary_script() +
         "</script>\n</body>\n</html>\n";
}

std::string lesson_index() {
  std::string page =
      reports::page_begin("Why locks break") + style +
      "</head>\n<body>\n<main>\n<p class=\"origin\"><b>Lockstep</b></p>\n"
      "<h1>Why locks break</h1>\n<p class=\"lead\">Each of these is a bug that somebody met, "
      "or an argument that somebody made. Think about the question first, then look.</p>\n"
      "<ol class=\"lessons\">\n";
  for (const Lesson& one : all_lessons()) {
    page += fmt::format("<li><a href=\"{}/index.html\">{}</a><p>{}</p></li>\n", escaped(one.name),
                        escaped(one.title), escaped(one.question));
  }
  return page + "</ol>\n</main>\n</body>\n</html>\n";
}

}  // namespace lockstep
