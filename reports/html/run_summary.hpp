#pragma once
// The top of a run's page: a summary sentence and the picture, with a switch to the fixed run.

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "findings/finding_kind.hpp"
#include "reports/html/picture/picture.hpp"
#include "reports/text/summary.hpp"

namespace lockstep::reports {

/// Facts about a run that come from its saved scenario or lesson, not from the outcome.
struct Background {
  std::string title{};     // "The write after the pause"; empty without a saved scenario
  std::string source{};    // the report, paper or issue that the scenario is based on
  std::string story{};     // the author's explanation of the scenario
  std::string question{};  // a question for the reader of a lesson
  bool fixed = false;      // the run is the fixed version of the scenario
  /// The same run with the fix, which the reader can switch to. May be null.
  std::shared_ptr<const Outcome> fixed_outcome{};
  std::string remedy = "With the fix";   // the label of that switch
  std::string cause{};                   // the bug, in one line
  std::string fix{};                     // what the fixed version does differently
  std::optional<FindingKind> finding{};  // what `lockstep test` made of the run
  PictureFocus picture{};
  PictureFocus fixed_picture{};  // for the run with the fix
};

class RunSummaryView {
 public:
  /// `outcome` and `background` must outlive the view.
  RunSummaryView(const Outcome& outcome, const Background& background);

  const Summary& summary() const { return original_.summary; }
  const Picture& picture() const { return original_.picture; }

  /// These return the summary sentence as HTML: as a paragraph, or as the page's main heading.
  std::string lead() const { return summary_html("p", "lead"); }
  std::string headline() const { return summary_html("h1", "headline"); }
  /// Returns an HTML section with the picture, its buttons and the question. Returns an empty
  /// string if there is nothing to draw.
  std::string picture_section() const;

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

/// The CSS (to follow page.css) and the script that a page with a RunSummaryView needs.
std::string run_summary_style();
std::string run_summary_script();

}  // namespace lockstep::reports
