#include "reports/html/run_summary.hpp"

#include <fmt/core.h>

#include "reports/html/html.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {

RunSummaryView::RunSummaryView(const Outcome& outcome, const Background& background)
    : background_(background), was_{reports::upshot(outcome), Picture(outcome)} {
  if (!background.mended) return;
  mended_.emplace(Shown{reports::upshot(*background.mended), Picture(*background.mended)});
  if (was_.picture.empty() || mended_->picture.empty()) mended_.reset();
}

std::string RunSummaryView::said(std::string_view element, std::string_view kind) const {
  const auto one = [&](const Shown& shown, std::string_view which) {
    return fmt::format("<{} class=\"{}\" data-run={}>{} {}</{}>\n", element, kind, which,
                       tag_of(shown.upshot), shown.picture.named(shown.upshot.text), element);
  };
  return one(was_, "\"was\"") + (mended_ ? one(*mended_, "\"mended\" hidden") : std::string());
}

std::string RunSummaryView::drawn() const {
  if (was_.picture.empty()) return "";
  const std::string choice =
      mended_ ? filled(embedded::choice_html, {{"@REMEDY@", brief_html(background_.remedy)}}) : "";
  const std::string cause = background_.cause.empty() ? ""
                                                      : "<p class=\"cause\"><b>The bug:</b> " +
                                                            escaped(background_.cause) + "</p>\n";
  std::string html = "<section id=\"tale\" aria-label=\"What happened\">\n" + cause +
                     filled(embedded::steps_html, {{"@CHOICE@", choice}}) +
                     "<div data-run=\"was\">\n" + was_.picture.html() + "</div>\n";
  if (mended_) {
    html += "<div data-run=\"mended\" hidden>\n" + mended_->picture.html("mended-") + "</div>\n";
  }
  if (!background_.story.empty()) {
    html += "<p class=\"question\"><b>In short:</b> " + escaped(background_.story) + "</p>\n";
  }
  if (!background_.question.empty()) {
    html += "<p class=\"question\"><b>To think about:</b> " + brief_html(background_.question) +
            "</p>\n";
  }
  return html + "</section>\n";
}

std::string run_summary_style() {
  return std::string(embedded::picture_css) + std::string(embedded::tale_css);
}

std::string run_summary_script() {
  return std::string(embedded::tell_js);
}

}  // namespace lockstep::reports
