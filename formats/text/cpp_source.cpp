#include "formats/text/cpp_source.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <regex>
#include <set>
#include <sstream>

namespace lockstep::cpp_source {
namespace {

bool is_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

// The end of the literal that opens at `at` with `quote`; its closing quote is included.
std::size_t end_of_quoted(std::string_view text, std::size_t at, char quote) {
  for (std::size_t i = at + 1; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == quote || text[i] == '\n') {
      return i + 1;
    }
  }
  return text.size();
}

std::size_t end_of_raw_string(std::string_view text, std::size_t at) {
  const auto open = text.find('(', at);
  if (open == std::string_view::npos) return text.size();
  const std::string close = ")" + std::string(text.substr(at + 1, open - at - 1)) + "\"";
  const auto end = text.find(close, open);
  return end == std::string_view::npos ? text.size() : end + close.size();
}

// Where the comment or literal that starts at `at` ends; `at` itself when none starts there.
std::size_t end_of_dead_text(std::string_view text, std::size_t at) {
  const auto rest = text.substr(at);
  if (rest.starts_with("//")) return std::min(text.find('\n', at), text.size());
  if (rest.starts_with("/*")) {
    const auto end = text.find("*/", at + 2);
    return end == std::string_view::npos ? text.size() : end + 2;
  }
  if (rest.front() == '"') {
    return at > 0 && text[at - 1] == 'R' ? end_of_raw_string(text, at)
                                         : end_of_quoted(text, at, '"');
  }
  const bool digit_separator = at > 0 && is_word(text[at - 1]);
  if (rest.front() == '\'' && !digit_separator) return end_of_quoted(text, at, '\'');
  return at;
}

// A statement without the blocks nested in it; each of those is statements of its own.
struct Statement {
  std::string text;
  std::size_t await_at = 0;  // offset in the file of its first co_await
  int awaits = 0;
  bool braces = false;  // an initializer in braces
  bool capturing_lambda = false;
  int depth = 0;  // of parentheses
};

std::string last_word(const std::string& text) {
  const auto end = text.find_last_not_of(" \n\t");
  if (end == std::string::npos) return "";
  if (!is_word(text[end])) return std::string(1, text[end]);
  auto begin = end;
  while (begin > 0 && is_word(text[begin - 1])) --begin;
  return text.substr(begin, end + 1 - begin);
}

std::string first_word(const std::string& text) {
  const auto begin = text.find_first_not_of(" \n\t");
  if (begin == std::string::npos) return "";
  auto end = begin;
  while (end < text.size() && is_word(text[end])) ++end;
  return text.substr(begin, end - begin);
}

// Whether the '{' that follows `before` opens a block rather than an initializer.
bool opens_block(const std::string& before) {
  static const std::set<std::string> scopes = {"class",     "struct", "union",   "enum",
                                               "namespace", "extern", "template"};
  static const std::set<std::string> words = {"else",    "do",       "try",      "const",
                                              "mutable", "override", "noexcept", "final"};
  static const std::regex trailing_return(R"(\)\s*(const|mutable|noexcept|\s)*->[^;(){}]*$)");
  const auto last = last_word(before);
  if (last.empty() || last == ")" || last == "]" || last == ":" || words.contains(last)) {
    return true;
  }
  if (scopes.contains(first_word(before)) && before.find('=') == std::string::npos) return true;
  const auto tail = before.size() > 200 ? before.substr(before.size() - 200) : before;
  return std::regex_search(tail, trailing_return);
}

// Whether the '[' at `at` opens a lambda that captures something.
bool opens_capturing_lambda(const std::string& code, std::size_t at, const std::string& before) {
  const auto last = last_word(before);
  const bool subscript = last == ")" || last == "]" ||
                         (!last.empty() && is_word(last.front()) && last != "return" &&
                          last != "co_return" && last != "co_await");
  if (subscript || last == "auto" || last == "&") return false;
  const auto close = code.find(']', at);
  if (close == std::string::npos) return false;
  const auto captures = code.find_first_not_of(" \n", at + 1);
  if (captures == close || code[captures] == '[') return false;  // [] or an attribute
  const auto after = code.find_first_not_of(" \n", close + 1);
  return after != std::string::npos &&
         (code[after] == '(' || code[after] == '{' || code[after] == '<');
}

// Directives are no statements: blanked out, with the lines they continue on.
std::string without_directives(std::string code) {
  bool line_start = true;
  for (std::size_t i = 0; i < code.size(); ++i) {
    if (line_start && code[i] == '#') {
      for (; i < code.size() && (code[i] != '\n' || code[i - 1] == '\\'); ++i) {
        if (code[i] != '\n') code[i] = ' ';
      }
    }
    if (i < code.size()) line_start = code[i] == '\n' || (line_start && code[i] == ' ');
  }
  return code;
}

// Walks through code and collects the statements that await, innermost first.
class StatementReader {
 public:
  explicit StatementReader(const std::string& code) : code_(without_directives(code)) {}

  std::vector<Statement> awaiting() {
    for (std::size_t i = 0; i < code_.size(); ++i) read(i);
    finish();
    return std::move(found_);
  }

 private:
  void read(std::size_t at) {
    auto& now = open_.back();
    const char c = code_[at];
    if (c == '(') ++now.depth;
    if (c == ')') --now.depth;
    if (c == '[' && opens_capturing_lambda(code_, at, now.text)) now.capturing_lambda = true;
    if (c == '{' && enter_brace()) return;
    if (c == '}' && leave_brace()) return;
    if (c == ';' && now.depth == 0) return finish();
    const bool word_starts = at == 0 || !is_word(code_[at - 1]);
    if (word_starts && code_.compare(at, 8, "co_await") == 0 && !is_word(code_[at + 8]) &&
        now.awaits++ == 0) {
      now.await_at = at;
    }
    now.text += c;
    if (c == ':' && is_access(now.text)) now = {};
  }

  static bool is_access(const std::string& text) {
    const auto word = first_word(text);
    return (word == "public" || word == "private" || word == "protected") &&
           text.find_last_not_of(" \n:") < text.find(word) + word.size();
  }

  // Both tell whether the brace belongs to a block.
  bool enter_brace() {
    const bool block = opens_block(open_.back().text);
    blocks_.push_back(block);
    if (block) {
      open_.emplace_back();
    } else {
      open_.back().braces = true;
    }
    return block;
  }

  bool leave_brace() {
    if (blocks_.empty()) return false;
    const bool block = blocks_.back();
    blocks_.pop_back();
    if (block) {
      finish();
      open_.pop_back();
      if (open_.back().depth == 0) finish();
    }
    return block;
  }

  void finish() {
    if (open_.back().awaits > 0) found_.push_back(open_.back());
    open_.back() = {};
  }

  std::string code_;
  std::vector<Statement> open_ = std::vector<Statement>(1);  // those that enclose this place
  std::vector<bool> blocks_;  // for each open brace: is it a block or an initializer
  std::vector<Statement> found_;
};

std::vector<std::string> faults_of(const Statement& statement) {
  std::vector<std::string> faults;
  if (statement.awaits > 1)
    faults.emplace_back(
        "gcc 12 miscompiles two co_await in one statement; assign each result to a variable");
  if (statement.braces) {
    faults.emplace_back(
        "gcc 12 miscompiles braces beside co_await; assign the braced value to a variable first");
  }
  if (statement.text.find('?') != std::string::npos) {
    faults.emplace_back("gcc 12 miscompiles ?: beside co_await; write if and else");
  }
  static const std::regex switch_word(R"(\bswitch\b)");
  if (std::regex_search(statement.text, switch_word)) {
    faults.emplace_back(
        "gcc 12 miscompiles a switch on co_await; assign the result to a variable first");
  }
  if (statement.capturing_lambda) {
    faults.emplace_back(
        "gcc 12 miscompiles a capturing lambda beside co_await; assign it to a variable first");
  }
  return faults;
}

/// The text of each file of a preprocessed unit, with every line at its original number. A line
/// with a macro may come in several parts.
std::map<std::string, std::vector<std::string>> lines_by_file(std::string_view preprocessed) {
  static const std::regex marker(R"re(# (\d{1,9}) "(.*)"[ 1-4]*)re");
  std::map<std::string, std::vector<std::string>> files;
  std::vector<std::string>* lines = &files[""];
  std::size_t number = 1;
  std::istringstream text{std::string(preprocessed)};
  for (std::string line; std::getline(text, line);) {
    if (std::smatch match; line.starts_with("# ") && std::regex_match(line, match, marker)) {
      number = std::max<std::size_t>(std::stoul(match[1]), 1);
      lines = &files[match[2]];
      continue;
    }
    if (lines->size() < number) lines->resize(number);
    (*lines)[number++ - 1] += line;
  }
  return files;
}

}  // namespace

std::string code_only(std::string_view text) {
  std::string code(text);
  for (std::size_t i = 0; i < text.size();) {
    const auto end = end_of_dead_text(text, i);
    if (end == i) {
      ++i;
      continue;
    }
    for (; i < end; ++i) {
      if (code[i] != '\n') code[i] = ' ';
    }
  }
  return code;
}

std::vector<MiscompiledAwait> miscompiled_awaits(std::string_view text) {
  std::vector<MiscompiledAwait> found;
  if (text.find("co_await") == std::string_view::npos) return found;
  for (const Statement& statement : StatementReader(code_only(text)).awaiting()) {
    const auto line = 1 + std::ranges::count(text.substr(0, statement.await_at), '\n');
    for (std::string& what : faults_of(statement))
      found.push_back({"", static_cast<int>(line), std::move(what)});
  }
  return found;
}

std::vector<MiscompiledAwait> miscompiled_awaits_in_unit(std::string_view preprocessed) {
  std::vector<MiscompiledAwait> found;
  for (const auto& [file, lines] : lines_by_file(preprocessed)) {
    std::string text;
    for (const std::string& line : lines) text += line + "\n";
    for (MiscompiledAwait& one : miscompiled_awaits(text))
      found.push_back({file, one.line, std::move(one.what)});
  }
  return found;
}

}  // namespace lockstep::cpp_source
