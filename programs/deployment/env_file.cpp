#include "programs/deployment/env_file.hpp"

#include <algorithm>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

std::string expand_variables(std::string_view value, const Variables& known) {
  std::string expanded;
  for (;;) {
    const std::size_t start = value.find("${");
    const std::size_t end = value.find('}', start);
    if (end == std::string_view::npos) return expanded.append(value);
    const std::string_view inside = value.substr(start + 2, end - start - 2);
    const std::size_t fallback = inside.find(":-");
    const auto found =
        std::ranges::find(known, inside.substr(0, fallback), &Variables::value_type::first);
    expanded += value.substr(0, start);
    if (found != known.end() && !found->second.empty()) {
      expanded += found->second;
    } else if (fallback != std::string_view::npos) {
      expanded += inside.substr(fallback + 2);
    }
    value.remove_prefix(end + 1);
  }
}

namespace {

/// Removes a quoted value from the front of `rest`. Returns nothing if the quote is not closed.
std::optional<std::string> take_quoted(std::string_view& rest) {
  const char quote = rest.front();
  std::string value;
  for (std::size_t i = 1; i < rest.size(); ++i) {
    if (rest[i] == quote) {
      rest.remove_prefix(i + 1);
      return value;
    }
    const bool is_escape = quote == '"' && rest[i] == '\\' && i + 1 < rest.size() &&
                           has_part("n\"\\", rest.substr(i + 1, 1));
    if (is_escape) ++i;
    value += is_escape && rest[i] == 'n' ? '\n' : rest[i];
  }
  return std::nullopt;
}

}  // namespace

void set_variables(Variables& all, const Variables& added) {
  for (const auto& variable : added) {
    std::erase_if(all, [&](const auto& old) { return old.first == variable.first; });
    all.push_back(variable);
  }
}

FileResult<Variables> parse_env_file(std::string_view text) {
  Variables all;
  std::string_view rest = text;
  const auto here = [&] {
    return Place{static_cast<std::size_t>(
                     std::ranges::count(text.substr(0, text.size() - rest.size()), '\n')) +
                     1,
                 1};
  };
  for (; !rest.empty(); rest.remove_prefix(std::min(rest.find('\n'), rest.size() - 1) + 1)) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    if (stripped(line).empty() || stripped(line).starts_with('#')) continue;
    const std::size_t equals = line.find('=');
    std::string_view name = stripped(line.substr(0, equals));
    if (name.starts_with("export ")) name = stripped(name.substr(name.find(' ')));
    if (name.empty() || has_part(name, " ")) return misread(here(), "expected NAME=value");
    if (equals == std::string_view::npos) continue;  // Compose takes it from the caller's shell.
    const std::string_view raw = stripped(line.substr(equals + 1));
    std::optional<std::string> value = std::string(stripped(raw.substr(0, raw.find(" #"))));
    if (raw.starts_with('"') || raw.starts_with('\'')) {
      rest.remove_prefix(static_cast<std::size_t>(raw.data() - rest.data()));
      value = take_quoted(rest);
    }
    if (!value) return misread(here(), "this quote is never closed");
    set_variables(
        all, {{std::string(name), raw.starts_with('\'') ? *value : expand_variables(*value, all)}});
    if (rest.empty()) break;
  }
  return all;
}

}  // namespace lockstep::deployment
