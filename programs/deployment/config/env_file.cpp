#include "programs/deployment/config/env_file.hpp"

#include <algorithm>

#include "programs/deployment/text.hpp"

namespace lockstep::deployment {

namespace {

constexpr int deepest_default = 32;
constexpr std::size_t longest_expansion = 1 << 20;
constexpr std::size_t most_env_variables = 10'000;

std::size_t length_of_name(std::string_view text) {
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto is_in_name = [&](char c) {
    return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || is_digit(c);
  };
  if (text.empty() || is_digit(text.front())) return 0;
  return static_cast<std::size_t>(std::ranges::find_if_not(text, is_in_name) - text.begin());
}

/// The position of the brace that closes the one with which `text` starts.
std::size_t end_of_reference(std::string_view text) {
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '{') ++depth;
    if (text[i] == '}' && --depth == 0) return i;
  }
  return std::string_view::npos;
}

Result<std::string> expand(std::string_view rest, VariableScope& scope, int depth);

/// `inside` is what stands between the braces.
Result<std::string> expand_reference(std::string_view inside, VariableScope& scope, int depth) {
  const std::string name(inside.substr(0, length_of_name(inside)));
  std::string_view word = inside.substr(name.size());
  const bool needs_text = word.starts_with(':');
  if (needs_text) word.remove_prefix(1);
  const bool has_operator = !word.empty() && has_part("-+?", word.substr(0, 1));
  if (name.empty() || depth > deepest_default || (!has_operator && inside != name)) {
    if (!scope.is_compose) return "";
    return fail(ErrorCode::invalid,
                "this is not a valid reference to a variable: ${" + name + "...}");
  }
  const std::string* const value = value_in(scope.known, name);
  const bool is_set = value != nullptr && !(needs_text && value->empty());
  if (!has_operator && !is_set) add_once(scope.unset, name);
  if (!has_operator || is_set != word.starts_with('+')) return is_set ? *value : "";
  Result<std::string> other = expand(word.substr(1), scope, depth + 1);
  if (!other || !word.starts_with('?')) return other;
  return fail(ErrorCode::invalid,
              "the variable " + name + " needs a value" + (other->empty() ? "" : ": " + *other));
}

Result<std::string> expand(std::string_view rest, VariableScope& scope, int depth) {
  std::string expanded;
  for (std::size_t at = rest.find('$'); at != std::string_view::npos; at = rest.find('$')) {
    expanded += rest.substr(0, at);
    rest.remove_prefix(at + 1);
    const bool has_braces = rest.starts_with('{');
    const std::size_t end = has_braces ? end_of_reference(rest) : length_of_name(rest);
    if (end == std::string_view::npos) {
      if (scope.is_compose) return fail(ErrorCode::invalid, "a ${ is never closed");
      return expanded.append("$").append(rest);
    }
    if (end == 0 || (!has_braces && !scope.is_compose &&
                     value_in(scope.known, rest.substr(0, end)) == nullptr)) {
      expanded += '$';
      if (scope.is_compose && rest.starts_with('$')) rest.remove_prefix(1);
      continue;
    }
    Result<std::string> value =
        expand_reference(has_braces ? rest.substr(1, end - 1) : rest.substr(0, end), scope, depth);
    if (!value) return value;
    expanded += *value;
    if (expanded.size() > longest_expansion)
      return fail(ErrorCode::invalid, "this value grows to more than 1 MiB");
    rest.remove_prefix(has_braces ? end + 1 : end);
  }
  return expanded.append(rest);
}

/// What a backslash and the start of `rest` stand for, and how many characters of `rest` that uses.
std::pair<std::string, std::size_t> env_escape(std::string_view rest, char quote, bool is_compose) {
  const char next = rest.front();
  if (next == quote) return {{quote}, 1};
  if (quote == '\'') return {{'\\', next}, 1};
  const std::string_view letters = is_compose ? "\\nabfrtv" : "\\n";
  if (const std::size_t at = letters.find(next); at != std::string_view::npos)
    return {{"\\\n\a\b\f\r\t\v"[at]}, 1};
  if (is_compose && next == '$') return {"$$", 1};
  unsigned code = 0;
  const std::string_view octal = rest.substr(0, 4);
  const bool is_octal = is_compose && next == '0' && octal.size() == 4 &&
                        std::from_chars(octal.begin(), octal.end(), code, 8).ptr == octal.end();
  if (is_octal && code < 128) return {{static_cast<char>(code)}, 4};
  return {{'\\', next}, 1};
}

/// Outside Compose, a name may contain a colon, as the settings of .NET do.
std::size_t end_of_env_name(std::string_view line, const VariableScope& scope) {
  if (scope.is_raw) return line.find('=');
  return std::min(line.find('='), line.find(scope.is_compose ? ":" : ": "));
}

/// Removes a quoted value from the front of `rest`. Returns nothing if the quote is not closed.
std::optional<std::string> take_quoted(std::string_view& rest, bool is_compose) {
  const char quote = rest.front();
  std::string value;
  for (std::size_t i = 1; i < rest.size(); ++i) {
    if (rest[i] == quote) {
      rest.remove_prefix(i + 1);
      return value;
    }
    if (rest[i] != '\\' || i + 1 == rest.size() || (quote == '\'' && !is_compose)) {
      value += rest[i];
      continue;
    }
    const auto [meaning, length] = env_escape(rest.substr(i + 1), quote, is_compose);
    value += meaning;
    i += length;
  }
  return std::nullopt;
}

}  // namespace

Result<std::string> expand_variables(std::string_view value, VariableScope& scope) {
  return expand(value, scope, 0);
}

void set_variables(Variables& all, const Variables& added) {
  for (const auto& variable : added) {
    std::erase_if(all, [&](const auto& old) { return old.first == variable.first; });
    all.push_back(variable);
  }
}

FileResult<Variables> parse_env_file(std::string_view text, VariableScope scope) {
  const Variables outer = scope.known;
  Variables all;
  std::size_t size = 0;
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
    const std::size_t equals = end_of_env_name(line, scope);
    std::string_view name = stripped(line.substr(0, equals));
    if (name.starts_with("export ")) name = stripped(name.substr(name.find(' ')));
    if (name.empty() || has_part(name, " ")) return misread(here(), "expected NAME=value");
    if (equals == std::string_view::npos) {
      if (const std::string* known = value_in(outer, name))
        set_variables(all, {{std::string(name), *known}});
      continue;
    }
    const std::string_view raw = stripped(line.substr(equals + 1));
    std::optional<std::string> value = std::string(stripped(raw.substr(0, raw.find(" #"))));
    if (scope.is_raw) {
      value = std::string(line.substr(0, line.find_last_not_of('\r') + 1).substr(equals + 1));
    } else if (raw.starts_with('"') || raw.starts_with('\'')) {
      rest.remove_prefix(static_cast<std::size_t>(raw.data() - rest.data()));
      value = take_quoted(rest, scope.is_compose);
    }
    if (!value) return misread(here(), "this quote is never closed");
    const Result<std::string> expanded =
        scope.is_raw || raw.starts_with('\'') ? *value : expand(*value, scope, 0);
    if (!expanded) return misread(here(), expanded.error().text);
    size += expanded->size();
    if (all.size() == most_env_variables || size > 16 * longest_expansion)
      return misread(here(), "the file has more than 10,000 variables or 16 MiB of values");
    const Variables variable{{std::string(name), *expanded}};
    set_variables(all, variable);
    if (value_in(outer, name) == nullptr) set_variables(scope.known, variable);
    if (rest.empty()) break;
  }
  return all;
}

}  // namespace lockstep::deployment
