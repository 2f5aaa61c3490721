#include "reports/html/picture/picture.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/html.hpp"
#include "reports/html/picture/lanes.hpp"
#include "reports/html/picture/names.hpp"
#include "reports/html/picture/network_split.hpp"
#include "reports/html/picture/remarks.hpp"
#include "reports/html/picture/sentence.hpp"

namespace lockstep::reports {

Picture::Picture(const Outcome& outcome, const PictureFocus& focus)
    : outcome_(outcome), scene_(scene_of(outcome, focus)) {}

bool Picture::empty() const {
  return scene_.moments.empty() || scene_.participants.clients().empty();
}

std::string Picture::named(std::string_view text) const {
  return color_names(outcome_.record, scene_.participants, text);
}

/// Renders the text of one row: its time, sentence and remarks, and the idle time that follows.
std::string Picture::row_text(std::size_t index) const {
  const std::vector<Moment>& moments = scene_.moments;
  const Moment& moment = moments[index];
  const bool close = moments.back().to - moments.front().from < 2s;
  std::string at = to_text(moment.from + (close ? 0ms : 50ms));  // has three decimals
  if (!close) at.resize(at.size() - 2);
  std::string html = fmt::format("<p><time>{} s</time> <b class=\"number\">{}</b> {}", at,
                                 index + 1, named(sentence(outcome_, scene_, moment)));
  for (const Remark& remark : remarks(outcome_, scene_, moment)) {
    html += " " + badge(remark.severity, remark.text);
  }
  html += "</p>";
  std::string sides;
  for (const NetworkSide& side : network_split(outcome_, moment)) {
    if (!sides.empty()) sides += " <b role=\"img\" aria-label=\"cannot reach\">↮</b> ";
    sides += "<span>" + named(listed(side)) + "</span>";
  }
  if (!sides.empty()) html += "<p class=\"split\">" + sides + "</p>";
  const std::string omitted = omitted_writes(outcome_, scene_, moment);
  if (!omitted.empty()) html += "<p class=\"small\">" + brief_html(omitted) + "</p>";
  if (index + 1 == moments.size()) return html;
  const Duration wait = moments[index + 1].from - moment.to;
  return wait < 1s ? html : html + "<p class=\"pass\">" + format_rounded(wait) + " later</p>";
}

std::string Picture::html(std::string_view prefix) const {
  constexpr std::size_t most_narrow_lanes = 7;
  const Lanes lanes(outcome_, scene_);
  const bool is_wide = !scene_.servers.empty() || lanes.count() > most_narrow_lanes;
  std::string html = fmt::format(
      "<ol class=\"picture\" style=\"--lanes:{}\"{}>\n"
      "<li class=\"row head\" aria-hidden=\"true\">{}</li>\n",
      lanes.count(), is_wide ? " data-wide" : "", lanes.header_html());
  for (std::size_t i = 0; i < scene_.moments.size(); ++i) {
    const std::vector<Remark> all = remarks(outcome_, scene_, scene_.moments[i]);
    const bool harm = std::ranges::find(all, Severity::harm, &Remark::severity) != all.end();
    html += fmt::format(
        "<li class=\"row{}\" id=\"{}{}\"><div class=\"lanes\" aria-hidden=\"true\">{}</div>"
        "<div class=\"say\">{}</div></li>\n",
        harm ? " harmful" : "", prefix, i + 1, lanes.row_html(i), row_text(i));
  }
  return html + "</ol>\n";
}

}  // namespace lockstep::reports
