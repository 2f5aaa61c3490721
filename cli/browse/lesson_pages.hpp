#pragma once
// A lesson with its two runs, told: on a terminal, as JSON, as HTML and as a page of docs/lessons.

#include <memory>
#include <string>

#include "core/outcome.hpp"
#include "formats/scenario/lesson.hpp"
#include "reports/html/run_summary.hpp"

namespace lockstep {

struct Taught {
  const Lesson& lesson;
  std::string story;
  std::string fix;
  std::string source;
  std::string bug{};
  Outcome before;
  std::shared_ptr<const Outcome> after;
};

/// What the two runs came to, a sentence each.
std::string result_before(const Taught& shown);
std::string result_after(const Taught& shown);

/// `folder`: where its files are kept.
std::string lesson_text(const Taught& shown, const std::string& folder);
std::string lesson_json(const Taught& shown, const std::string& folder);
/// What the pages of its first run say beside it.
reports::Background background_of(const Taught& shown);
/// The index.html of that folder: the question, the picture, the fix, and links to broken.html and
/// fixed.html. `home`: a page that lists all lessons, and `playground`: that page; empty: there is
/// none.
std::string lesson_html(const Taught& shown, const std::string& home = {},
                        const std::string& playground = {});
/// That page, whose lessons stand in folders beside it.
std::string lesson_index();
/// Its page of docs/lessons.
std::string lesson_markdown(const Taught& shown);
/// The page that lists all of them.
std::string lesson_list();

}  // namespace lockstep
