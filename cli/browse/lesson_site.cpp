// The HTML pages of lessons: the question, the failure, the fix, and a command to try.
#include "cli/browse/lesson_pages.hpp"
#include "cli_pages.hpp"
#include "reports/html/run_summary.hpp"
#include "reports/html/template.hpp"

namespace lockstep {

reports::Background background_of(const LessonRuns& runs) {
  const bool fixed = !runs.lesson.scenario.empty();
  return {.title = runs.lesson.title,
          .source = runs.source,
          .fixed_outcome = runs.after,
          .remedy = fixed ? "With the fix" : "With " + runs.lesson.instead,
          .picture = runs.lesson.picture,
          .fixed_picture = runs.lesson.fixed_picture};
}

std::string lesson_html(const LessonRuns& runs, const std::string& home,
                        const std::string& playground) {
  const Lesson& lesson = runs.lesson;
  const reports::Background background = background_of(runs);
  const reports::RunSummaryView summary(runs.before, background);
  std::vector<reports::TemplateData> next;
  for (const Lesson& one : all_lessons()) {
    // Without `home`, the other lessons are not written.
    if (home.empty() || one.number != lesson.number + 1) continue;
    next.push_back({{"name", one.name}, {"title", one.title}});
  }
  return reports::render_page(page_files::lesson_html, lesson.title,
                              reports::PagePolicy::run_scripts,
                              {{"summary_style", reports::run_summary_style()},
                               {"style", page_files::lesson_css},
                               {"home", home},
                               {"number", std::to_string(lesson.number)},
                               {"next", next},
                               {"source", runs.source},
                               {"title", lesson.title},
                               {"text", lesson.text},
                               {"question", lesson.question},
                               {"lead", summary.lead()},
                               {"picture", summary.picture_section()},
                               {"story", runs.story},
                               {"result_before", result_before(runs)},
                               {"answer", lesson.answer},
                               {"fix", runs.fix},
                               {"result_after", result_after(runs)},
                               {"playground", lesson.scenario.empty() ? "" : playground},
                               {"scenario", lesson.scenario},
                               {"task", lesson.task},
                               {"solution", lesson.solution},
                               {"command", lesson.command},
                               {"script", reports::run_summary_script()}});
}

std::string lesson_index() {
  std::vector<reports::TemplateData> lessons;
  for (const Lesson& one : all_lessons()) {
    lessons.push_back({{"name", one.name}, {"title", one.title}, {"text", one.text}});
  }
  return reports::render_page(page_files::lesson_index_html, "How distributed locks fail",
                              reports::PagePolicy::nothing,
                              {{"style", page_files::lesson_css}, {"lessons", lessons}});
}

}  // namespace lockstep
