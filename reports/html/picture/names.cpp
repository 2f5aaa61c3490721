#include "reports/html/picture/names.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "reports/diagnosis/story.hpp"
#include "reports/html/html.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest_name = 24;
constexpr std::size_t longest_text = 400;
constexpr std::size_t looked_at = std::size_t{4} << 10;  // bytes of a text that may have megabytes

/// Where in a text a client is named.
struct Named {
  std::size_t at = std::string_view::npos;
  std::size_t length = 0;
  std::int64_t client = -1;
};

/// The first name in it; of two that begin there, the longer one, for "client-1" begins
/// "client-12".
Named first_name(const Record& record, const Witnesses& witnesses, std::string_view text) {
  Named first;
  for (const std::int64_t client : witnesses.clients()) {
    const std::string name = client_name(record, client);
    const std::size_t at = name.empty() ? std::string_view::npos : text.find(name);
    if (at < first.at ||
        (at == first.at && at != std::string_view::npos && name.size() > first.length)) {
      first = {at, name.size(), client};
    }
  }
  return first;
}

}  // namespace

std::string colour_of(const Witnesses& witnesses, std::int64_t process) {
  constexpr std::int64_t colours = 4;
  std::vector<std::int64_t> taken;
  for (const std::int64_t client : witnesses.clients()) {
    std::int64_t colour = client % colours;
    while (std::ranges::find(taken, colour) != taken.end()) colour = (colour + 1) % colours;
    if (client == process) return fmt::format("c{}", colour);
    taken.push_back(colour);
  }
  return "c9";
}

std::string with_names(const Record& record, const Witnesses& witnesses, std::string_view text) {
  text = text.substr(0, looked_at);
  std::string html;
  while (!text.empty()) {
    const Named name = first_name(record, witnesses, text);
    html += brief_html(text.substr(0, name.at), longest_text);
    if (name.client < 0) break;
    html += fmt::format("<span class=\"who {}\">{}</span>", colour_of(witnesses, name.client),
                        brief_html(text.substr(name.at, name.length), longest_name));
    text.remove_prefix(name.at + name.length);
  }
  return html;
}

}  // namespace lockstep::reports
