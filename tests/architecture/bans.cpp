// What could make two runs of one scenario differ, and what to use instead.
#include <regex.h>

#include <memory>
#include <stdexcept>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

/// A POSIX extended expression, with glibc's \b, \s and \w. Each line of the heart meets each of
/// them, for which std::regex takes a quarter of a minute.
class Pattern {
 public:
  explicit Pattern(const char* text) {
    auto made = std::make_unique<regex_t>();
    if (::regcomp(made.get(), text, REG_EXTENDED) != 0) throw std::invalid_argument(text);
    compiled_.reset(made.release(), [](regex_t* compiled) {
      ::regfree(compiled);
      delete compiled;
    });
  }

  /// The first match; empty where there is none.
  std::string in(const std::string& line) const {
    regmatch_t match{};
    if (::regexec(compiled_.get(), line.c_str(), 1, &match, 0) != 0) return "";
    return {line.begin() + match.rm_so, line.begin() + match.rm_eo};
  }

 private:
  std::shared_ptr<regex_t> compiled_;
};

struct Ban {
  Pattern pattern;
  const char* instead;
};

const std::vector<Ban>& bans() {
  static const std::vector<Ban> all = {
      {Pattern(R"((std|boost)::unordered_\w+|[<]unordered_\w+[>])"),
       "std::map or a sorted vector: the order of a hash table differs between libraries"},
      {Pattern(R"(\b(system_clock|steady_clock|high_resolution_clock|utc_clock)\b)"),
       "the clocks of Env; World alone knows the true time"},
      {Pattern(R"(\b(gettimeofday|clock_gettime|localtime\w*|gmtime\w*)\b|\bstd::time\b|)"
               R"(\btime\s*\(\s*(NULL|nullptr|0|&))"),
       "the clocks of Env; World alone knows the true time"},
      {Pattern(R"(\b(random_device|mt19937\w*|minstd_rand\w*|default_random_engine)\b)"),
       "a random stream of core/: engines are state, and state is not a pure function"},
      {Pattern(R"(\b\w+_distribution\b|std::(shuffle|sample)\b|)"
               R"(\b(s?rand|arc4random\w*)\s*\(|[<]random[>])"),
       "a random stream of core/: std distributions differ between libraries"},
      {Pattern(R"(std::(thread|jthread|async|mutex|shared_mutex|atomic\w*|future|this_thread)\b|)"
               R"(std::condition_variable\w*|\bthread_local\b)"),
       "Env's tasks and sleep; threads belong to the searches of harness/"},
      {Pattern(R"([<](thread|mutex|atomic|future|condition_variable|shared_mutex|stop_token)[>])"),
       "Env's tasks and sleep; threads belong to the searches of harness/"},
      {Pattern(R"(\b(secure_)?getenv\s*\(|\bstd::(i|o)?fstream\b|\bfopen\s*\(|)"
               R"([<](fstream|filesystem)[>])"),
       "a field of Scenario; files and the environment belong to cli/ and harness/campaign/"},
      {Pattern(R"(\bstd::(cout|cerr|clog|cin)\b|[<]iostream[>]|(^|[^[:alnum:]_.:>])printf\s*\()"),
       "a returned value; telling belongs to reports/ and cli/"},
      {Pattern(R"(\bgoogle::protobuf\b|\bprotobuf::)"),
       "the types of core/; Protocol Buffers belong to the one file that reads and writes them"},
      {Pattern(R"(\bstd::locale\b|\bsetlocale\b|[<]locale[>]|\bstd::(tolower|toupper)\b)"),
       "explicit ASCII: the locale is global state"},
      {Pattern(R"(std::(multi)?(set|map)\s*<\s*(const\s+)?(\w|:)+\s*\*)"),
       "an id as the key: addresses differ from run to run and are reused"},
      {Pattern(R"(std::(less|greater)\s*<\s*(const\s+)?(\w|:)+\s*\*|)"
               R"(std::hash\s*<|[<]typeindex[>])"),
       "the digest of core/, or an id: std::hash and addresses differ between runs and libraries"},
      {Pattern(R"(\breinterpret_cast\s*<\s*(std::)?u?intptr_t)"),
       "an id: addresses differ from run to run"},
      {Pattern(R"(\bstd::(ranges::)?(sort|partial_sort|nth_element|unstable_\w+)\b|)"
               R"(\bstd::(ranges::)?(make|push|pop)_heap\b|\bstd::priority_queue\b)"),
       "sort_stably, or name the total order in a `// house:` comment: ties fall differently"},
      {Pattern(R"(\b(double|float)\b)"),
       "integers (nanoseconds, parts per million): floating point differs between builds"},
  };
  return all;
}

// `f(rng.next(), rng.next())`: gcc evaluates arguments right to left, clang left to right. Braces
// are ordered in both, so only parentheses count. A call that is handed the stream draws, too.
const Pattern& draw() {
  static const Pattern pattern(
      R"((\.|->)(next|below|between|scale_between|chance|pick|token)\s*\(|)"
      R"([(,]\s*random_?\s*[,)])");
  return pattern;
}

std::size_t closing(std::string_view code, std::size_t open) {
  int depth = 0;
  for (std::size_t i = open; i < code.size(); ++i) {
    if (code[i] == '(') ++depth;
    if (code[i] == ')' && --depth == 0) return i;
  }
  return code.size();
}

// Draws among the arguments of the call whose '(' is at `open`, at most one counted per argument.
int arguments_that_draw(const std::string& code, std::size_t open) {
  int drawing = 0;
  int depth = 0;
  auto start = open + 1;
  const auto end = closing(code, open);
  if (code.find(',', open) > end) return 0;
  for (auto i = open; i <= end && i < code.size(); ++i) {
    const char c = code[i];
    if (c == '(' || c == '{' || c == '[') ++depth;
    if (c == ')' || c == '}' || c == ']') --depth;
    const bool ends = i == end || (depth == 1 && c == ',');
    if (c == ';') return 0;  // the header of a for, or a lambda's body
    if (!ends) continue;
    const std::string argument = code.substr(start, i - start);
    drawing += draw().in(argument).empty() ? 0 : 1;
    start = i + 1;
  }
  return drawing;
}

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (true) {
    const auto end = text.find('\n');
    lines.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return lines;
    text.remove_prefix(end + 1);
  }
}

// A comment `// house: why` on the line, or alone on the line above, excuses it.
bool excused(const std::vector<std::string_view>& lines, std::size_t line) {
  constexpr std::string_view mark = "// house: ";
  if (lines[line].find(mark) != std::string_view::npos) return true;
  if (line == 0) return false;
  const auto above = lines[line - 1];
  const auto first = above.find_first_not_of(' ');
  return first != std::string_view::npos && above.substr(first).starts_with(mark);
}

}  // namespace

std::vector<Finding> check_draws(const Source& source) {
  std::vector<Finding> findings;
  for (auto open = source.code.find('('); open != std::string::npos;
       open = source.code.find('(', open + 1)) {
    if (arguments_that_draw(source.code, open) < 2) continue;
    findings.push_back({source.path, line_at(source.code, open),
                        "two draws in one argument list: name them first, compilers differ in "
                        "the order"});
  }
  return findings;
}

std::vector<Finding> check_bans(const Source& source) {
  std::vector<Finding> findings;
  const auto text = lines_of(source.text);
  const auto code = lines_of(source.code);
  for (std::size_t i = 0; i < code.size(); ++i) {
    const std::string line(code[i]);
    for (const auto& ban : bans()) {
      const std::string match = ban.pattern.in(line);
      if (match.empty() || excused(text, i)) continue;
      findings.push_back({source.path, static_cast<int>(i) + 1,
                          "`" + match + "` is banned in the heart; use " + ban.instead});
    }
  }
  for (Finding& finding : check_draws(source)) findings.push_back(std::move(finding));
  return findings;
}

}  // namespace lockstep::house
