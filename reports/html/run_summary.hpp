#pragma once
// A run as a page tells it to whoever has ten seconds: a sentence, and the picture, step by step.
// What mends it can be looked at in the same place.

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "reports/html/picture/picture.hpp"
#include "reports/text/summary.hpp"

namespace lockstep::reports {

/// What a page may say of a run that the run itself does not know.
struct Background {
  std::string title{};     // "The write after the pause"; empty: it is of no saved scenario
  std::string bug{};       // "H01"
  std::string source{};    // the report, paper or issue that the scenario is after
  std::string story{};     // what happens in it, and why, as its author tells it
  std::string question{};  // what a teacher would ask about it
  bool fixed = false;      // it is the sibling of that scenario, with what prevents the bug
  /// The same run with what prevents the violation, to be shown in its place; null: there is none.
  std::shared_ptr<const Outcome> mended{};
  std::string remedy = "With the fix";  // what it has that the run has not
  std::string cause{};                  // the mistake, in one line
};

class RunSummaryView {
 public:
  /// Both must outlive it.
  RunSummaryView(const Outcome& outcome, const Background& background);

  const Summary& summary() const { return original_.summary; }
  const Picture& picture() const { return original_.picture; }

  /// What came of it and why, in a sentence, as HTML: a paragraph, or the title of its page.
  std::string lead() const { return summary_html("p", "lead"); }
  std::string headline() const { return summary_html("h1", "headline"); }
  /// The picture with its buttons and the question, as a section; empty when there is nothing to
  /// draw.
  std::string drawn() const;

 private:
  struct Run {
    Summary summary;
    Picture picture;
  };

  std::string summary_html(std::string_view element, std::string_view css_class) const;

  const Background& background_;
  Run original_;
  std::optional<Run> fixed_{};
};

/// What a page with a tale has in its <style>, after the style of all pages, and in its <script>.
std::string run_summary_style();
std::string run_summary_script();

}  // namespace lockstep::reports
