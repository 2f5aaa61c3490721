#include "reports/html/picture/names.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <vector>

#include "findings/diagnosis/story.hpp"
#include "reports/html/html.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest_name = 24;
constexpr std::size_t longest_text = 400;
constexpr std::size_t longest_input = std::size_t{4} << 10;  // bytes; a text may have megabytes

/// The position of a client's name in a text.
struct NameMatch {
  std::size_t at = std::string_view::npos;
  std::size_t length = 0;
  std::int64_t client = -1;
};

/// Finds the first client name in `text`. If two names start at the same position, the longer one
/// wins, because "web" is a prefix of "web.example".
NameMatch first_name(const Record& record, const Participants& participants,
                     std::string_view text) {
  NameMatch first;
  for (const std::int64_t client : participants.clients()) {
    const std::string name = client_name(record, client);
    const std::size_t at = find_name(text, name);
    if (at < first.at ||
        (at == first.at && at != std::string_view::npos && name.size() > first.length)) {
      first = {at, name.size(), client};
    }
  }
  return first;
}

}  // namespace

std::size_t find_name(std::string_view text, std::string_view name) {
  if (name.empty()) return std::string_view::npos;
  const auto continues_name = [&](std::size_t at) {
    return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 ||
                                text[at] == '-' || text[at] == '_');
  };
  std::size_t at = text.find(name);
  while (at != std::string_view::npos &&
         ((at > 0 && continues_name(at - 1)) || continues_name(at + name.size()))) {
    at = text.find(name, at + 1);
  }
  return at;
}

std::string color_of(const Participants& participants, std::int64_t process) {
  constexpr std::int64_t colors = 4;
  std::vector<std::int64_t> taken;
  for (const std::int64_t client : participants.clients()) {
    if (participants.is_bystander(client)) continue;
    std::int64_t color = client % colors;
    while (std::ranges::find(taken, color) != taken.end()) color = (color + 1) % colors;
    if (client == process) return fmt::format("c{}", color);
    taken.push_back(color);
  }
  return "c9";
}

std::string color_names(const Record& record, const Participants& participants,
                        std::string_view text) {
  text = text.substr(0, longest_input);
  std::string html;
  while (!text.empty()) {
    const NameMatch name = first_name(record, participants, text);
    html += brief_html(text.substr(0, name.at), longest_text);
    if (name.client < 0) break;
    html += fmt::format("<span class=\"who {}\">{}</span>", color_of(participants, name.client),
                        brief_html(text.substr(name.at, name.length), longest_name));
    text.remove_prefix(name.at + name.length);
  }
  return html;
}

}  // namespace lockstep::reports
