#pragma once
// Renders a lesson and its two runs as terminal text, JSON, HTML and a page of docs/lessons.

#include <memory>
#include <string>

#include "core/outcome.hpp"
#include "formats/scenario/lesson.hpp"
#include "reports/html/run_summary.hpp"

namespace lockstep {

struct LessonRuns {
  const Lesson& lesson;
  std::string story;
  std::string fix;
  std::string source;
  std::string cause{};
  Outcome before;
  std::shared_ptr<const Outcome> after;
};

/// Describes the result of the run before the fix, or after it.
std::string result_before(const LessonRuns& runs);
std::string result_after(const LessonRuns& runs);

/// `folder` is the directory that the lesson's files are saved to.
std::string lesson_text(const LessonRuns& runs, const std::string& folder, std::size_t width,
                        bool with_answer);
std::string lesson_json(const LessonRuns& runs, const std::string& folder);
/// The context that the pages of the first run show.
reports::Background background_of(const LessonRuns& runs);
/// The lesson's index.html: the question, the timeline, the fix, and links to broken.html and
/// fixed.html. `home` and `playground` are the URLs of the lesson index and the playground. An
/// empty URL omits the link.
std::string lesson_html(const LessonRuns& runs, const std::string& home = {},
                        const std::string& playground = {});
/// The HTML index of all lessons. It links to one subdirectory for each lesson.
std::string lesson_index();
/// The lesson's page in docs/lessons.
std::string lesson_markdown(const LessonRuns& runs);
/// The index page of docs/lessons.
std::string lesson_list();

}  // namespace lockstep
